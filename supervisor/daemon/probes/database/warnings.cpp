#include "supervisor/daemon/probes/database/warnings.hpp"

#include "supervisor/daemon/os/cgroup.hpp"
#include "supervisor/daemon/os/plain_text.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kKillIsNews = std::chrono::hours(24);
constexpr std::size_t kMostWarnings = 12;  // so that they fit into a bulletin
// A round opens a session in each database. So its rest grows with its length.
constexpr Duration kLeastRest = seconds(20), kLeastRestAfterChange = seconds(1);
constexpr int kRestFactor = 200, kRestFactorAfterChange = 20;

// Each row of these two is a kind, a subject and a sentence. This one also returns each
// database that can be asked, as the kind `database`.
constexpr const char* kOfServer = R"(
WITH oldest AS (
  SELECT datname, ids, age::bigint
  FROM pg_database, LATERAL (VALUES ('transaction', age(datfrozenxid), 'autovacuum_freeze_max_age'),
                                    ('multixact', mxid_age(datminmxid), 'autovacuum_multixact_freeze_max_age')) each (ids, age, setting)
  WHERE datconnlimit <> -2 AND age > least(greatest(500000000, current_setting(setting)::bigint + 100000000), 1500000000)
  ORDER BY age DESC LIMIT 1),
holders (age, rank, advice) AS (
  SELECT age(transaction), 1, format('The prepared transaction %L in the database %I holds them back: run COMMIT PREPARED or '
                                     'ROLLBACK PREPARED there', gid, database) FROM pg_prepared_xacts
  UNION ALL
  SELECT greatest(age(backend_xid), age(backend_xmin)), CASE WHEN backend_xid IS NULL THEN 3 ELSE 2 END,
    format('A transaction of %I, open since %s, holds them back: SELECT pg_terminate_backend(%s)', usename, xact_start::timestamptz(0), pid)
  FROM pg_stat_activity WHERE backend_type = 'client backend' AND xact_start < now() - interval '5 s'
  UNION ALL
  SELECT greatest(age(xmin), age(catalog_xmin)), 4, format('The slot %I holds them back: %s', slot_name,
    CASE WHEN active AND slot_type = 'physical' THEN 'end the oldest transaction on that standby'
         ELSE 'let its consumer catch up, or drop it' END)
  FROM pg_replication_slots WHERE slot_type = 'logical' OR NOT active OR age(xmin) > 1000000)
SELECT CASE WHEN age > 1500000000 THEN 'last ids' ELSE 'ids' END, '',
  format('the database %I has used %s %% of its %s ids, and PostgreSQL refuses writes before 100 %%. %s VACUUM (FREEZE) in %1$I',
         datname, age * 100 / 2147483648, ids,
         coalesce((SELECT advice || '. Then run' FROM holders WHERE age IS NOT NULL ORDER BY age DESC, rank LIMIT 1), 'Run'))
FROM oldest
UNION ALL
SELECT 'slot', slot_name, format('VACUUM cannot remove the rows that were deleted since the standby of the slot %I went away. If that '
                                 'cannot wait for its return, run SELECT pg_drop_replication_slot(%1$L): it may then have to clone', slot_name)
FROM pg_get_replication_slots() WHERE slot_type = 'physical' AND age(xmin) > 1000 AND inactive_since < now() - interval '30 s'
UNION ALL
SELECT 'database', datname, '' FROM pg_database WHERE datallowconn AND datconnlimit <> -2
  AND (NOT datistemplate OR datcollversion <> coalesce(pg_database_collation_actual_version(oid), '')))";

// 100 is the collation that stands for the database's own.
constexpr const char* kOfDatabase = R"(
WITH used AS MATERIALIZED (SELECT * FROM pg_collation WHERE oid IN (SELECT unnest(indcollation::oid[]) FROM pg_index)),
changed (id, cure) AS (
  SELECT 100::oid, format('ALTER DATABASE %I REFRESH COLLATION VERSION', datname) FROM pg_database
  WHERE datname = current_database() AND datcollversion <> coalesce(pg_database_collation_actual_version(oid), '')
  UNION ALL
  SELECT oid, format('ALTER COLLATION %s REFRESH VERSION', oid::regcollation) FROM used WHERE collversion <> pg_collation_actual_version(oid)),
