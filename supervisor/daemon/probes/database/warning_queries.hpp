// Ask a primary what will stop it, or lose data, if nobody acts. Each row is a kind, a subject and
// a sentence.
#pragma once

namespace fluxpg::daemon {

// Also returns each database that can be asked, as the kind `database`.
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

}  // namespace fluxpg::daemon
