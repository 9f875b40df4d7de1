// Knows which functions answer on a standby as they do on the primary. STABLE is no test: pg_backend_pid() is stable.
#include "reads.h"

#include <fnmatch.h>

#include "access/htup_details.h"
#include "catalog/pg_language.h"
#include "catalog/pg_proc.h"
#include "commands/proclang.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/syscache.h"

// Besides the immutable ones. They depend only on their arguments, the catalogs, the compared settings, the time of day or chance.
// clang-format off
static const char* const built_in[] = {
    "json*", "time*", "to_*", "date*", "concat*", "now", "age", "extract", "make_timestamptz", "generate_series", "in_range",
    "transaction_timestamp", "statement_timestamp", "clock_timestamp", "random", "random_normal", "gen_random_uuid",
    "array_to_json", "array_to_string", "row_to_json", "convert*", "format", "length", "money", "numeric", "xml", "xml_is_well_formed",
    "enum_*", "*to_tsquery", "ts_headline", "ts_match_*", "get_current_ts_config",
    "current_database", "current_schema", "current_setting", "current_user", "session_user", "getpgusername", "getdatabaseencoding",
    "has_*_privilege", "pg_has_role", "row_security_active", "aclexplode", "regclass", "format_type", "oidvectortypes", "pg_*_is_visible",
    "pg_get_*def", "pg_get_expr", "pg_get_function_*", "pg_get_serial_sequence", "pg_get_userbyid", "pg_typeof", "pg_collation_for",
    "pg_column_size", "pg_encoding_to_char"};
// clang-format on
static const char* const of_extensions[] = {"unaccent", "similarity_op", "word_similarity_*op", "strict_word_similarity_*op"};

static bool is_among(const char* name, const char* const* patterns, size_t count) {
  for (size_t i = 0; i < count; ++i) {
    if (fnmatch(patterns[i], name, 0) == 0) return true;
  }
  return false;
}

static bool is_allowed(Form_pg_proc function) {
  // Their statements pass the hooks themselves.
  if (function->prolang != INTERNALlanguageId && function->prolang != ClanguageId)
    return function->prolang == SQLlanguageId || function->prolang == get_language_oid("plpgsql", true);
  if (function->provolatile == PROVOLATILE_IMMUTABLE) return true;
  if (function->oid >= FirstNormalObjectId) return is_among(NameStr(function->proname), of_extensions, lengthof(of_extensions));
  return function->oid != F_AGE_XID && is_among(NameStr(function->proname), built_in, lengthof(built_in));
}

bool may_run_here(Oid function) {
  const HeapTuple row = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
  const bool allowed = HeapTupleIsValid(row) && is_allowed((Form_pg_proc)GETSTRUCT(row));
  if (HeapTupleIsValid(row)) ReleaseSysCache(row);
  return allowed;
}

static Datum show_if_same(PG_FUNCTION_ARGS) {
  const Setting* setting = find_option(text_to_cstring(PG_GETARG_TEXT_PP(0)), false, true, ERROR);
  if (setting == NULL || !(is_compared(setting) || is_name_of_client(setting) || strcmp(setting->name, SERVER_SETTING) == 0))
    refuse("this setting");
  return PG_NARGS() == 1 ? show_config_by_name(fcinfo) : show_config_by_name_missing_ok(fcinfo);
}

void functions_begin_session(void) {
  answer_instead_of(F_CURRENT_SETTING_TEXT, show_if_same);
  answer_instead_of(F_CURRENT_SETTING_TEXT_BOOL, show_if_same);
}
