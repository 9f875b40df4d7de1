// What fills a simulated volume, and the invariants about what is discarded for room.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {

using supervisor::health::kMb;
using Holder = supervisor::WalHolder;

constexpr std::uint64_t kVolume = 10'000 * kMb;
constexpr std::uint64_t kRoom = kVolume / 4;          // that the data leaves
constexpr std::uint64_t kWalOfASecond = 50 * kMb;     // while it piles up
constexpr std::uint64_t kMostUnarchived = 600 * kMb;  // unless WAL piles up, too
constexpr std::uint64_t kSortOfASecond = 200 * kMb;
constexpr std::uint64_t kGrowthOfASecond = 40 * kMb;
constexpr std::uint64_t kOldVersion = 600 * kMb;
constexpr Duration kCheckpointEnds = milliseconds(1500);

template <class Room>
std::uint64_t wal_in(const Room& room) {
  std::uint64_t wal = room.unarchived;
  for (const auto& [peer, held] : room.slots)
    wal = std::max(wal, held);
  return wal;
}

std::string slot_of(std::string name) {
  std::ranges::replace(name, '-', '_');
  return name;
}

// Patroni's key `status`.
std::string retained_slots(const Simulation& sim) {
  std::string slots;
  for (std::size_t host = 0; host < sim.hosts(); ++host)
    slots += (slots.empty() ? "\"" : ",\"") + slot_of(sim.host(host).name) + "\"";
  return R"({"retain_slots":[)" + slots + "]}";
}

}  // namespace

// One second. A standby is slow if its replay is held.
void Replication::use_room(std::size_t host) {
  Node& node = nodes_[host];
  Room& room = node.room;
  const bool piles = sim_.now() < room.wal_piles_until;
  const std::uint64_t written = room.refuses ? 0 : kWalOfASecond;
  if (piles && sim_.cluster() != nullptr && store_.find("status") == nullptr)
    write(host, {{}, {store_.put("status", retained_slots(seen_))}});
  for (std::size_t peer = 0; peer < nodes_.size(); ++peer) {
    const bool holds =
        peer == host || (node.role == Role::kPrimary && nodes_[peer].data &&
                         (!node.senders.contains(peer) || sim_.now() < nodes_[peer].replays_from));
    if (piles && holds) {
      room.slots[peer] += written;
    } else {
      room.slots.erase(peer);
    }
  }
  const bool archives = sim_.now() >= room.archive_stops_until || node.role != Role::kPrimary;
  room.unarchived =
      archives ? 0 : room.unarchived + (piles || room.unarchived < kMostUnarchived ? written : 0);
  room.temporary = room.query_runs && node.role != Role::kDown
                       ? std::min(room.temporary + kSortOfASecond, kRoom)
                       : 0;
  room.grown = std::min(room.grows_to, room.grown + (room.refuses ? 0 : kGrowthOfASecond));
}

supervisor::DiskSeen Replication::disk_of(std::size_t host) const {
  const Node& node = nodes_[host];
  supervisor::DiskSeen seen{sim_.now() + seen_.host(host).boot_offset, {kVolume}};
  seen.wal = wal_in(node.room);
  if (node.room.temporary != 0)
    seen.temporary[1] = node.room.temporary;
  seen.dumps = node.room.dumps;
  seen.old_version = node.upgrading.old_version ? kOldVersion : 0;
  const std::uint64_t used =
      seen.wal + node.room.temporary + node.room.grown + seen.dumps.bytes() + seen.old_version;
  if (sim_.now() >= node.full_until)
    seen.postgres.free = kRoom - std::min(kRoom, used);
  return seen;
}

// The files go a moment later, so two that go together are judged by the same disk.
void Replication::perform(std::size_t host, const supervisor::GiveUpWayBack& order) {
  const supervisor::DiskSeen seen = disk_of(host);
  const std::uint64_t freed = seen.dumps.bytes() + seen.old_version;
  const std::uint64_t yields =
      supervisor::health::Holdings{seen.wal, 0, nodes_[host].room.temporary}.yields();
  const bool is_short = supervisor::health::budget_of(seen.postgres, {}, {}).shortfall != 0;
  const bool helps =
      freed >= 100 * kMb &&
      supervisor::health::lacking({kVolume, seen.postgres.free + yields + freed}, false) == 0;
  const bool is_old_version = order.way == supervisor::WayBack::kOldVersion;
  const bool is_for_clone =
      is_old_version && !nodes_[host].receives && nodes_[host].role != Role::kPrimary;
  if (!is_for_clone && !(is_short && helps))
    sim_.violate("way-back-stays", seen_.host(host).name + " gives up a way back in vain");
  sim_.count("happened: a way back was given up");
  if (is_old_version)
    sim_.at(milliseconds(10), [this, host] { nodes_[host].upgrading.old_version.reset(); });
}

