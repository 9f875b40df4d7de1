// Runs a client's unit once the standby is up to date, and reports what it has changed.
//
// The router sends a handover, and the client's messages right behind it. The session then waits
// for the replay, takes the client's state, resumes its transaction, and lets the unit run. The
// router holds the answer back until a report gives the verdict. Unless that is READ_ALLOWED, the
// primary gets the same messages, so a refusal costs only time.
//
// The entries of a refused unit are reported, too. The router's next handover then undoes them.
#include <postgres.h>

#include "access/xact.h"
#include "access/xlog.h"
#include "access/xlogrecovery.h"
#include "miscadmin.h"
#include "replication/walreceiver.h"
#include "utils/backend_status.h"
#include "utils/plancache.h"
#include "utils/ps_status.h"
#include "utils/timeout.h"

#include "database/extension/common/hooks.h"
#include "database/extension/leases/leases.h"
#include "database/extension/pool/caches.h"
#include "database/extension/pool/cursors.h"
#include "database/extension/pool/entries.h"
#include "database/extension/pool/handover.h"
#include "database/extension/pool/logins.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/pins.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/reuse.h"
#include "database/extension/pool/sequences.h"
#include "database/extension/pool/settings.h"
#include "database/extension/pool/statements.h"
#include "database/extension/reads/clock.h"
#include "database/extension/reads/overrides.h"
#include "database/extension/reads/primary.h"
#include "database/extension/reads/refusals.h"
#include "database/extension/reads/rules.h"
#include "database/extension/reads/settings_digest.h"
#include "database/extension/reads/standby.h"
#include "database/extension/reads/transaction.h"

#define FIRST_NAP_US 50
#define LONGEST_NAP_US 2000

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

// ---- Before a unit ----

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
  while (GetXLogReplayRecPtr(NULL) < needed) {
    if (boot_time() >= deadline)
      return false;
    pg_usleep(nap);
    nap = Min(2 * nap, LONGEST_NAP_US);
  }
  return true;
}

// A commit of another node's client may have come faster than the router's news of the time.
static bool await_time_of_last_commit(int64 deadline) {
  const int64 ahead = GetLatestXTime() - GetCurrentTimestamp();
  if (ahead <= 0)
    return true;
  if (boot_time() + ahead > deadline)
    return false;
  pg_usleep(ahead + ahead / (CLOCK_LOSES_ONE_IN - 1) + 1);
  return true;
}

// Returns false if the standby is late.
static bool take_permit(StringInfo message) {
  const uint64 receiver = pq_getmsgint64(message);
  const XLogRecPtr shown = pq_getmsgint64(message);
  const int64 deadline = boot_time() + pq_getmsgint(message, 4);
  const int64 time = pq_getmsgint64(message);
  const int64 heard_at = pq_getmsgint64(message);
  return follow_primary_clock(time, heard_at) && await_replay(receiver, shown, deadline) &&
         await_time_of_last_commit(deadline);
}

void standby_take_lookup(StringInfo message) {
  set_scope(take_permit(message) ? SCOPE_ALL : SCOPE_NOTHING);
}

// The entries have made PostgreSQL's other checks.
static void end_login(void) {
  need_transaction();
  if (has_login_triggers())
    note_refusal("login-trigger: the database has a login trigger");
  if (has_connection_limit())
    note_refusal(REASON_LIMIT);
  end_transaction();
  settings_tell_client();
}

static Scope scope_for(uint64 defaults, int flags) {
  if (defaults != digest_of_defaults())
    return SCOPE_QUERIES;
  return (flags & READ_LACKS_ENTRIES) != 0 ? SCOPE_SETTINGS : SCOPE_ALL;
}

static bool has_same_settings(uint64 digest, bool has_transaction) {
  if (present_scope() == SCOPE_QUERIES && (digest == 0 || has_transaction))
    return false;
  return digest == 0 || digest == digest_of_settings();
}

void standby_take_read(StringInfo message) {
  // After a reload, only a new session knows the defaults.
  if (digest_of_defaults() == 0)
    end_session_quietly();
  // The entries may need catalogs that the standby has yet to replay.
  Assert(present_scope() == SCOPE_NOTHING);
  if (!take_permit(message))
    return;

  const uint64 digest = pq_getmsgint64(message);
  const uint64 defaults = pq_getmsgint64(message);
  const int flags = pq_getmsgbyte(message);
  StringInfo transaction = read_part(message, pq_getmsgint(message, 4));
  set_scope(scope_for(defaults, flags));
  if ((flags & READ_FORGETS_STATE) != 0)
    clear_state();
  if ((flags & READ_FORGETS_CACHES) != 0)
    forget_caches();
  if ((flags & READ_DISCARDS_PLANS) != 0)
    ResetPlanCache();
  take_entries(message);
  if (!has_same_settings(digest, transaction->len > 0))
    note_refusal(REASON_OTHER_DEFAULTS);
  else if ((flags & READ_LOGS_IN) != 0)
    end_login();
  else
    resume_transaction(transaction);
}

// ---- After a unit ----

void standby_leave_transaction(const void* unused) {
  if (!IsAbortedTransactionBlockState())
    report_transaction();
  AbortOutOfAnyTransaction();
  // PostgreSQL has just noted that the session is idle in a transaction.
  disable_timeout(IDLE_IN_TRANSACTION_SESSION_TIMEOUT, false);
  IdleInTransactionSessionTimeoutPending = false;
  pgstat_report_activity(STATE_IDLE, NULL);
  set_ps_display("idle");
}

// Looking for new cursors needs a transaction, so that is only done after a DECLARE.
static bool has_declared;

static void note_declare(Utility* utility) {
  if (IsA(utility->statement, DeclareCursorStmt))
    has_declared = true;
  run_utility(utility);
}

static void report_cursors(void) {
  if (has_declared && !cursors_adopt())
    note_refusal("cursor: its cursor is too large, or cannot move");
  has_declared = false;
  cursors_report();
}

void standby_report_state(void) {
  // Without SET, a query changes no setting.
  const bool has_settings = present_scope() <= SCOPE_QUERIES || settings_report();
  statements_report();
  const bool has_sequences = sequences_report();
  report_cursors();
  note_refusal(why_not_client());
  // A function may have handled the refusal, and a plan may have kept what it then returned.
  if (present_refusal() != NULL)
    forget_caches();
  caches_report();

  // No handover can undo what was not reported.
  if (!has_settings || !has_sequences || has_lasting_pin()) {
    note_refusal("pinned: it leaves state that cannot move");
    report_status(STATUS_WORN);
  } else if (is_spent() || has_hidden_too_many()) {
    report_status(STATUS_SPENT);
  } else if (is_aged()) {
    report_status(STATUS_AGED);
  }
}

void standby_report_verdict(void) {
  ReadVerdict verdict = present_refusal() == NULL ? READ_ALLOWED : READ_REFUSED;
  if (present_scope() == SCOPE_NOTHING)
    verdict = READ_LATE;
  // The commit that is being replayed may be visible already.
  report_read(verdict, present_refusal(), GetCurrentReplayRecPtr(NULL), 0);
  set_scope(SCOPE_NOTHING);
}

// The hooks of a later part run first.
void standby_begin_session(void) {
  add_hooks((Hooks){.around_utility = note_declare});
  transaction_begin_session();
  overrides_begin_session();
  refusals_begin_session();
}