found (kind, name) AS (
  SELECT 'collation', indexrelid::regclass::text FROM pg_index WHERE indcollation::oid[] && ARRAY(SELECT id FROM changed)
  UNION ALL
  SELECT 'unlogged', oid::regclass::text FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'),
named (kind, names) AS (
  SELECT kind, array_to_string((array_agg(name ORDER BY name))[:10], ', ')
               || CASE WHEN count(*) > 10 THEN format(' and %s more', count(*) - 10) ELSE '' END FROM found GROUP BY kind)
SELECT kind, current_database(), format('a switchover or failover empties the unlogged tables of the database %I: %s. '
                                        'ALTER TABLE ... SET LOGGED keeps their rows', current_database(), names)
FROM named WHERE kind = 'unlogged'
UNION ALL
SELECT 'collation', current_database(), format('the library that sorts text has changed for the database %I. %s %s', current_database(),
  coalesce((SELECT format('These indexes may give wrong results: %s. Run there, one after the other: REINDEX DATABASE CONCURRENTLY %I;',
                          names, current_database()) FROM named WHERE kind = 'collation'), 'No index depends on it. Run there:'),
  string_agg(cure, '; '))
FROM changed HAVING count(*) > 0)";

}  // namespace

void WarningsProbe::look() {
  const TimePoint now = around_.context.now().boot;
  if (around_.server.state() != ServerState::kPrimary) {
    session_.reset();
    found_.clear();
    ended_at_ = {};
  } else if (!session_ && is_due(now)) {
    begin_round();
  }
  if (now >= count_kills_at_)
    count_kills(now);
  report(now);
}

bool WarningsProbe::is_due(TimePoint now) const {
  if (around_.server.changes() != changes_)
    return now - ended_at_ >= std::max(kLeastRestAfterChange, kRestFactorAfterChange * took_);
  return ended_at_ == TimePoint{} || now - ended_at_ >= std::max(kLeastRest, kRestFactor * took_);
}

void WarningsProbe::ask(const std::string& database, const char* query) {
  SqlLogin login = own_postgres(around_.context.settings);
  login["dbname"] = database;
  login["options"] += " -c lock_timeout=1s -c jit=off";
  session_.emplace(around_.context, login);
  session_->run({query}, [this, began = around_.context.now().boot](const SqlResult& rows) {
    // A wait for a lock costs nothing.
    took_ += std::min<Duration>(around_.context.now().boot - began, milliseconds(100));
    for (const auto& row : rows.value_or(SqlRows{})) {
      if (row.at(0) == "database") {
        databases_.push_back(row.at(1));
      } else {
        next_.push_back(row);
      }
    }
    go_on();
  });
}

void WarningsProbe::begin_round() {
  changes_ = around_.server.changes();
  took_ = {};
  next_.clear();
  databases_.clear();
  ask("postgres", kOfServer);
}

void WarningsProbe::go_on() {
  if (databases_.empty()) {
    found_ = std::move(next_);
    ended_at_ = around_.context.now().boot;
    return session_.reset();
  }
  const std::string database = std::move(databases_.back());
  databases_.pop_back();
  ask(database, kOfDatabase);
}

void WarningsProbe::count_kills(TimePoint now) {
  count_kills_at_ = now + seconds(3);
  const std::uint64_t kills = memory_kills();
  if (kills > kills_)
    killed_at_ = now;
  kills_ = kills;
}

void WarningsProbe::report(TimePoint now) const {
  SqlRows rows = found_;
  if (killed_at_ && now - *killed_at_ < kKillIsNews) {
    rows.push_back({"memory", "",
                    "the kernel has killed a process on " + around_.self.name +
                        " for lack of memory, " + std::to_string(kills_) +
                        " in all since the container's start. Its limit is " +
                        std::to_string(memory_limit() >> 20) + " MB"});
  }
  supervisor::WarningsReport said;
  for (const supervisor::WarningKind& kind : supervisor::kWarningKinds) {
    for (const auto& row : rows) {
      if (row.at(0) == kind.name && said.warnings.size() < kMostWarnings)
        said.warnings.push_back({row.at(0), row.at(1), plain_text(row.at(2), 900)});
    }
  }
  around_.report(said.warnings.empty() ? std::nullopt : std::optional(said));
}

}  // namespace fluxpg::daemon