void Replication::measure_disk(std::size_t host) {
  use_room(host);
  const supervisor::DiskSeen seen = disk_of(host);
  check_full_disk(host, seen);
  sim_.input(host, seen);
}

void Replication::check_full_disk(std::size_t host, const supervisor::DiskSeen& seen) {
  Node& node = nodes_[host];
  Room& room = node.room;
  const std::uint64_t lacked = room.budget.lacks;
  room.budget =
      supervisor::health::budget_of(seen.postgres, {seen.wal, 0, room.temporary}, room.budget);
  if (room.budget.shortfall > room.temporary)
    room.was_short_at = sim_.now();
  const bool becomes_full = room.budget.lacks != 0 && lacked == 0 && sim_.now() >= node.full_until;
  const bool only_absent = std::ranges::none_of(
      room.slots, [&node](const auto& slot) { return node.senders.contains(slot.first); });
  if (!becomes_full || !only_absent || room.temporary != 0 || node.role == Role::kDown ||
      seen.wal <= kRoom * 2 / 3)
    return;
  if (node.senders.size() < node.needed) {
    sim_.excuse("full-while-commits-wait");
  } else {
    sim_.violate("writes-come-first", seen_.host(host).name + " is full of WAL that it holds");
  }
}

void Replication::perform(std::size_t host, const supervisor::MeasureWalHolders&) {
  const Node& node = nodes_[host];
  std::vector<Holder> holders;
  for (const auto& [peer, held] : node.room.slots) {
    const auto kind =
        node.senders.contains(peer) ? Holder::Kind::kStandby : Holder::Kind::kAbsentStandby;
    holders.push_back({kind, slot_of(seen_.host(peer).name), held, true});
  }
  for (const auto& [peer, sender] : node.senders) {
    if (!node.room.slots.contains(peer))
      holders.push_back({Holder::Kind::kStandby, slot_of(seen_.host(peer).name), 0, true});
  }
  if (node.room.unarchived != 0)
    holders.push_back({Holder::Kind::kArchive, "", node.room.unarchived, false, true});
  tell_agent(host, Duration::zero(), supervisor::WalHoldersSeen{std::move(holders)});
}

void Replication::perform(std::size_t host, const supervisor::EndWriters&) {
  sim_.count("happened: writers were ended");
  if (!nodes_[host].room.refuses)
    sim_.violate("writers-stay",
                 seen_.host(host).name + " ends writers, although it allows writes");
  nodes_[host].room.query_runs = false;
}

void Replication::check_discard(std::size_t host, const supervisor::FreeWal& step) {
  const Node& node = nodes_[host];
  const std::string& name = seen_.host(host).name;
  const bool for_writes = node.room.was_short_at == sim_.now();
  if (node.room.frees_wal)
    return sim_.violate("wal-stays", name + " discards WAL while its last step still runs");
  if (!for_writes &&
      (step.discard == supervisor::FreeWal::Discard::kUnarchived || !has_sound_copy_beside(host)))
    return sim_.violate("wal-stays", name + " discards WAL, although no write needs its room");
  if (step.ends_stream && node.senders.size() <= node.needed)
    sim_.violate("wal-stays", name + " discards WAL that commits wait for");
}

void Replication::perform(std::size_t host, const supervisor::FreeWal& step) {
  using Discard = supervisor::FreeWal::Discard;
  if (step.discard != Discard::kNothing) {
    check_discard(host, step);
    sim_.count("happened: WAL was discarded");
  }
  std::size_t peer = 0;
  while (peer < nodes_.size() && slot_of(seen_.host(peer).name) != step.slot)
    ++peer;
  if (step.discard == Discard::kSlot && peer != host)
    lose_wal(peer);
  nodes_[host].room.frees_wal = true;
  sim_.at(kCheckpointEnds,
          [this, host, peer, discard = step.discard, life = seen_.host(host).life] {
            Room& room = nodes_[host].room;
            if (discard == Discard::kSlot)
              room.slots.erase(peer);
            if (discard == Discard::kUnarchived)
              room.unarchived = 0;
            if (seen_.host(host).life != life)
              return;
            room.frees_wal = false;
            sim_.input(host, supervisor::WalFreed{});
          });
}

}  // namespace fluxpg::simulation
