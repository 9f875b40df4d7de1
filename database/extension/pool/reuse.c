// Decides whether a session may serve another client.
//
// Code can keep state that no handover knows of: a global variable of PL/Python, the weak mode of
// the extension isn, a connection to another server. Nothing can list all such state. So this file
// lists the code that is known to keep none, or only state that moves or pins. A session that has
// run anything else is "spent": the pool closes it instead of giving it to the next client.
//
// That costs the next client a new session, and never an error. So when in doubt, leave it out.
//
// A session is "aged" if it differs from a new one only as any old connection may. It can still
// take a client that moves, but no new one.
#include <postgres.h>

#include "access/htup_details.h"
#include "access/transam.h"
#include "catalog/namespace.h"
#include "catalog/pg_language.h"
#include "catalog/pg_proc.h"
#include "commands/proclang.h"
#include "fmgr.h"
#include "parser/parser.h"
#include "tcop/pquery.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/syscache.h"

#include "database/extension/common/hooks.h"
#include "database/extension/common/majors.h"
#include "database/extension/common/patterns.h"
#include "database/extension/pool/caches.h"
#include "database/extension/pool/libraries.h"
#include "database/extension/pool/reuse.h"

// clang-format off

// By the name of the file, without its ending. Some have settings, which move.
static const char* const harmless_libraries[] = {
    "plpgsql", "vector", "pg_trgm", "pgcrypto", "postgis-3", "postgis_raster-3", "postgis_sfcgal-3",
    "postgis_topology-3", "uuid-ossp", "citext", "hstore", "ltree", "unaccent", "fuzzystrmatch",
    "btree_gin", "btree_gist", "bloom", "_int", "cube", "earthdistance", "seg", "tablefunc", "lo",
    "tcn", "autoinc", "insert_username", "moddatetime", "tsm_system_*", "dict_int", "dict_xsyn",
    // Beside its settings, the Apache edition keeps only caches of the catalogs.
    "timescaledb-2",
    // For operators
    "pg_stat_statements", "auto_explain", "pgstattuple", "pg_buffercache", "pg_prewarm",
    // Parts of PostgreSQL itself: text search, the JIT compiler, and conversions of encodings
    "dict_snowball", "llvmjit", "utf8_and_*", "*_and_mic", "euc_*_and_*", "euc2004_sjis2004",
    "latin2_and_win1250",
    NULL};

// Those that are volatile and cannot run in a parallel worker. By that the catalog says that they
// use the session's state. Each other built-in function is harmless.
static const char* const harmless_builtins[] = {
    // Their state moves or pins.
    "nextval", "currval", "lastval", "setval", "set_config", "pg_advisory_*", "pg_try_advisory_*",
    // Their state ends with the transaction.
    "lo_*", "loread", "lowrite", "pg_notify", "pg_export_snapshot", "pg_stat_*",
    // They run queries, which pass the hooks themselves.
    "query_to_xml*", "cursor_to_xml*", "ts_rewrite", "ts_stat",
    // They leave nothing in the session.
    "random", "random_normal", "current_query", "currtid2", "pg_sequence_last_value",
    "pg_notification_queue_usage", "pg_logical_emit_message", "brin_*", "gin_*",
    "pg_get_sequence_data", "pg_restore_*_stats", "pg_clear_*_stats",
    NULL};

// clang-format on

static bool has_run_unknown_code;
static bool has_aged;

// ---- Libraries ----

static bool is_harmless_library(const char* path) {
  const char* slash = strrchr(path, '/');
  char name[NAMEDATALEN];
  strlcpy(name, slash == NULL ? path : slash + 1, sizeof(name));
  name[strcspn(name, ".")] = '\0';
  return matches_any(name, harmless_libraries);
}

// This finds the code that no function call shows, such as a preloaded library of the role.
static void check_libraries(void) {
  static size_t checked_version;
  if (checked_version == libraries_version())
    return;
  checked_version = libraries_version();
  const List* libraries = own_libraries();
  foreach_ptr (char, path, libraries) {
    if (!is_harmless_library(path))
      has_run_unknown_code = true;
  }
}

// ---- Functions ----

static bool is_harmless_builtin(Oid function) {
  HeapTuple row = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
  if (!HeapTupleIsValid(row))
    return false;
  const FormData_pg_proc* found = (Form_pg_proc)GETSTRUCT(row);
  const bool uses_session =
      found->provolatile == PROVOLATILE_VOLATILE && found->proparallel != PROPARALLEL_SAFE;
  const bool is_harmless = !uses_session || matches_any(NameStr(found->proname), harmless_builtins);
  ReleaseSysCache(row);
  return is_harmless;
}

static void check_builtin(Oid function) {
  // Each statement calls some, so each one is looked up only once.
  static bool is_checked[FirstGenbkiObjectId];
  if (function >= lengthof(is_checked) || is_checked[function])
    return;
  if (!is_harmless_builtin(function))
    has_run_unknown_code = true;
  is_checked[function] = true;
}

