// Writes the record of an open transaction, and begins that transaction again from it.
//
// With READ COMMITTED, each statement has a snapshot of its own. So until such a transaction
// writes, a short record says all about it. The standby rolls it back after each unit, and the
// server that gets the next unit resumes it. An idle transaction so holds no lock that the replay
// could wait for, and its move to the primary is no other step than each of its statements takes.
//
// The record has:
//
// - when it began (8), when its last statement ended (8), and when it times out (8)
// - whether it is READ UNCOMMITTED (1), READ ONLY (1), DEFERRABLE (1), and has had a snapshot (1)
// - the standby's position: see read_tables.c
// - the number of its savepoints (4), and for each the level before it and its name
// - the innermost level: see levels.c
// - the unnamed portal: see portals.c
// - a seal
#include <postgres.h>

#include "access/parallel.h"
#include "libpq/pqformat.h"
#include "storage/proc.h"
#include "utils/backend_status.h"
#include "utils/guc_tables.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timeout.h"
#include "utils/timestamp.h"

#include "database/extension/common/connection.h"
#include "database/extension/common/hooks.h"
#include "database/extension/pool/formats/seal.h"
#include "database/extension/pool/logins.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/settings.h"
#include "database/extension/reads/levels.h"
#include "database/extension/reads/overrides.h"
#include "database/extension/reads/portals.h"
#include "database/extension/reads/read_tables.h"
#include "database/extension/reads/refusals.h"
#include "database/extension/reads/rules.h"
#include "database/extension/reads/transaction.h"

// Each statement pays for the whole record.
#define MOST_SAVEPOINTS 64
#define LARGEST_RECORD (64 * 1024)
#define TOO_LARGE "large-transaction: its transaction has too many savepoints or settings"

// Their parts of the record, in the transaction's memory. A level cannot change while a later
// savepoint exists, so each part is written when its savepoint is made.
static StringInfoData savepoints[MOST_SAVEPOINTS];

// settings_version() before the present unit, and before its transaction was resumed.
static uint64 version_before;

static int count_savepoints(void) {
  return GetCurrentTransactionNestLevel() - 1;
}

static StringInfo begin_next_savepoint(void) {
  if (count_savepoints() >= MOST_SAVEPOINTS)
    refuse_for(TOO_LARGE);
  StringInfo part = &savepoints[count_savepoints()];
  const MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
  initStringInfo(part);
  MemoryContextSwitchTo(before);
  return part;
}

// ---- Reporting ----

static void note_savepoint(Utility* utility) {
  const TransactionStmt* step = (const TransactionStmt*)utility->statement;
  if (IsA(step, TransactionStmt) && step->kind == TRANS_STMT_SAVEPOINT) {
    StringInfo part = begin_next_savepoint();
    put_level(part, version_before != settings_version());
    put_text(part, step->savepoint_name);
  }
  run_utility(utility);
}

void transaction_begin_session(void) {
  add_hooks((Hooks){.around_utility = note_savepoint});
}

static const char* why_not_transaction(void) {
  if (IsolationUsesXactSnapshot())
    return REASON_ISOLATION;
  if (has_open_portal())
    return REASON_CURSOR;
  // The primary counts each running transaction for it.
  if (has_connection_limit())
    return REASON_LIMIT;
  // The record has no order of its changes. But the first of these also changes the role, and
  // whether the others are allowed depends on it.
  static const char* const ordered[] = {"session_authorization", "default_text_search_config",
                                        "temp_tablespaces"};
  for (size_t i = 0; i < lengthof(ordered); i++) {
    if (find_option(ordered[i], false, false, ERROR)->stack != NULL)
      return psprintf("setting: it changes the setting %s", ordered[i]);
  }
  return NULL;
}

// Returns true if the transaction has locked a table.
static bool put_record(StringInfo record, TimestampTz now) {
  pq_sendint64(record, GetCurrentTransactionStartTimestamp());
  pq_sendint64(record, now);
  pq_sendint64(record, get_timeout_finish_time(TRANSACTION_TIMEOUT));
  pq_sendbyte(record, XactIsoLevel == XACT_READ_UNCOMMITTED);
  pq_sendbyte(record, would_be_read_only());
  pq_sendbyte(record, XactDeferrable);
  pq_sendbyte(record, FirstSnapshotSet);
  put_read_position(record);
  pq_sendint32(record, count_savepoints());
  for (int i = 0; i < count_savepoints(); i++)
    appendBinaryStringInfo(record, savepoints[i].data, savepoints[i].len);
  const bool has_locks = put_level(record, version_before != settings_version());
  put_finished_portal(record);
  append_seal(SEAL_OF_TRANSACTION, record);
  return has_locks;
}

