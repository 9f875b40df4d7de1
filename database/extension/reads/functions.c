// Lists the functions that a local read may call.
//
// STABLE is no test for that: pg_backend_pid() is stable. A function in C may run if it is
// immutable, or if it is listed here. Those depend only on their arguments, the catalogs, the
// compared settings, the time of day or chance. Any other function sends the read to the primary.
#include <postgres.h>

#include "access/htup_details.h"
#include "access/transam.h"
#include "catalog/pg_language.h"
#include "catalog/pg_proc.h"
#include "commands/proclang.h"
#include "utils/fmgroids.h"
#include "utils/syscache.h"

#include "database/extension/common/patterns.h"
#include "database/extension/reads/functions.h"

// clang-format off
static const char* const built_in[] = {
    // Time
    "time*", "date*", "now", "age", "extract", "make_timestamptz", "generate_series", "in_range",
    "transaction_timestamp", "statement_timestamp", "clock_timestamp",
    // Chance. Not uuidv7(), whose values must ascend, although the servers' clocks differ.
    "random", "random_normal", "gen_random_uuid", "uuidv4", "array_sample", "array_shuffle",
    // Conversions
    "json*", "to_*", "concat*", "array_to_json", "array_to_string", "row_to_json", "convert*",
    "format", "length", "money", "numeric", "xml", "xml_is_well_formed", "enum_*",
    "pg_input_*", "array_in", "array_out",
    // Text search
    "*to_tsquery", "ts_headline", "ts_match_*", "get_current_ts_config",
    // The session
    "current_database", "current_schema*", "current_user", "session_user", "getpgusername",
    "getdatabaseencoding", "pg_client_encoding",
    // refusals.c looks at each call of these.
    "current_setting", "set_config", "version",
    // A client that is not pinned has no such lock, and no temporary object.
    "pg_advisory_unlock_all", "pg_my_temp_schema", "pg_is_other_temp_schema",
    // The catalogs
    "has_*_privilege", "pg_has_role", "row_security_active", "aclexplode", "regclass",
    "format_type", "oidvectortypes", "pg_*_is_visible", "pg_get_*def", "pg_get_expr",
    "pg_get_function_*", "pg_get_serial_sequence", "pg_get_userbyid", "pg_typeof",
    "pg_collation_for", "pg_column_size", "pg_encoding_to_char", "pg_char_to_encoding",
    "pg_*_is_updatable", "pg_options_to_table", "pg_get_keywords", "pg_index*_has_property",
    "pg_partition_*", "pg_basetype", "pg_get_statisticsobjdef_*", "pg_describe_object",
    "pg_identify_object*", "pg_get_acl",
    NULL};

static const char* const of_extensions[] = {
    "unaccent", "similarity_op", "word_similarity_*op", "strict_word_similarity_*op",
    "uuid_generate_v4", "gen_random_uuid", "gen_random_bytes", "gen_salt", NULL};
// clang-format on

static bool is_allowed(const FormData_pg_proc* function) {
  const Oid language = function->prolang;
  // The statements of functions in SQL and PL/pgSQL pass the hooks themselves.
  if (language != INTERNALlanguageId && language != ClanguageId)
    return language == SQLlanguageId || language == get_language_oid("plpgsql", true);
  if (function->provolatile == PROVOLATILE_IMMUTABLE)
    return true;
  if (function->oid >= FirstNormalObjectId)
    return matches_any(NameStr(function->proname), of_extensions);
  // The age of a transaction id differs between the servers.
  return function->oid != F_AGE_XID && matches_any(NameStr(function->proname), built_in);
}

bool may_run_on_standby(Oid function) {
  HeapTuple row = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
  if (!HeapTupleIsValid(row))
    return false;
  const bool allowed = is_allowed((Form_pg_proc)GETSTRUCT(row));
  ReleaseSysCache(row);
  return allowed;
}