static char* text_in(HeapTuple row, AttrNumber column) {
  return TextDatumGetCString(SysCacheGetAttrNotNull(PROCOID, row, column));
}

// What the function itself declares counts for nothing, because its author may be wrong.
static bool is_harmless_function(HeapTuple row) {
  const FormData_pg_proc* function = (Form_pg_proc)GETSTRUCT(row);
  switch (function->prolang) {
    case SQLlanguageId:
      return true;
    case ClanguageId:
      return is_harmless_library(text_in(row, Anum_pg_proc_probin));
    case INTERNALlanguageId:
      // Another name for a built-in function. An aggregate has no code of its own.
      return function->prokind == PROKIND_AGGREGATE ||
             is_harmless_builtin(fmgr_internal_function(text_in(row, Anum_pg_proc_prosrc)));
    default:
      return function->prolang == get_language_oid("plpgsql", true);
  }
}

// What a backslash means depends on standard_conforming_strings.
static bool keeps_meaning_of_backslash(HeapTuple row) {
  const bool is_sql = ((Form_pg_proc)GETSTRUCT(row))->prolang == SQLlanguageId;
  return is_sql && sql_functions_stay_parsed() &&
         strchr(text_in(row, Anum_pg_proc_prosrc), '\\') != NULL;
}

static void check_added_function(Oid function) {
  if (function < FirstNormalObjectId)
    return;
  HeapTuple row = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
  if (!HeapTupleIsValid(row))
    return;
  caches_note_function((Form_pg_proc)GETSTRUCT(row));
  if (!has_run_unknown_code && !is_harmless_function(row))
    has_run_unknown_code = true;
  if (keeps_meaning_of_backslash(row)) {
    has_aged = true;
    has_run_unknown_code |= !standard_conforming_strings;
  }
  ReleaseSysCache(row);
}

static needs_fmgr_hook_type next_hook;

// PostgreSQL asks this whenever it prepares to call a function that is not built in. Unlike the
// hook for calls, it also sees those of types, indexes and triggers.
static bool see_function(Oid function) {
  check_added_function(function);
  return next_hook != NULL && next_hook(function);
}

static fmgr_hook_type next_call_hook;

// It does not ask for a function with SECURITY DEFINER or SET, but calls this around each call.
static void see_call(FmgrHookEventType event, FmgrInfo* function, Datum* own_data) {
  if (event == FHET_START)
    check_added_function(function->fn_oid);
  if (next_call_hook != NULL)
    next_call_hook(event, function, own_data);
}

// ---- Statements ----

// The statements within these pass the hooks themselves.
static bool is_harmless_statement(const Node* statement) {
  switch (nodeTag(statement)) {
    case T_CallStmt:
    case T_CheckPointStmt:
    case T_ClosePortalStmt:
    case T_ConstraintsSetStmt:
    case T_CopyStmt:
    case T_DeallocateStmt:
    case T_DeclareCursorStmt:
    case T_DiscardStmt:
    case T_DoStmt:
    case T_ExecuteStmt:
    case T_ExplainStmt:
    case T_FetchStmt:
    case T_ListenStmt:
    case T_LockStmt:
    case T_NotifyStmt:
    case T_PrepareStmt:
    case T_TransactionStmt:
    case T_TruncateStmt:
    case T_UnlistenStmt:
    case T_VacuumStmt:
    case T_VariableSetStmt:
    case T_VariableShowStmt:
      return true;
    default:
      return false;
  }
}

static void around_utility(Utility* utility) {
  if (utility->defines || !is_harmless_statement(utility->statement))
    has_run_unknown_code = true;
  run_utility(utility);
}

// ---- Age ----

// A session numbers the cursors of its functions, and some applications expect the first number.
static void note_numbered_cursor(const PlannedStmt* plan) {
  static const char prefix[] = "<unnamed portal";
  if (ActivePortal != NULL && strncmp(ActivePortal->name, prefix, strlen(prefix)) == 0)
    has_aged = true;
}

// A session never looks again at the functions of an operator class or a foreign key.
static void note_changed_catalog(Datum unused, int cache, uint32 hash) {
  has_aged = true;
}

bool is_aged(void) {
  return has_aged;
}

// ---- The result ----

bool is_spent(void) {
  check_libraries();
  if (!can_forget_caches())
    return true;
  // current_schema() can make one, and the session then keeps it.
  Oid temporary_schema;
  Oid toast_schema;
  GetTempNamespaceState(&temporary_schema, &toast_schema);
  return OidIsValid(temporary_schema) || has_run_unknown_code;
}

void reuse_begin_session(void) {
  next_hook = needs_fmgr_hook;
  needs_fmgr_hook = see_function;
  next_call_hook = fmgr_hook;
  fmgr_hook = see_call;
  CacheRegisterSyscacheCallback(AMPROCNUM, note_changed_catalog, 0);
  CacheRegisterSyscacheCallback(CASTSOURCETARGET, note_changed_catalog, 0);
  add_hooks((Hooks){
      .before_query = note_numbered_cursor,
      .before_function = check_builtin,
      .around_utility = around_utility,
  });
}
