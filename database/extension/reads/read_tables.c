// On one PostgreSQL, a migration waits for each transaction that has read its table. A local
// transaction has no lock between two statements, so a migration can "overtake" it. It would then
// mix values from before and after that migration.
//
// So its record has the standby's position from a moment at which it had all its locks. The server
// that resumes it takes them again, and then asks whether a table was altered after that position.
// If so, a standby refuses the unit. The primary fails each further statement with 40001. It still
// allows COMMIT, because all that the transaction has done lies before the migration.
#include <postgres.h>

#include "access/transam.h"
#include "access/xlog.h"
#include "access/xlogrecovery.h"
#include "catalog/pg_class.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/lsyscache.h"
#include "utils/resowner.h"

#include "database/extension/common/hooks.h"
#include "database/extension/pool/locks.h"
#include "database/extension/reads/alterations.h"
#include "database/extension/reads/read_tables.h"
#include "database/extension/reads/refusals.h"
#include "database/messages.h"

#define OVERTAKEN \
  "could not serialize access, because a table that this transaction has read was altered"
#define HINT "The transaction might succeed if retried."
#define LONGEST_WAIT_MS 500

// Of the record that is being resumed.
static XLogRecPtr read_position;
static uint64 run_of_standby;

// The outermost level of the transaction that has read an altered table; 0: none.
static int overtaken_level;

// ---- The record ----

void put_read_position(StringInfo record) {
  pq_sendint64(record, GetXLogReplayRecPtr(NULL));
  pq_sendint64(record, alterations_run());
}

void take_read_position(StringInfo record) {
  read_position = pq_getmsgint64(record);
  run_of_standby = pq_getmsgint64(record);
}

// A change of an index alone, such as REINDEX, changes no answer.
static bool is_index(Oid relation) {
  const char kind = get_rel_relkind(relation);
  return kind == RELKIND_INDEX || kind == RELKIND_PARTITIONED_INDEX;
}

bool put_read_tables(StringInfo record) {
  const int size_before = record->len;
  const List* locked = append_locked_relations(NIL, LOCKBIT_ON(AccessShareLock));
  foreach_oid (relation, locked) {
    if (relation >= FirstNormalObjectId && !is_index(relation))
      pq_sendint32(record, relation);
  }
  const bool has_any = record->len > size_before;
  pq_sendint32(record, InvalidOid);
  return has_any;
}

// VACUUM gives its lock up for a session that waits, and a migration may be rolled back. The wait
// is short, because the migration may need a table that this transaction has locked already.
static bool await_lock(Oid table) {
  const MemoryContext memory = CurrentMemoryContext;
  const ResourceOwner owner = CurrentResourceOwner;
  const uint32 held_cancels = QueryCancelHoldoffCount;
  const int timeout_of_client = LockTimeout;
  volatile bool has_lock = false;
  BeginInternalSubTransaction(NULL);
  PG_TRY();
  {
    LockTimeout = Min(LONGEST_WAIT_MS, DeadlockTimeout / 2 + 1);
    QueryCancelHoldoffCount = 0;
    LockRelationOid(table, AccessShareLock);
    ReleaseCurrentSubTransaction();
    has_lock = true;
  }
  PG_CATCH();
  {
    MemoryContextSwitchTo(memory);
    FlushErrorState();
    RollbackAndReleaseCurrentSubTransaction();
  }
  PG_END_TRY();
  LockTimeout = timeout_of_client;
  QueryCancelHoldoffCount = held_cancels;
  CurrentResourceOwner = owner;
  MemoryContextSwitchTo(memory);
  return has_lock;
}

static bool lock_again(Oid table) {
  if (ConditionalLockRelationOid(table, AccessShareLock))
    return true;
  return !RecoveryInProgress() && await_lock(table);
}

static bool is_as_it_was_read(Oid table) {
  if (RecoveryInProgress() && run_of_standby != alterations_run())
    return false;
  return lock_again(table) && !is_altered_after(table, read_position);
}

void take_read_tables(StringInfo record) {
  Oid table;
  while ((table = pq_getmsgint(record, 4)) != InvalidOid) {
    if (overtaken_level != 0 || is_as_it_was_read(table))
      continue;
    if (RecoveryInProgress())
      note_refusal(REASON_ALTERED);
    else
      overtaken_level = GetCurrentTransactionNestLevel();
  }
}

// ---- An overtaken transaction ----

static void fail_if_overtaken(void) {
  if (overtaken_level != 0)
    ereport(ERROR, errcode(ERRCODE_T_R_SERIALIZATION_FAILURE), errmsg(OVERTAKEN), errhint(HINT));
}

static void before_query(const PlannedStmt* plan) {
  fail_if_overtaken();
}

static void before_function(Oid function) {
  fail_if_overtaken();
}

static void around_utility(Utility* utility) {
  if (!IsA(utility->statement, TransactionStmt))
    fail_if_overtaken();
  run_utility(utility);
}

// PostgreSQL misses a dropped table or column before any hook runs.
void explain_overtaking(const char** error, size_t* size) {
  static const char overtaken[] = "SERROR\0VERROR\0C40001\0M" OVERTAKEN "\0H" HINT "\0";
  if (overtaken_level == 0 || IsAbortedTransactionBlockState())
    return;
  *error = overtaken;
  *size = sizeof(overtaken);
}

// As a lock does, the mark ends with its savepoint or passes to the level around it.
static void follow_savepoint(SubXactEvent event, SubTransactionId id, SubTransactionId parent,
                             void* unused) {
  if (overtaken_level != GetCurrentTransactionNestLevel())
    return;
  if (event == SUBXACT_EVENT_COMMIT_SUB)
    overtaken_level--;
  if (event == SUBXACT_EVENT_ABORT_SUB)
    overtaken_level = 0;
}

static void follow_transaction(XactEvent event, void* unused) {
  overtaken_level = 0;
}

void read_tables_begin_session(void) {
  RegisterSubXactCallback(follow_savepoint, NULL);
  RegisterXactCallback(follow_transaction, NULL);
  add_hooks((Hooks){
      .before_query = before_query,
      .before_function = before_function,
      .around_utility = around_utility,
  });
}
