#include "supervisor/daemon/probes/database/slots.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kAskForWalLevelEvery = seconds(15);

// Without a slot, it has one row without a name. The limit keeps the answer within a bulletin.
// Subscriptions make short-lived slots whose names begin with pg_.
constexpr const char* kSlotsQuery = R"(
SELECT wal_level, slot_name, failover, active, invalidation_reason IS NOT NULL, pg_is_in_recovery()
FROM current_setting('wal_level') wal_level LEFT JOIN pg_replication_slots
  ON slot_type = 'logical' AND NOT temporary AND slot_name !~ '^pg_\d+_sync_' AND (synced OR NOT pg_is_in_recovery())
ORDER BY slot_name LIMIT 100)";

}  // namespace

void SlotsProbe::look() {
  const bool runs = around_.own_role() != supervisor::PostgresRole::kUnknown;
  if (runs && !session_.busy() && around_.context.now().boot >= asks_at_)
    session_.run({kSlotsQuery}, [this](const SqlResult& rows) { take(rows.value_or(SqlRows{})); });
}

void SlotsProbe::take(const SqlRows& rows) {
  supervisor::SlotsReport report;
  for (const auto& row : rows) {
    if (row.at(0) != "logical")
      asks_at_ = around_.context.now().boot + kAskForWalLevelEvery;
    if (!row.at(1).empty())
      report.slots.push_back(
          {row.at(1), row.at(2) == "t", row.at(3) == "t", row.at(4) == "t", row.at(5) == "t"});
  }
  around_.report(report.slots.empty() ? std::nullopt : std::optional(report));
}

}  // namespace fluxpg::daemon
