// The beginning of a statement about the replication slots of this node's PostgreSQL.
#pragma once

namespace fluxpg::daemon {

// `held` is the WAL that a slot keeps, in bytes.
constexpr const char* kWithSlots = R"(
WITH here AS (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END AS lsn),
slots AS (SELECT slot_name, slot_type, active_pid, lsn, greatest(lsn - restart_lsn, 0) AS held
          FROM pg_get_replication_slots(), here WHERE restart_lsn IS NOT NULL AND wal_status <> 'lost') )";

}  // namespace fluxpg::daemon
