// A catch-up goes right ahead of the client's message, so it costs no round trip. If any part of it
// fails, the session ends: see own_work.c. So a write never runs outside its transaction.
//
// Two kinds come without a message. A login is told at once, so that the primary logs it and no
// longer takes the session for free. An idle transaction moves when it is due to time out, or when
// another client must wait for its locks.
#include <postgres.h>

#include <signal.h>

#include "miscadmin.h"
#include "storage/proc.h"
#include "utils/plancache.h"
#include "utils/timeout.h"
#include "utils/timestamp.h"

#include "database/extension/pool/entries.h"
#include "database/extension/pool/handover.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/settings.h"
#include "database/extension/reads/catch_up.h"
#include "database/extension/reads/primary.h"
#include "database/extension/reads/transaction.h"
#include "database/extension/reads/waits.h"

// Enough for the quick statements that the standby had behind it, such as BEGIN or SAVEPOINT.
#define CANCEL_EVERY_MS 100

#define NO_CAUSE 0

static CatchUpCause cause = NO_CAUSE;  // until the handover's ReadyForQuery
static TimestampTz idle_since;
static bool node_has_read;  // since this session's last transaction

// ---- A unit that was cancelled ----
//
// Only the primary can have a failed transaction. So the unit runs here again, and is cancelled
// again. PostgreSQL ignores a cancel between two messages, so it is repeated until the unit ends.

static TimeoutId cancel_timer;
static bool is_cancelling;

static void cancel_self(void) {
  kill(MyProcPid, SIGINT);
}

static void begin_cancelling(void) {
  if (cancel_timer < USER_TIMEOUT)
    cancel_timer = RegisterTimeout(USER_TIMEOUT, cancel_self);
  const TimestampTz first = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), CANCEL_EVERY_MS);
  enable_timeout_every(cancel_timer, first, CANCEL_EVERY_MS);
  is_cancelling = true;
}

static void end_cancelling(void) {
  if (is_cancelling)
    disable_timeout(cancel_timer, false);
  is_cancelling = false;
}

// ---- The handover ----

void take_catch_up(HandoverKind kind, StringInfo message) {
  node_has_read = true;
  // The entries may name a role that only the standby has shown so far.
  await_visible(pq_getmsgint64(message));
  if (kind == HANDOVER_AWAIT)
    return;

  cause = pq_getmsgbyte(message);
  StringInfo transaction = read_part(message, pq_getmsgint(message, 4));
  if (cause == CATCH_UP_FOR_LOGIN) {
    take_finished_login(message);
    return;
  }
  if (cause == CATCH_UP_FOR_DISCARD) {
    ResetPlanCache();
    return;
  }
  take_newer_entries(message);
  idle_since = resume_transaction(transaction);
  if (transaction->len > 0)
    report(REPORT_MOVED, "", NULL);
  settings_tell_client();
}

bool is_silent(void) {
  return cause == CATCH_UP_FOR_LOGIN || cause == CATCH_UP_FOR_DISCARD;
}

// PostgreSQL has just started that timeout anew.
static void go_on_idling(void) {
  const TimestampTz end = TimestampTzPlusMilliseconds(idle_since, IdleInTransactionSessionTimeout);
  if (get_timeout_active(IDLE_IN_TRANSACTION_SESSION_TIMEOUT))
    enable_timeout_at(IDLE_IN_TRANSACTION_SESSION_TIMEOUT, end);
}

void catch_up_after_ready(bool ends_transaction) {
  end_cancelling();
  if (cause == CATCH_UP_FOR_CANCEL)
    begin_cancelling();
  if (cause == CATCH_UP_FOR_IDLE)
    go_on_idling();
  cause = NO_CAUSE;

  if (ends_transaction && node_has_read) {
    node_has_read = false;
    primary_flush_reported();
  }
}
