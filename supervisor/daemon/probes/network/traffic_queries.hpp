// Ask the primary how much its clients do, and what a move would harm.
#pragma once

#include <fluxpg/contract.h>

namespace fluxpg::daemon {

constexpr const char* kCounters =
    "SELECT pg_postmaster_start_time(), current_setting('fluxpg.traffic', true)";

// Returns what a move must wait for, or NULL. $1 has the slots of the nodes, with commas. A
// switchover keeps only what the WAL has, so all else counts that the server can tell of.
//
// Each unlogged table has a file that ends with _init, and each temporary one a file that begins
// with t. So this finds those of all databases without a session in each. Without track_activities,
// nothing has an age. A process that is not known to do the server's own upkeep counts like a
// client.
constexpr const char* kObstacle = R"(
WITH folders (path) AS (
  SELECT 'base'
  UNION ALL
  SELECT format('pg_tblspc/%s/%s', oid, version) FROM pg_tablespace, pg_ls_dir('pg_tblspc/' || oid, true, false) version),
sessions AS (
  SELECT * FROM pg_stat_get_activity(NULL)
  WHERE pid <> pg_backend_pid() AND backend_type NOT IN ('autovacuum worker', 'autovacuum launcher', 'walsender'))
SELECT coalesce(
  (SELECT 'the end of the import' FROM pg_subscription WHERE subname = ')" FLUXPG_IMPORT_SUBSCRIPTION
                                  R"(' LIMIT 1),
  (SELECT 'the end of a prepared transaction' FROM pg_prepared_xact() LIMIT 1),
  (SELECT format('the slot %I to have the option failover, because a move would delete it', slot_name) FROM pg_get_replication_slots()
   WHERE slot_type = 'logical' AND NOT failover AND NOT temporary LIMIT 1),
  (SELECT format('the slot %I to be gone, because a move would delete it', slot_name) FROM pg_get_replication_slots()
   WHERE temporary OR slot_type = 'physical' AND slot_name <> ALL (string_to_array($1, ',')) LIMIT 1),
  (SELECT 'the end of a subscription''s first copy' FROM pg_stat_get_subscription(NULL) WHERE relid IS NOT NULL LIMIT 1),
  (SELECT 'a moment without a long transaction' FROM sessions
   WHERE xact_start < now() - interval '5 s' OR state = 'disabled' AND coalesce(backend_xid, backend_xmin) IS NOT NULL LIMIT 1),
  (SELECT 'a moment without a long statement' FROM sessions
   WHERE state = 'active' AND query_start < now() - interval '5 s' AND backend_type !~ '^logical replication' LIMIT 1),
  (SELECT 'a moment without an advisory lock' FROM pg_lock_status() WHERE locktype = 'advisory' LIMIT 1),
  (SELECT 'a moment without a cursor WITH HOLD' FROM sessions
   WHERE pid::text = ANY (string_to_array(current_setting('fluxpg.held_cursors', true), ',')) LIMIT 1),
  (SELECT CASE WHEN file ~ '^t' THEN format('the database %I to have no temporary table, which a move would delete', datname)
               ELSE format('the database %I to have no unlogged table or sequence, which a move would empty', datname) END
   FROM pg_database, folders, pg_ls_dir(path || '/' || oid, true, false) file WHERE file ~ '^t\d+_|_init$' LIMIT 1)))";

}  // namespace fluxpg::daemon