// 0: it has no timeout.
static long milliseconds_left(TimestampTz now) {
  const long of_idle = IdleInTransactionSessionTimeout;
  if (TransactionTimeout == 0)
    return of_idle;
  const TimestampTz end = get_timeout_finish_time(TRANSACTION_TIMEOUT);
  const long of_all = TimestampDifferenceMilliseconds(now, end) + 1;
  return of_idle == 0 ? of_all : Min(of_idle, of_all);
}

void report_transaction(void) {
  Assert(IsTransactionBlock() && IsTransactionState());
  note_refusal(why_not_transaction());
  if (present_refusal() != NULL)
    return;
  const TimestampTz now = GetCurrentTimestamp();
  StringInfo record = makeStringInfo();
  const bool has_locks = put_record(record, now);
  if (record->len > LARGEST_RECORD) {
    note_refusal(TOO_LARGE);
    return;
  }
  StringInfo value = makeStringInfo();
  pq_sendint32(value, milliseconds_left(now));
  pq_sendbyte(value, has_locks);
  appendBinaryStringInfo(value, record->data, record->len);
  report(REPORT_TRANSACTION, "", value);
}

// ---- Resuming ----

// Only a parallel worker is meant to take its time from another session, and PostgreSQL asserts
// that.
static void set_start(TimestampTz start) {
  Assert(!IsParallelWorker());
  ParallelWorkerNumber = 0;
  SetParallelStartTimestamps(start, GetCurrentStatementStartTimestamp());
  ParallelWorkerNumber = -1;
  pgstat_report_xact_timestamp(start);
}

static void take_characteristic(StringInfo record, const char* name, const char* yes,
                                const char* no) {
  const char* value = pq_getmsgbyte(record) ? yes : no;
  if (strcmp(GetConfigOptionByName(name, NULL, false), value) != 0)
    SetConfigOption(name, value, PGC_USERSET, PGC_S_SESSION);
}

static void take_characteristics(StringInfo record) {
  take_characteristic(record, "transaction_isolation", "read uncommitted", "read committed");
  take_characteristic(record, "transaction_read_only", "on", "off");
  take_characteristic(record, "transaction_deferrable", "on", "off");
  // After a snapshot, PostgreSQL refuses to change them.
  const bool had_snapshot = pq_getmsgbyte(record);
  if (had_snapshot) {
    PushActiveSnapshot(GetTransactionSnapshot());
    PopActiveSnapshot();
  }
}

static void take_savepoint(StringInfo record) {
  const int begin = record->cursor;
  take_level(record);
  const char* name = pq_getmsgrawstring(record);
  appendBinaryStringInfo(begin_next_savepoint(), record->data + begin, record->cursor - begin);
  DefineSavepoint(name);
  CommitTransactionCommand();
}

static void name_resume(void* unused) {
  errcontext("while this client's transaction moved to the primary");
}

TimestampTz resume_transaction(StringInfo record) {
  Assert(!IsTransactionOrTransactionBlock());
  version_before = settings_version();
  if (record->len == 0)
    return 0;
  ErrorContextCallback context = {.previous = error_context_stack, .callback = name_resume};
  error_context_stack = &context;
  remove_seal(SEAL_OF_TRANSACTION, record);
  const TimestampTz start = pq_getmsgint64(record);
  const TimestampTz idle_since = pq_getmsgint64(record);
  const TimestampTz deadline = pq_getmsgint64(record);

  // Since PostgreSQL 18, a transaction ends in the memory context in which it began. That must not
  // be the one of own_work.c, which is emptied while the client's statement may still run.
  MemoryContextSwitchTo(MessageContext);
  // Within a block, CommitTransactionCommand() only ends a statement.
  StartTransactionCommand();
  BeginTransactionBlock();
  CommitTransactionCommand();
  set_start(start);
  take_characteristics(record);
  take_read_position(record);
  for (uint32 left = pq_getmsgint(record, 4); left > 0; left--)
    take_savepoint(record);
  take_level(record);
  take_finished_portal(record);
  if (TransactionTimeout > 0 && deadline > start)
    enable_timeout_at(TRANSACTION_TIMEOUT, deadline);
  error_context_stack = context.previous;
  return idle_since;
}
