// Ask the primary how much its clients do, and what a move would harm.
#pragma once

#include <fluxpg/contract.h>

namespace fluxpg::runtime::placement {

constexpr const char* kCounters = "SELECT pg_postmaster_start_time(), current_setting('fluxpg.traffic', true)";

// Returns what a move must wait for, or NULL. Each unlogged table has a file that ends with _init. So this finds those of all databases
// without a session in each, and also one whose transaction has not committed yet. Without track_activities, no transaction has an age.
constexpr const char* kObstacle = R"(
WITH folders (path) AS (
  SELECT 'base'
  UNION ALL
  SELECT format('pg_tblspc/%s/%s', oid, version) FROM pg_tablespace, pg_ls_dir('pg_tblspc/' || oid, true, false) version)
SELECT coalesce(
  (SELECT 'the end of the import' FROM pg_subscription WHERE subname = ')" FLUXPG_IMPORT_SUBSCRIPTION R"(' LIMIT 1),
  (SELECT 'the end of a prepared transaction' FROM pg_prepared_xact() LIMIT 1),
  (SELECT 'a moment without a long transaction' FROM pg_stat_get_activity(NULL)
   WHERE backend_type = 'client backend'
     AND (xact_start < now() - interval '5 s' OR state = 'disabled' AND coalesce(backend_xid, backend_xmin) IS NOT NULL
                                                 AND pid <> pg_backend_pid()) LIMIT 1),
  (SELECT 'a moment without an advisory lock' FROM pg_lock_status() WHERE locktype = 'advisory' LIMIT 1),
  (SELECT format('the database %I to have no unlogged table or sequence, which a move would empty', datname)
   FROM pg_database, folders, pg_ls_dir(path || '/' || oid, true, false) file WHERE right(file, 5) = '_init' LIMIT 1)))";

}  // namespace fluxpg::runtime::placement
