// Runs a local read once the standby is up to date, and refuses whatever could differ from the primary's answer.
#include "reads.h"

#include "access/xlog.h"
#include "access/xlogrecovery.h"
#include "catalog/pg_class.h"
#include "jit/jit.h"
#include "libpq/pqformat.h"
#include "replication/walreceiver.h"
#include "tcop/tcopprot.h"

#define LONGEST_NAP (2 * MILLISECOND)
#define LOOKS_FOR_ROUTER_MS 250

// The router remembers only a refusal.
typedef enum { ANSWERED = 'y', NOT_NOW = 'l', REFUSED = 'n' } Verdict;

bool is_local;
static Verdict verdict = NOT_NOW;
static emit_log_hook_type next_hook;

static void note_refusal(void) {
  if (verdict == ANSWERED) verdict = REFUSED;
}

void refuse(const char* what) {
  note_refusal();
  ereport(ERROR, errcode(ERRCODE_FEATURE_NOT_SUPPORTED), errmsg("only the primary can answer for %s", what));
}

// A function may handle an error that the primary would not have raised.
static void follow_subtransaction(SubXactEvent event, SubTransactionId id, SubTransactionId parent, void* unused) {
  if (event == SUBXACT_EVENT_ABORT_SUB) note_refusal();
}

// The primary runs the statement again, and logs what is really wrong with it. Only damage is this server's own matter.
static void keep_quiet(ErrorData* error) {
  const int kind = ERRCODE_TO_CATEGORY(error->sqlerrcode);
  const bool is_own = kind == ERRCODE_INTERNAL_ERROR || kind == ERRCODE_SYSTEM_ERROR;
  if ((error->elevel == ERROR && !is_own) || kind == ERRCODE_CONNECTION_EXCEPTION) error->output_to_server = false;
  if (next_hook != NULL && error->output_to_server) next_hook(error);
}

void standby_begin_session(void) {
  is_local = true;
  RegisterSubXactCallback(follow_subtransaction, NULL);
  next_hook = emit_log_hook;
  emit_log_hook = keep_quiet;
  functions_begin_session();
}

bool standby_await_replay(StringInfo request) {
  const uint64 receiver = pq_getmsgint64(request);
  const XLogRecPtr shown = pq_getmsgint64(request), flushed = GetWalRcvFlushRecPtr(NULL, NULL);
  const int64 deadline = boot_time() + pq_getmsgint(request, 4);
  verdict = NOT_NOW;
  pg_read_barrier();
  if (receiver == 0 || pg_atomic_read_u64(&leases->own_receiver) != receiver || !RecoveryInProgress()) return false;
  for (int64 nap = 50; GetXLogReplayRecPtr(NULL) < Max(shown, flushed); nap = Min(2 * nap, LONGEST_NAP)) {
    if (boot_time() >= deadline) return false;
    pg_usleep(nap);
  }
  return true;
}

// Compiled code would not pass the hooks of this session. The router ends a slow read by closing the connection.
void standby_begin_read(uint64 digest) {
  verdict = digest == digest_of_settings(settings_may_differ) ? ANSWERED : REFUSED;
  settings_may_differ = false;
  jit_enabled = false;
  client_connection_check_interval = LOOKS_FOR_ROUTER_MS;
}

// The commit that is being replayed may be visible already.
void standby_report(void) {
  report_read(verdict, GetCurrentReplayRecPtr(NULL), 0);
  verdict = NOT_NOW;
}

// Parallel workers would not pass those hooks either, and a plan without them could return the rows in another order than the primary.
void reads_before_query(const PlannedStmt* plan) {
  if (!is_local) return;
  if (verdict != ANSWERED || plan->commandType != CMD_SELECT || plan->parallelModeNeeded) refuse("this statement");
  ListCell* each;
  foreach (each, plan->rtable) {
    const char kind = lfirst_node(RangeTblEntry, each)->relkind;
    if (kind == RELKIND_FOREIGN_TABLE || kind == RELKIND_SEQUENCE) refuse("this relation");
  }
}

void reads_before_function(Oid function) {
  if (is_local && !may_run_here(function)) refuse("this function");
}
