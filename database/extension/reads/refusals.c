// A refusal raises an error, so that the unit ends soon. But a function may handle that error. So
// the refusal is also noted, and the router believes only the report at the end of the unit.
#include <postgres.h>

#include "libpq/protocol.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "database/extension/common/builtins.h"
#include "database/extension/common/hooks.h"
#include "database/extension/common/patterns.h"
#include "database/extension/reads/functions.h"
#include "database/extension/reads/refusals.h"
#include "database/extension/reads/rules.h"
#include "database/extension/reads/settings_digest.h"

static Scope scope;
static char refusal[200];

void set_scope(Scope next) {
  scope = next;
  refusal[0] = '\0';
}

Scope present_scope(void) {
  return scope;
}

const char* present_refusal(void) {
  return refusal[0] == '\0' ? NULL : refusal;
}

void note_refusal(const char* reason) {
  if (reason != NULL && present_refusal() == NULL)
    strlcpy(refusal, reason, sizeof(refusal));
}

void refuse_for(const char* reason) {
  note_refusal(reason);
  if (reason != NULL)
    ereport(ERROR, errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
            errmsg("only the primary can answer (%s)", reason));
}

static void need_scope(Scope needed) {
  refuse_for(present_refusal());
  if (scope < needed)
    refuse_for(scope == SCOPE_SETTINGS ? REASON_LACKS_ENTRIES : REASON_OTHER_DEFAULTS);
}

// ---- Settings ----

// `setting` is NULL for a name that nobody has set.
static bool is_same_on_primary(const Setting* setting) {
  static const char* const of_transaction[] = {"transaction_*", NULL};
  if (setting == NULL)
    return scope > SCOPE_QUERIES;
  if (is_compared(setting) || is_name_of_client(setting))
    return true;
  if (strcmp(setting->name, SERVER_SETTING) == 0)
    return true;
  // Those of TCP show what the session's socket has.
  if (is_of_client(setting->source) && can_move(setting))
    return setting->group != CONN_AUTH_TCP;
  return scope > SCOPE_QUERIES &&
         (is_default_compared(setting) || matches_any(setting->name, of_transaction));
}

static void check_shown(const char* name) {
  const Setting* setting = find_option(name, false, true, ERROR);
  if (!is_same_on_primary(setting))
    refuse_for(setting == NULL ? REASON_OTHER_DEFAULTS
                               : psprintf("setting: it reads the setting %s", setting->name));
}

// Whether that one may change depends on the temporary tables that the primary's session has had.
static void check_changed(const char* name) {
  if (pg_strcasecmp(name, "temp_buffers") == 0)
    refuse_for("setting: it changes the setting temp_buffers");
}

// Instead of current_setting() and set_config(). No hook sees a function's arguments.
static Datum show_if_same(PG_FUNCTION_ARGS) {
  check_shown(text_to_cstring(PG_GETARG_TEXT_PP(0)));
  return PG_NARGS() == 1 ? show_config_by_name(fcinfo) : show_config_by_name_missing_ok(fcinfo);
}

static Datum set_if_same(PG_FUNCTION_ARGS) {
  need_scope(SCOPE_SETTINGS);
  const Datum result = set_config_by_name(fcinfo);
  Assert(!PG_ARGISNULL(0));
  const char* name = text_to_cstring(PG_GETARG_TEXT_PP(0));
  check_changed(name);
  check_shown(name);
  return result;
}

// ---- Statements ----

// True while savepoints may be rolled back for a reason that the router knows: by the client's own
// statement, after an error, or at the end of the unit.
static bool rolls_back;

static void before_query(const PlannedStmt* plan) {
  need_scope(SCOPE_QUERIES);
  refuse_for(why_not_plan(plan));
}

static void before_function(Oid function) {
  need_scope(function == F_VERSION ? SCOPE_SETTINGS : SCOPE_QUERIES);
  if (!may_run_on_standby(function))
    refuse_for(psprintf("function: it calls %s()", get_func_name(function)));
}

static void check_set(const VariableSetStmt* set) {
  if (set->name != NULL)
    check_changed(set->name);
  if (set->kind == VAR_SET_CURRENT)
    check_shown(set->name);
}

static void check_show(const VariableShowStmt* show) {
  if (pg_strcasecmp(show->name, "all") == 0)
    refuse_for("setting: it reads all settings");
  check_shown(show->name);
}

static void around_utility(Utility* utility) {
  const Node* statement = utility->statement;
  need_scope(SCOPE_SETTINGS);
  refuse_for(why_not_utility(statement));
  if (IsA(statement, VariableSetStmt))
    check_set((const VariableSetStmt*)statement);
  if (IsA(statement, VariableShowStmt))
    check_show((const VariableShowStmt*)statement);
  const bool drops_entries = IsA(statement, DeallocateStmt) || IsA(statement, DiscardStmt);
  if (drops_entries)
    need_scope(SCOPE_ALL);
  rolls_back = IsA(statement, TransactionStmt);
  run_utility(utility);
}

void refusals_follow_message(char type, bool is_muted) {
  if (type == PqMsg_CommandComplete || type == PqMsg_EmptyQueryResponse)
    rolls_back = false;
  if (type == PqMsg_ErrorResponse || (type == PqMsg_ReadyForQuery && !is_muted))
    rolls_back = true;
}

// A function may handle an error that the primary would not have raised.
static void follow_subtransaction(SubXactEvent event, SubTransactionId id, SubTransactionId parent,
                                  void* unused) {
  if (event == SUBXACT_EVENT_ABORT_SUB && !rolls_back)
    note_refusal("handled-error: a function handles an error");
}

// ---- The log ----

static emit_log_hook_type next_log_hook;

// PostgreSQL raises these by itself. Their code alone would tell an operator little.
static void name_reason(const ErrorData* error) {
  if (error->sqlerrcode == ERRCODE_QUERY_CANCELED)
    note_refusal("slow: it takes longer than a tenth of its statement_timeout");
  if (error->sqlerrcode != ERRCODE_FEATURE_NOT_SUPPORTED || error->message_id == NULL)
    return;
  if (strstr(error->message_id, "unlogged") != NULL)
    note_refusal(REASON_UNLOGGED);
  if (strstr(error->message_id, "serializable") != NULL)
    note_refusal(REASON_ISOLATION);
}

// The primary runs the statement again, and logs what is really wrong with it. Only damage is this
// server's own matter.
static void keep_quiet(ErrorData* error) {
  name_reason(error);
  const int category = ERRCODE_TO_CATEGORY(error->sqlerrcode);
  const bool is_damage = category == ERRCODE_INTERNAL_ERROR || category == ERRCODE_SYSTEM_ERROR;
  const bool is_of_statement = error->elevel == ERROR && !is_damage;
  if (is_of_statement || category == ERRCODE_CONNECTION_EXCEPTION)
    error->output_to_server = false;
  if (next_log_hook != NULL && error->output_to_server)
    next_log_hook(error);
}

void refusals_begin_session(void) {
  RegisterSubXactCallback(follow_subtransaction, NULL);
  next_log_hook = emit_log_hook;
  emit_log_hook = keep_quiet;
  replace_builtin(F_CURRENT_SETTING_TEXT, show_if_same);
  replace_builtin(F_CURRENT_SETTING_TEXT_BOOL, show_if_same);
  replace_builtin(F_SET_CONFIG, set_if_same);
  add_hooks((Hooks){
      .before_query = before_query,
      .before_function = before_function,
      .around_utility = around_utility,
  });
}
