#include "supervisor/daemon/health/freeing_space.hpp"

#include <utility>

#include "supervisor/daemon/os/child.hpp"

namespace fluxpg::daemon::health {

namespace {

using Holder = supervisor::DiskSeen::Holder;

constexpr Duration kCheckpointTakes = minutes(10);
constexpr Duration kFailedStepRests = seconds(5);

// A cancel does nothing to a session that keeps a cursor open between its statements.
constexpr const char* kEndQuery = R"(
SELECT CASE WHEN state = 'active' THEN pg_cancel_backend(pid) ELSE pg_terminate_backend(pid) END,
  format('the query of the session %s of the role %s', pid, usesysid::regrole)
FROM pg_stat_get_activity(NULL)
WHERE backend_type = 'client backend' AND pid = (SELECT coalesce(leader_pid, pid) FROM pg_stat_get_activity($1::int)))";

constexpr const char* kSlots = R"(
WITH here AS (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END AS lsn),
slots AS (SELECT slot_name, slot_type, active_pid, lsn, greatest(lsn - restart_lsn, 0) AS held
          FROM pg_get_replication_slots(), here WHERE restart_lsn IS NOT NULL AND wal_status <> 'lost') )";
// The fields of Holder. An archive that the user has set up counts as the application's.
constexpr const char* kHolders = R"(
SELECT CASE WHEN slot_type <> 'physical' OR slot_name !~ '^node_' THEN 'application' WHEN active_pid IS NULL THEN 'absent' ELSE 'standby' END,
  slot_name, held, EXISTS (SELECT FROM pg_stat_get_wal_senders() WHERE pid = active_pid AND sync_priority > 0), false, 0
FROM slots
UNION ALL
SELECT CASE WHEN current_setting('archive_command') ~ 'pgbackrest-push' THEN 'archive' ELSE 'application' END,
  '', count(*) * pg_size_bytes(current_setting('wal_segment_size')), false, last_failed_time > coalesce(last_archived_time, '-infinity'),
  extract(epoch FROM now() - greatest(min(modification), last_archived_time))::bigint
FROM pg_ls_archive_statusdir(), pg_stat_get_archiver()
WHERE name ~ '^[0-9A-F]{24}(\.partial)?\.ready$' AND NOT pg_is_in_recovery() AND current_setting('archive_mode') <> 'off'
GROUP BY last_failed_time, last_archived_time)";
constexpr const char* kDiscard = R"(
SELECT CASE WHEN active_pid IS NULL OR pg_terminate_backend(active_pid, 1000) THEN pg_replication_slot_advance(slot_name, lsn) END
FROM slots WHERE slot_name = $1 AND (active_pid IS NULL OR $2::bool))";

Holder holder_from(const std::vector<std::string>& row) {
  const std::string& kind = row.at(0);
  return {kind == "absent"    ? Holder::Kind::kAbsentStandby
          : kind == "standby" ? Holder::Kind::kStandby
          : kind == "archive" ? Holder::Kind::kArchive
                              : Holder::Kind::kApplication,
          row.at(1),
          number_from_decimal(row.at(2)).value_or(0),
          row.at(3) == "t",
          row.at(4) == "t",
          seconds(number_from_decimal(row.at(5)).value_or(0))};
}

}  // namespace

FreeingSpace::FreeingSpace(const Surroundings& around)
    : around_(around),
      context_(around.context),
      holders_(context_),
      queries_(context_),
      wal_(context_) {}

void FreeingSpace::complete(supervisor::DiskSeen seen) {
  if (seen.wal <= seen.wal_budget) {
    users_wal_ = 0;
    holders_.close();
    return context_.feed(std::move(seen));
  }
  if (holders_.busy())
    return;
  holders_.run({std::string(kSlots) + kHolders},
               [this, seen = std::move(seen)](const SqlResult& rows) mutable {
                 if (rows)
                   users_wal_ = 0;
                 for (const auto& row : rows.value_or(SqlRows{})) {
                   const Holder& holder = seen.holders.emplace_back(holder_from(row));
                   if (holder.kind == Holder::Kind::kApplication && !holder.slot.empty() &&
                       holder.held > users_wal_)
                     users_wal_ = holder.held, users_slot_ = holder.slot;
                 }
                 context_.feed(std::move(seen));
               });
}

void FreeingSpace::perform(const supervisor::EndQuery& end) {
  if (queries_.busy())
    return;
  queries_.run({kEndQuery, {std::to_string(end.process)}}, [this](const SqlResult& ended) {
    for (const auto& row : ended.value_or(SqlRows{}))
      around_.cancels->push_back("cancels " + row.at(1) + ", whose temporary files fill the disk");
  });
}

void FreeingSpace::perform(const supervisor::FreeWal& step) {
  switch (step.discard) {
    case supervisor::FreeWal::Discard::kNothing:
      return make_checkpoint(false);
    case supervisor::FreeWal::Discard::kSlot:
      return wal_.run(
          {std::string(kSlots) + kDiscard, {step.slot, step.ends_stream ? "true" : "false"}},
          [this, step](const SqlResult& done) {
            if (step.makes_checkpoint) {
              make_checkpoint(!done);
            } else {
              end_step(!done);
            }
          });
    case supervisor::FreeWal::Discard::kUnarchived:
      return run_child(context_, {{"backup", "give-up-wal"}, "/dev/null", seconds(30)},
                       [this](const Done& done) { make_checkpoint(!done); });
  }
}

void FreeingSpace::make_checkpoint(bool has_failed) {
  wal_.run({"CHECKPOINT", {}, kCheckpointTakes},
           [this, has_failed](const SqlResult& done) { end_step(has_failed || !done); });
}

void FreeingSpace::end_step(bool has_failed) {
  context_.later(has_failed ? kFailedStepRests : Duration{},
                 [this] { context_.feed(supervisor::WalFreed{}); });
}

}  // namespace fluxpg::daemon::health
