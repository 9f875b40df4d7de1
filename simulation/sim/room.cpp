// What fills a simulated volume, and the invariants about what is discarded for room.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {

using supervisor::health::kMb;
using Holder = supervisor::DiskSeen::Holder;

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

}  // namespace

// One second. A standby is slow if its replay is held.
void Replication::use_room(std::size_t host) {
  Node& node = nodes_[host];
  Room& room = node.room;
  const bool piles = sim_.now() < room.wal_piles_until;
  const std::uint64_t written = node.report.refuses ? 0 : kWalOfASecond;
  for (std::size_t peer = 0; peer < nodes_.size(); ++peer) {
    const bool holds =
        peer == host || (node.role == Role::kPrimary && nodes_[peer].data &&
                         (!node.senders.contains(peer) || sim_.now() < nodes_[peer].replays_from));
    piles&& holds ? void(room.slots[peer] += written) : void(room.slots.erase(peer));
  }
  const bool archives = sim_.now() >= room.archive_stops_until || node.role != Role::kPrimary;
  room.unarchived =
      archives ? 0 : room.unarchived + (piles || room.unarchived < kMostUnarchived ? written : 0);
  room.temporary = room.query_runs && node.role != Role::kDown
                       ? std::min(room.temporary + kSortOfASecond, kRoom)
                       : 0;
  room.grown = std::min(room.grows_to, room.grown + (node.report.refuses ? 0 : kGrowthOfASecond));
}

void Replication::dump_and_grow(std::uint64_t dump, std::uint64_t growth) {
  for (Node& node : nodes_) {
    node.room.dump = dump;
    node.room.grows_to = growth;
  }
}

supervisor::WaysBackSeen Replication::ways_back(std::size_t host) const {
  const Node& node = nodes_[host];
  const supervisor::health::Holdings held{wal_in(node.room), 0, node.room.temporary};
  supervisor::WaysBackSeen seen{{}, kVolume, 0, held.yields()};
  if (node.room.dump != 0)
    seen.ways[supervisor::WayBack::kDump] = node.room.dump;
  if (node.upgrading.old_version)
    seen.ways[supervisor::WayBack::kOldVersion] = kOldVersion;
  std::uint64_t used = held.wal + held.temporary + node.room.grown;
  for (const auto& [way, bytes] : seen.ways)
    used += bytes;
  if (sim_.now() >= node.full_until)
    seen.unused = kRoom - std::min(kRoom, used);
  return seen;
}

void Simulation::perform(std::size_t index, const supervisor::GiveUpWayBack& action) {
  CHECK(replication_);
  replication_->give_up(index, action.way);
}

// The files go a moment later, so two that go together are judged by the same disk.
void Replication::give_up(std::size_t host, supervisor::WayBack way) {
  const supervisor::WaysBackSeen seen = ways_back(host);
  std::uint64_t freed = 0;
  for (const auto& [each, bytes] : seen.ways)
    freed += bytes;
  const bool is_short =
      supervisor::health::budget_of({kVolume, seen.unused}, {}, {}).shortfall != 0;
  const bool helps =
      freed >= 100 * kMb &&
      supervisor::health::lacking({kVolume, seen.unused + seen.yields + freed}, false) == 0;
  const bool is_for_clone = way == supervisor::WayBack::kOldVersion && !nodes_[host].receives &&
                            nodes_[host].role != Role::kPrimary;
  if (!is_for_clone && !(is_short && helps))
    sim_.violate("way-back-stays", seen_.host(host).name + " gives up a way back in vain");
  sim_.count("happened: a way back was given up");
  sim_.at(milliseconds(10), [this, host, way] {
    if (way == supervisor::WayBack::kDump)
      nodes_[host].room.dump = 0;
    if (way == supervisor::WayBack::kOldVersion)
      nodes_[host].upgrading.old_version.reset();
  });
}

void Replication::report_room(std::size_t host, supervisor::health::Report& report) {
  use_room(host);
  Node& node = nodes_[host];
  Room& room = node.room;
  const bool is_full = sim_.now() < node.full_until;
  const std::uint64_t wal = wal_in(room);
  const supervisor::WaysBackSeen kept = ways_back(host);
  const supervisor::health::Space space{kVolume, kept.unused, 0};
  const std::uint64_t lacked = room.budget.lacks;
  room.budget = supervisor::health::budget_of(space, {wal, 0, room.temporary}, room.budget);
  if (room.budget.shortfall > room.temporary)
    room.was_short_at = sim_.now();
  const bool only_absent = std::ranges::none_of(
      room.slots, [&node](const auto& slot) { return node.senders.contains(slot.first); });
  if (room.budget.lacks != 0 && lacked == 0 && !is_full && only_absent && room.temporary == 0 &&
      node.role != Role::kDown && wal > kRoom * 2 / 3) {
    if (node.senders.size() < node.needed) {
      sim_.excuse("full-while-commits-wait");
    } else {
      sim_.violate("writes-come-first", seen_.host(host).name + " is full of WAL that it holds");
    }
  }
  report.lacks_mb = room.budget.lacks / kMb;
  report.has_margin = supervisor::health::has_margin(space);
  report.roomy = supervisor::health::is_roomy(space);
  if (!kept.ways.empty())
    sim_.input(host, kept);
  if (node.role == Role::kDown)
    return;

  supervisor::DiskSeen seen{sim_.now() + seen_.host(host).boot_offset,
                            wal,
                            room.budget.wal,
                            room.budget.shortfall,
                            {},
                            {},
                            node.needed};
  if (room.temporary != 0)
    seen.temporary[1] = room.temporary;
  for (const auto& [peer, held] : room.slots)
    seen.holders.push_back(
        {node.senders.contains(peer) ? Holder::Kind::kStandby : Holder::Kind::kAbsentStandby,
         seen_.host(peer).name, held, true});
  for (const auto& [peer, sender] : node.senders) {
    if (!room.slots.contains(peer))
      seen.holders.push_back({Holder::Kind::kStandby, seen_.host(peer).name, 0, true});
  }
  if (room.unarchived != 0)
    seen.holders.push_back({Holder::Kind::kArchive, "", room.unarchived, false, true});
  sim_.input(host, seen);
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

void Replication::free_wal(std::size_t host, const supervisor::FreeWal& step) {
  using Discard = supervisor::FreeWal::Discard;
  if (step.discard != Discard::kNothing)
    check_discard(host, step), sim_.count("happened: WAL was discarded");
  const std::size_t peer = seen_.host_called(step.slot);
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
