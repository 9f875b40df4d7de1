#include "supervisor/daemon/performers/disk/freeing_space.hpp"

#include "supervisor/daemon/os/child.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kCheckpointTakes = minutes(10);
constexpr Duration kFailedStepRests = seconds(5);

// A cancel does nothing to a session that keeps a cursor open between its statements.
constexpr const char* kEndQuery = R"(
SELECT CASE WHEN state = 'active' THEN pg_cancel_backend(pid) ELSE pg_terminate_backend(pid) END,
  format('the query of the session %s of the role %s', pid, usesysid::regrole)
FROM pg_stat_get_activity(NULL)
WHERE backend_type = 'client backend' AND pid = (SELECT coalesce(leader_pid, pid) FROM pg_stat_get_activity($1::int)))";

// A session that waits for the standbys writes nothing more. DROP and TRUNCATE make room. So does a
// plain VACUUM, which takes a transaction id just when it is about to shorten its table.
constexpr const char* kEndWriters = R"(
SELECT pg_terminate_backend(pid), format('the session %s of the role %s', pid, usesysid::regrole) FROM pg_stat_get_activity(NULL)
WHERE backend_type = 'client backend' AND wait_event IS DISTINCT FROM 'SyncRep' AND pid <> pg_backend_pid()
  AND query !~* '^\s*((begin|start|set)\M[^;]*;\s*)*((drop|truncate|commit)\M[^;]*(;\s*|$))+$'
  AND (query !~* '^\s*vacuum\M[^;]*;?\s*$' OR query ~* '\mfull\M')
  AND (backend_xid IS NOT NULL OR pid::text IN (SELECT substring(name FROM '\d+') FROM pg_ls_tmpdir())))";

constexpr const char* kDiscard = R"(
SELECT CASE WHEN active_pid IS NULL OR pg_terminate_backend(active_pid, 1000) THEN pg_replication_slot_advance(slot_name, lsn) END
FROM slots WHERE slot_name = $1 AND (active_pid IS NULL OR $2::bool))";

}  // namespace

void FreeingSpace::end_writers() {
  if (writers_.busy())
    return;
  writers_.run({kEndWriters}, [this](const SqlResult& ended) {
    if (!ended || ended->empty())
      return;
    for (const auto& row : *ended)
      done_.cancels.push_back("ends " + row.at(1) + ", which went on filling the disk");
    context_.log.write(Level::kWarning, "Sessions that went on filling the disk were ended: " +
                                            std::to_string(ended->size()) + ".");
  });
}

void FreeingSpace::handle(const supervisor::EndQuery& end) {
  if (queries_.busy())
    return;
  queries_.run({kEndQuery, {std::to_string(end.process)}}, [this](const SqlResult& ended) {
    for (const auto& row : ended.value_or(SqlRows{}))
      done_.cancels.push_back("cancels " + row.at(1) + ", whose temporary files fill the disk");
  });
}

void FreeingSpace::handle(const supervisor::FreeWal& step) {
  switch (step.discard) {
    case supervisor::FreeWal::Discard::kNothing:
      return make_checkpoint(false);
    case supervisor::FreeWal::Discard::kSlot:
      return wal_.run(
          {std::string(kWithSlots) + kDiscard, {step.slot, step.ends_stream ? "true" : "false"}},
          [this, step](const SqlResult& done) {
            if (step.makes_checkpoint) {
              make_checkpoint(!done);
            } else {
              end_step(!done);
            }
          });
    case supervisor::FreeWal::Discard::kUnarchived:
      return run_child(context_, {{"backup", "give-up-wal"}, seconds(30)},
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

}  // namespace fluxpg::daemon
