#include "supervisor/daemon/health/giving_way.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/daemon/os/child.hpp"

namespace fluxpg::runtime::vitals {

namespace {

constexpr std::uint64_t kWorthEnding = 8 * kMb;
constexpr Duration kCheckpointTakes = minutes(10);

// A cancel does nothing to a session that keeps a cursor open between its statements.
constexpr const char* kEndQuery = R"(
SELECT CASE WHEN state = 'active' THEN pg_cancel_backend(pid) ELSE pg_terminate_backend(pid) END FROM pg_stat_get_activity(NULL)
WHERE backend_type = 'client backend' AND pid = (SELECT coalesce(leader_pid, pid) FROM pg_stat_get_activity($1::int)))";

constexpr const char* kSlots = R"(
WITH here AS (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END AS lsn),
slots AS (SELECT slot_name, active_pid, lsn, lsn - restart_lsn AS held, slot_type = 'physical' AND slot_name ~ '^node_' AS ours
          FROM pg_get_replication_slots(), here WHERE restart_lsn IS NOT NULL AND wal_status <> 'lost') )";
// A standby that streams keeps its WAL until all gives way, and even then if commits need it.
constexpr const char* kGiveUp = R"(
SELECT slot_name, CASE WHEN active_pid IS NULL OR pg_terminate_backend(active_pid, 1000) THEN pg_replication_slot_advance(slot_name, lsn) END
FROM slots WHERE ours AND held > $1::numeric
  AND (active_pid IS NULL OR ($2::bool AND EXISTS (SELECT FROM slots WHERE ours AND active_pid IS NOT NULL AND held <= $1::numeric))))";
constexpr const char* kUsersSlot = "SELECT slot_name, greatest(held, 0) FROM slots WHERE NOT ours ORDER BY held DESC LIMIT 1";

}  // namespace

GivingWay::GivingWay(const Context& context)
    : context_(context), queries_(context, own_postgres(context.settings)), wal_(context, own_postgres(context.settings)) {}

void GivingWay::take(const Found& found, bool primary) {
  const Budget& budget = found.budget;
  end_queries(budget.all_gives_way ? found.temporary : decltype(found.temporary){});
  if (budget.all_gives_way && budget.wal_gives_way && found.archive_is_behind && primary) give_up_archive();
  if (wal_.busy()) return;
  if (!budget.wal_gives_way) {
    users_wal_ = last_wal_ = 0;
    return wal_.close();
  }
  // Files that PostgreSQL has prepared for later stay, so a checkpoint may free nothing.
  const TimePoint now = context_.now().boot;
  if (found.wal <= last_wal_ && budget.all_gives_way == gave_all_ && now < wal_again_at_) return;
  last_wal_ = found.wal;
  gave_all_ = budget.all_gives_way;
  wal_again_at_ = now + (primary ? seconds(10) : seconds(2));
  give_up_wal(budget);
}

// One at a time, the largest first. A second signal could hit the client's next statement, so each query has time to delete its files.
void GivingWay::end_queries(std::map<int, std::uint64_t> temporary) {
  const TimePoint now = context_.now().boot;
  std::erase_if(ended_at_, [now](const auto& each) { return now - each.second > seconds(2); });
  for (const auto& [pid, at] : ended_at_) {
    if (now - at < milliseconds(150)) return;
    temporary.erase(pid);
  }
  const auto largest = std::ranges::max_element(temporary, {}, [](const auto& each) { return each.second; });
  if (queries_.busy()) return;
  if (largest == temporary.end() || largest->second < kWorthEnding) return queries_.close();
  ended_at_[largest->first] = now;
  queries_.run({kEndQuery, {std::to_string(largest->first)}}, [this, query = *largest](const SqlResult& ended) {
    if (!ended || ended->empty()) return;
    context_.log.write(Level::kWarning, "The query of process " + std::to_string(query.first) + " was ended, because its " +
                                            std::to_string(query.second / kMb) + " MB of temporary files were filling the disk.");
  });
}

void GivingWay::give_up_wal(const Budget& budget) {
  const std::vector<std::string> values{std::to_string(budget.wal / 2), budget.all_gives_way ? "true" : "false"};
  wal_.run({std::string(kSlots) + kGiveUp, values}, [this](const SqlResult& slots) {
    for (const auto& slot : slots.value_or(SqlRows{}))
      context_.log.write(Level::kWarning, "The WAL that the slot " + slot.at(0) + " held was given up, because the disk needs the room.");
  });
  wal_.run({std::string(kSlots) + kUsersSlot}, [this](const SqlResult& slot) {
    if (!slot) return;
    users_slot_ = slot->empty() ? "" : slot->front().at(0);
    users_wal_ = slot->empty() ? 0 : number_from_decimal(slot->front().at(1)).value_or(0);
  });
  wal_.run({"CHECKPOINT", {}, kCheckpointTakes}, [](const SqlResult&) {});
}

void GivingWay::give_up_archive() {
  if (context_.now().boot < archive_again_at_) return;
  archive_again_at_ = kNever;
  run_child(context_, {{"backup", "give-up-wal"}, "/dev/null", seconds(30)}, [this](const Done&) {
    archive_again_at_ = context_.now().boot + seconds(1);
    last_wal_ = 0;  // the next checkpoint deletes it
  });
}

}  // namespace fluxpg::runtime::vitals
