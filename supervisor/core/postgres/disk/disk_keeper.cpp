#include "supervisor/core/postgres/disk/disk_keeper.hpp"

#include "base/search.hpp"
#include "supervisor/core/postgres/disk/dump_retention.hpp"

namespace fluxpg::supervisor {

namespace {
// Then the user's settings come back, until WAL is over its budget again.
constexpr Duration kWalLimitLasts = minutes(10);
constexpr std::uint64_t kCheckpointEvery = 32 * health::kMb;  // that a standby asks for
}  // namespace

void DiskKeeper::take(const Now& now, const Observation& observed, const DiskSeen& seen,
                      const Situation& situation, Effects& out) {
  seen_ = seen;
  if (!observed.config.runs_patroni)
    return;
  delete_dumps_in_the_way(now, out);

  const health::Space& space = seen_.postgres;
  const std::uint64_t last_dump =
      health::DumpFiles{last_dumps(seen_.dumps, health::dump_time(now.wall))}.bytes();
  health::Holdings held{seen.wal, users_slot_.held, 0, seen_.dumps.bytes() - last_dump};
  for (const auto& [process, bytes] : seen.temporary)
    held.temporary += bytes;
  budget_ = budget_of(space, held, budget_);
  const std::uint64_t unused = space.free + space.reserve;

  const health::Report* own = view_->report_of(view_->self());
  const bool postgres_is_up = own != nullptr && own->answers;
  if (postgres_is_up) {
    const std::uint64_t without_all_but_wal =
        unused + held.temporary + last_dump + seen.old_version;
    free_room(now,
              {.began = seen.began,
               .wal = seen.wal,
               .wal_budget = budget_.wal,
               .shortfall = budget_.shortfall,
               .temporary = seen.temporary,
               .holders = {},
               .needed = situation.needed_standbys,
               .lacks = health::lacking({space.size, without_all_but_wal}, false)},
              out);
  }
  // No write waits for room during an upgrade, and an attempt that fills the disk frees it again.
  if (!situation.is_upgraded) {
    WayBackFacts facts{{}, space.size, unused, held.yields()};
    if (last_dump != 0)
      facts.ways[WayBack::kDump] = last_dump;
    if (seen.old_version != 0)
      facts.ways[WayBack::kOldVersion] = seen.old_version;
    give_up_ways_back(now, facts, out);
  }
  limit_writes(now, out);
  resize_reserves(observed, postgres_is_up, out);
}

// Their room counts as free at once, unless a deletion has just failed.
void DiskKeeper::delete_dumps_in_the_way(const Now& now, Effects& out) {
  const auto dumps = dumps_in_the_way(seen_.dumps, seen_.postgres, health::dump_time(now.wall));
  const auto tried = std::exchange(deleted_, dumps);
  if (dumps.empty())
    return;
  out.push(DeleteDumps{DeleteDumps::Why::kInTheWay, dumps});
  const std::uint64_t before = seen_.dumps.bytes();
  for (const health::DumpTime dump : dumps) {
    if (contains(tried, dump))
      continue;
    seen_.dumps.whole.erase(dump);
    if (dump == health::kUnfinishedDump)
      seen_.dumps.unfinished = 0;
  }
  seen_.postgres.free += before - seen_.dumps.bytes();
}

void DiskKeeper::give_up_ways_back(const Now& now, const WayBackFacts& facts, Effects& out) {
  for (const WayBack way : ways_back_.take(now.boot, facts)) {
    if (way == WayBack::kDump)
      out.push(
          DeleteDumps{DeleteDumps::Why::kLastWayBack, health::oldest_first(seen_.dumps.whole, 0)});
    out.push(GiveUpWayBack{way});
  }
}

void DiskKeeper::free_room(const Now& now, RoomFacts facts, Effects& out) {
  if (facts.wal <= facts.wal_budget) {
    users_slot_ = {};
    room_.take(now, facts, out);
  } else if (!awaits_holders_) {
    awaits_holders_ = std::move(facts);
    out.push(MeasureWalHolders{});
  }
}

void DiskKeeper::take(const Now& now, const WalHoldersSeen& seen,
                      const record::PatroniCluster& patroni, Effects& out) {
  if (!awaits_holders_)
    return;
  RoomFacts facts = std::move(*awaits_holders_);
  awaits_holders_.reset();
  if (seen.holders) {
    facts.holders = *seen.holders;
    users_slot_ = {};
  }
  const std::set<std::string> of_nodes = node_slots(patroni);
  for (WalHolder& holder : facts.holders) {
    if (holder.slot.empty())
      continue;
    // Until Patroni's keys are read, a slot that may be a node's is kept, but not blamed.
    const bool is_in_doubt =
        patroni.members.empty() && holder.kind != WalHolder::Kind::kApplication;
    if (!of_nodes.contains(holder.slot))
      holder.kind = WalHolder::Kind::kApplication;
    const bool is_users = holder.kind == WalHolder::Kind::kApplication && !is_in_doubt;
    if (is_users && holder.held > users_slot_.held)
      users_slot_ = holder;
  }
  room_.take(now, facts, out);
}

void DiskKeeper::limit_writes(const Now& now, Effects& out) {
  if (within_budget_.holds_for(!budget_.wal_is_over_budget, now.boot, kWalLimitLasts))
    budget_.wal_limit = 0;
  const health::Report* own = view_->report_of(view_->self());
  const bool standbys_are_full = own != nullptr && own->primary && view_->too_many_are_full();
  const bool refuses = budget_.lacks != 0 || standbys_are_full;
  if (refuses && !limits_.refuses)
    out.warn(
        "A disk is full, so PostgreSQL refuses writes. `fluxpgctl status` says how to free space.");
  if (!refuses && limits_.refuses)
    out.info("There is space on the disks again, so writes are allowed.");
  limits_ = {refuses, vacuum_pauses(seen_.postgres, refuses, limits_.vacuum.has_value()),
             budget_.wal_limit};
  out.push(limits_);
  if (overdraft_.take(seen_.postgres, refuses))
    out.push(EndWriters{});
}

void DiskKeeper::resize_reserves(const Observation& observed, bool postgres_is_up, Effects& out) {
  const bool etcd_runs =
      !observed.host_known || observed.host.etcd.state == Process::State::kRunning;
  // Both may lie on one file system, so etcd's waits for one measurement if PostgreSQL's changes.
  ResizeReserves wanted{wanted_reserve(seen_.postgres, postgres_is_up), seen_.etcd.reserve};
  etcd_reserve_waits_ = wanted.postgres != seen_.postgres.reserve && !etcd_reserve_waits_;
  if (!etcd_reserve_waits_)
    wanted.etcd = wanted_etcd_reserve(seen_.etcd, etcd_runs);
  if (wanted.postgres == seen_.postgres.reserve && wanted.etcd == seen_.etcd.reserve)
    return;
  if (budget_.lacks != 0 &&
      wanted.postgres + wanted.etcd < seen_.postgres.reserve + seen_.etcd.reserve)
    out.warn("The disk has run out, so a part of its reserve is released.");
  out.push(wanted);
}

void DiskKeeper::fill(health::Report& report) const {
  report.free_mb = seen_.postgres.free / health::kMb;
  report.lacks_mb = (budget_.lacks + health::kMb - 1) / health::kMb;
  report.has_margin = report.lacks_mb != 0 && has_margin(seen_.postgres);
  report.roomy = is_roomy(seen_.postgres);
  report.refuses = limits_.refuses;
  report.fills = seen_.fills;
  if (!report.fills.empty() && users_slot_.held > seen_.wal / 2)
    report.fills +=
        ". The slot " + users_slot_.slot + " holds that WAL: let its consumer catch up, or drop it";
  if (budget_.wal_is_over_budget && !report.primary)
    report.wants_checkpoint = report.received / kCheckpointEvery * kCheckpointEvery;
}

void DiskKeeper::describe(const AgentConfig& config, NodeStatus& status) const {
  std::vector<std::string> low;
  for (const auto& [path, space] : {std::pair(config.postgres_volume, seen_.postgres),
                                    std::pair(config.etcd_volume, seen_.etcd)}) {
    if (space.size != 0)
      status.volumes.push_back({path, space.free, space.size});
    if (is_low(space))
      low.push_back(path);
  }
  if (low.empty())
    return;
  const health::Report* own = view_->report_of(view_->self());
  const std::string holds = own == nullptr || own->fills.empty() ? "" : ". It holds " + own->fills;
  status.add({"disk-low", status.self_name,
              "less than a tenth of the disk is free: " + enumerated(low) +
                  ". Writes are refused before it is full" + holds});
}

}  // namespace fluxpg::supervisor
