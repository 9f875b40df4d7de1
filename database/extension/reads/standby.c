// Runs a local read once the standby is up to date, and refuses what could differ from the primary.
//
// The router sends a handover, and the client's messages right behind it. The session then waits
// for the replay, takes the client's state, and lets the statement run. The router holds the answer
// back until a report gives the verdict. Unless that is READ_ALLOWED, the primary gets the same
// messages, so a refusal costs only time.
#include <postgres.h>

#include "access/xlog.h"
#include "access/xlogrecovery.h"
#include "catalog/pg_class.h"
#include "jit/jit.h"
#include "libpq/pqformat.h"
#include "replication/walreceiver.h"
#include "tcop/tcopprot.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"

#include "database/extension/common/builtins.h"
#include "database/extension/common/hooks.h"
#include "database/extension/pool/handover.h"
#include "database/extension/reads/functions.h"
#include "database/extension/reads/leases.h"
#include "database/extension/reads/primary.h"
#include "database/extension/reads/settings_digest.h"
#include "database/extension/reads/standby.h"
#include "database/guards.h"

#define SERVER_SETTING "fluxpg.server"

#define FIRST_NAP_US 50
#define LONGEST_NAP_US 2000
#define LOOK_FOR_ROUTER_MS 250

// Of the present read. Without a handover, none may run.
static ReadVerdict verdict = READ_LATE;

static const char* show_server(void) {
  return RecoveryInProgress() ? "standby" : "primary";
}

void define_server_setting(void) {
  static char* unused_value;
  DefineCustomStringVariable(SERVER_SETTING,
                             "Whether the primary or a standby answers this statement.", NULL,
                             &unused_value, "", PGC_INTERNAL, GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE,
                             NULL, NULL, show_server);
}

// ---- Before a read ----

// The replay must cover `shown`, and all that the lease's stream has flushed.
static bool await_replay(uint64 receiver, XLogRecPtr shown, int64 deadline) {
  // The position is read first. If the receiver is still the lease's, then so is the position.
  const XLogRecPtr flushed = GetWalRcvFlushRecPtr(NULL, NULL);
  pg_read_barrier();
  const bool has_lease = receiver != 0 && pg_atomic_read_u64(&leases->own_receiver) == receiver;
  if (!has_lease || !RecoveryInProgress())
    return false;

  const XLogRecPtr needed = Max(shown, flushed);
  long nap = FIRST_NAP_US;
  while (GetXLogReplayRecPtr(NULL) < needed && holds("read-awaits-replay")) {
    if (boot_time() >= deadline)
      return false;
    pg_usleep(nap);
    nap = Min(2 * nap, LONGEST_NAP_US);
  }
  return true;
}

void standby_take_read(StringInfo message) {
  const uint64 receiver = pq_getmsgint64(message);
  const XLogRecPtr shown = pq_getmsgint64(message);
  const int64 deadline = boot_time() + pq_getmsgint(message, 4);
  const uint64 digest = pq_getmsgint64(message);

  // The entries may need catalogs that the standby has yet to replay.
  verdict = READ_LATE;
  if (!await_replay(receiver, shown, deadline))
    return;
  take_entries(message);
  const bool has_same_settings = digest == digest_of_settings() || !holds("same-settings");
  verdict = has_same_settings ? READ_ALLOWED : READ_REFUSED;

  // Compiled code would not pass the hooks of this session.
  jit_enabled = false;
  // The router ends a slow read by closing the connection.
  client_connection_check_interval = LOOK_FOR_ROUTER_MS;
}

// ---- During a read ----

static void note_refusal(void) {
  if (verdict == READ_ALLOWED)
    verdict = READ_REFUSED;
}

static void refuse(const char* what) {
  note_refusal();
  ereport(ERROR, errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
          errmsg("only the primary can answer for %s", what));
}

// Parallel workers would not pass the hooks either, and a plan without them could return the rows
// in another order than the primary.
static void before_query(const PlannedStmt* plan) {
  if (verdict != READ_ALLOWED || plan->commandType != CMD_SELECT || plan->parallelModeNeeded)
    refuse("this statement");
  foreach_node (RangeTblEntry, table, plan->rtable) {
    if (table->relkind == RELKIND_FOREIGN_TABLE || table->relkind == RELKIND_SEQUENCE)
      refuse("this relation");
  }
}

static void before_function(Oid function) {
  if (!may_run_on_standby(function) && holds("only-listed-functions"))
    refuse("this function");
}

static void around_utility(Utility* utility) {
  refuse("this statement");
}

static bool is_same_on_primary(const Setting* setting) {
  return is_compared(setting) || is_name_of_client(setting) ||
         strcmp(setting->name, SERVER_SETTING) == 0;
}

// Instead of current_setting(). No hook sees a function's arguments.
static Datum show_if_same(PG_FUNCTION_ARGS) {
  const Setting* setting = find_option(text_to_cstring(PG_GETARG_TEXT_PP(0)), false, true, ERROR);
  if (setting == NULL || !is_same_on_primary(setting))
    refuse("this setting");
  return PG_NARGS() == 1 ? show_config_by_name(fcinfo) : show_config_by_name_missing_ok(fcinfo);
}

// A function may handle an error that the primary would not have raised.
static void follow_subtransaction(SubXactEvent event, SubTransactionId id, SubTransactionId parent,
                                  void* unused) {
  if (event == SUBXACT_EVENT_ABORT_SUB)
    note_refusal();
}

static emit_log_hook_type next_log_hook;

// The primary runs the statement again, and logs what is really wrong with it. Only damage is this
// server's own matter.
static void keep_quiet(ErrorData* error) {
  const int category = ERRCODE_TO_CATEGORY(error->sqlerrcode);
  const bool is_damage = category == ERRCODE_INTERNAL_ERROR || category == ERRCODE_SYSTEM_ERROR;
  const bool is_of_statement = error->elevel == ERROR && !is_damage;
  if (is_of_statement || category == ERRCODE_CONNECTION_EXCEPTION)
    error->output_to_server = false;
  if (next_log_hook != NULL && error->output_to_server)
    next_log_hook(error);
}

// ---- After a read ----

// The commit that is being replayed may be visible already.
void standby_report(void) {
  report_read(verdict, GetCurrentReplayRecPtr(NULL), 0);
  verdict = READ_LATE;
}

void standby_begin_session(void) {
  RegisterSubXactCallback(follow_subtransaction, NULL);
  next_log_hook = emit_log_hook;
  emit_log_hook = keep_quiet;
  replace_builtin(F_CURRENT_SETTING_TEXT, show_if_same);
  replace_builtin(F_CURRENT_SETTING_TEXT_BOOL, show_if_same);
  add_hooks((Hooks){
      .before_query = before_query,
      .before_function = before_function,
      .around_utility = around_utility,
  });
}
