#include "supervisor/daemon/output/metrics/gauges.hpp"

#include <fluxpg/contract.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "supervisor/daemon/clients/sql_session.hpp"

namespace fluxpg::daemon::metrics {

namespace {

struct Figure {
  const char* name;
  const char* help;
  const char* source;
  const char* state = nullptr;
};

constexpr const char* kSessionsHelp =
    "Sessions of this node's PostgreSQL, with those of the pools and of the cluster itself.";

static_assert(FLUXPG_KEPT_SESSIONS == 7, "the query of fluxpg_sessions_max has this number");

constexpr Figure kPostgresFigures[] = {
    {"fluxpg_sessions", kSessionsHelp,
     "count(*) FILTER (WHERE coalesce(state, '') NOT LIKE 'idle%')", "active"},
    {"fluxpg_sessions", kSessionsHelp, "count(*) FILTER (WHERE state = 'idle')", "idle"},
    {"fluxpg_sessions", kSessionsHelp, "count(*) FILTER (WHERE state LIKE 'idle in%')",
     "idle_in_transaction"},
    {"fluxpg_sessions_max", "max_connections, without those reserved for superusers.",
     "current_setting('max_connections')::int - greatest(7, "
     "current_setting('superuser_reserved_connections')::int)"},
    {"fluxpg_sessions_blocked", "Sessions that wait for a lock.",
     "count(*) FILTER (WHERE wait_event_type = 'Lock')"},
    {"fluxpg_oldest_transaction_seconds", "Age of the oldest open transaction.",
     "greatest(extract(epoch FROM now() - min(xact_start)), 0)"},
    {"fluxpg_transaction_id_age",
     "Transactions since the oldest unfrozen one. PostgreSQL refuses writes near 2.1 billion.",
     "(SELECT max(age(datfrozenxid)) FROM pg_database)"},
    {"fluxpg_transactions_total", "Transactions that ended in this node's PostgreSQL.",
     "(SELECT sum(pg_stat_get_db_xact_commit(oid) + pg_stat_get_db_xact_rollback(oid)) FROM "
     "pg_database)"},
};

constexpr Figure kBackupFigures[] = {
    {"fluxpg_backup_problems", "Problems of the backups that status names.", "problems"},
    {"fluxpg_backup_newest_timestamp_seconds", "When the newest backup ended. 0: there is none.",
     "newest"},
    {"fluxpg_backup_newest_bytes", "Size of the database in the newest backup.", "bytes"},
    {"fluxpg_backup_verified_timestamp_seconds", "When the backups last passed their restore test.",
     "verified"},
    {"fluxpg_backup_interval_seconds", "How often a backup is due.", "interval"},
    {"fluxpg_backup_wal_waiting_seconds",
     "For how long complete WAL has waited for the repository.", "wal_waiting"},
};

double number_in(const std::string& text) {
  return std::strtod(text.c_str(), nullptr);
}

}  // namespace

std::string postgres_query() {
  std::string columns;
  for (const Figure& figure : kPostgresFigures)
    columns += std::string(columns.empty() ? "" : ", ") + figure.source;
  return "SELECT " + columns +
         " FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend' AND pid <> "
         "pg_backend_pid()";
}

Readings postgres_readings(const Rows& rows) {
  if (rows.size() != 1 || rows[0].size() != std::size(kPostgresFigures))
    return {};
  Readings result;
  for (const Figure& figure : kPostgresFigures) {
    result.push_back({figure.name, figure.help, number_in(rows[0][result.size()])});
    if (figure.state != nullptr)
      result.back().labels["state"] = figure.state;
  }
  return result;
}

Readings pool_readings(const Rows& rows, const Rows& sessions) {
  enum Column : std::uint8_t {
    kClients = 2,
    kWaiting = 3,
    kActive = 6,
    kIdle = 9,
    kUsed = 10,
    kWaitSeconds = 13,
    kWaitMicroseconds = 14
  };
  double clients = 0, waiting = 0, active = 0, idle = 0, longest = 0;
  for (const auto& row : rows) {
    if (row.size() <= kWaitMicroseconds || row[0] == "pgbouncer")
      continue;
    clients += number_in(row[kClients]);
    waiting += number_in(row[kWaiting]);
    active += number_in(row[kActive]);
    idle += number_in(row[kIdle]) + number_in(row[kUsed]);
    longest =
        std::max(longest, number_in(row[kWaitSeconds]) + number_in(row[kWaitMicroseconds]) / 1e6);
  }
  if (sessions.empty() || sessions[0].size() <= kBetweenTransactions)
    return {};
  const auto count = [&sessions](SessionColumn column) { return number_in(sessions[0][column]); };
  const double resting = std::min(active, count(kBetweenTransactions));
  const char* of_clients = "Clients of this node's pool. waiting: for a session.";
  const char* of_sessions = "Sessions that this node's pool has on the primary.";
  return {
      {"fluxpg_pool_clients", of_clients, clients, {{"state", "active"}}},
      {"fluxpg_pool_clients", of_clients, waiting, {{"state", "waiting"}}},
      {"fluxpg_pool_sessions", of_sessions, active - resting, {{"state", "active"}}},
      {"fluxpg_pool_sessions", of_sessions, idle + resting, {{"state", "idle"}}},
      {"fluxpg_pool_kept_clients",
       "Clients that have a session, and whose state can move to another.", count(kKept)},
      {"fluxpg_pool_pinned_clients",
       "Clients that need a session of their own, for example for an advisory lock.",
       count(kPinned)},
      {"fluxpg_pool_pinned_clients_limit", "How many clients of this node's pool may be pinned.",
       count(kMostPinned)},
      {"fluxpg_pool_wait_seconds", "For how long the oldest waiting client has waited.", longest}};
}

Readings backup_readings(const supervisor::NodeStatus& status) {
  Readings result = {
      {"fluxpg_backup_enabled", "1 if backups are set up.", status.backups.empty() ? 0.0 : 1.0}};
  if (status.dumps) {
    result.push_back({"fluxpg_dump_newest_timestamp_seconds",
                      "The time of the newest nightly dump. 0: there is none.",
                      static_cast<double>(status.dumps->newest)});
  }
  for (const Figure& figure : kBackupFigures) {
    const auto found = status.backup_figures.find(figure.source);
    if (found != status.backup_figures.end())
      result.push_back({figure.name, figure.help, std::round(found->second)});
  }
  return result;
}

}  // namespace fluxpg::daemon::metrics
