// Moves what currval() and lastval() answer. PostgreSQL cannot be given these values, so after a move the module answers for it.
#include "pool.h"

#include <sys/mman.h>
#include <unistd.h>

#include "catalog/pg_authid.h"
#include "catalog/pg_class.h"
#include "commands/sequence.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "storage/ipc.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/fmgroids.h"
#include "utils/fmgrprotos.h"
#include "utils/fmgrtab.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#if PG_VERSION_NUM >= 180000
#define FP_LOCK_SLOTS_PER_BACKEND FastPathLockSlotsPerBackend()
#endif

typedef struct {
  Oid sequence;
  int64 value;
} Value;

static List* values;   // as of the end of the last transaction
static Oid last;       // the sequence of lastval()
static List* touched;  // the relations that may be sequences with a new value
static bool is_reported = true;

static Value* value_of(Oid sequence) {
  ListCell* each;
  foreach (each, values) {
    if (((Value*)lfirst(each))->sequence == sequence) return lfirst(each);
  }
  return NULL;
}

// True if the value is new.
static bool note_value(Oid sequence, int64 value) {
  Value* known = value_of(sequence);
  if (known != NULL && known->value == value) return false;
  const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
  if (known == NULL) values = lappend(values, known = palloc(sizeof(Value)));
  MemoryContextSwitchTo(before);
  *known = (Value){sequence, value};
  return true;
}

// False if PostgreSQL says that the value is not yet defined in this session.
static bool ask_postgres(PGFunction function, Oid sequence, int64* value) {
  const MemoryContext memory = CurrentMemoryContext;
  const ResourceOwner owner = CurrentResourceOwner;
  const uint32 cancels_held = QueryCancelHoldoffCount;
  ErrorData* volatile error = NULL;
  BeginInternalSubTransaction(NULL);
  PG_TRY();
  {
    *value = DatumGetInt64(DirectFunctionCall1(function, ObjectIdGetDatum(sequence)));
    ReleaseCurrentSubTransaction();
  }
  PG_CATCH();
  {
    MemoryContextSwitchTo(memory);
    error = CopyErrorData();
    FlushErrorState();
    RollbackAndReleaseCurrentSubTransaction();
  }
  PG_END_TRY();
  MemoryContextSwitchTo(memory);
  CurrentResourceOwner = owner;
  QueryCancelHoldoffCount = cancels_held;
  if (error != NULL && error->sqlerrcode != ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE) ReThrowError(error);
  return error == NULL;
}

// Not even a hook sees the nextval() of an identity column, but each one takes this lock.
static void note_locks(void) {
  const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
  for (int i = 0; i < FP_LOCK_SLOTS_PER_BACKEND; ++i) {
    const Oid relation = MyProc->fpRelId[i];
    if (relation >= FirstNormalObjectId && CheckRelationOidLockedByMe(relation, RowExclusiveLock, false))
      touched = lappend_oid(touched, relation);
  }
  for (int i = 0; i < NUM_LOCK_PARTITIONS; ++i) {
    if (dlist_is_empty(&MyProc->myProcLocks[i])) continue;
    LWLockAcquire(LockHashPartitionLockByIndex(i), LW_SHARED);
    dlist_iter each;
    dlist_foreach(each, &MyProc->myProcLocks[i]) {
      const PROCLOCK* held = dlist_container(PROCLOCK, procLink, each.cur);
      const LOCKTAG* lock = &held->tag.myLock->tag;
      if (lock->locktag_type == LOCKTAG_RELATION && (held->holdMask & LOCKBIT_ON(RowExclusiveLock)) != 0)
        touched = lappend_oid(touched, lock->locktag_field2);
    }
    LWLockRelease(LockHashPartitionLockByIndex(i));
  }
  MemoryContextSwitchTo(before);
  list_sort(touched, list_oid_cmp);
  list_deduplicate_oid(touched);
}

static bool is_sequence(Oid relation) { return get_rel_relkind(relation) == RELKIND_SEQUENCE; }

static void take_values(void) {
  int64 of_last, value;
  const bool has_last = ask_postgres(lastval, InvalidOid, &of_last);
  ListCell* each;
  foreach (each, touched) {
    const Oid sequence = lfirst_oid(each);
    if (!is_sequence(sequence) || !ask_postgres(currval_oid, sequence, &value)) continue;
    const bool is_new = note_value(sequence, value);
    is_reported = is_reported && !is_new;
    if (has_last && value == of_last && (is_new || value_of(last) == NULL || value_of(last)->value != of_last))
      last = sequence, is_reported = false;
  }
}

// Never waits for a lock, but tries again after the next transaction. A client may draw from a sequence that it may not read.
static void read_touched(void) {
  ListCell* each;
  foreach (each, touched) {
    if (!is_sequence(lfirst_oid(each))) {
      touched = foreach_delete_current(touched, each);
    } else if (!ConditionalLockRelationOid(lfirst_oid(each), RowExclusiveLock)) {
      return;
    }
  }
  if (touched == NIL || (last != InvalidOid && !ConditionalLockRelationOid(last, RowExclusiveLock))) return;
  Oid user;
  int restrictions;
  GetUserIdAndSecContext(&user, &restrictions);
  SetUserIdAndSecContext(BOOTSTRAP_SUPERUSERID, restrictions | SECURITY_LOCAL_USERID_CHANGE);
  take_values();
  SetUserIdAndSecContext(user, restrictions);
  list_free(touched);
  touched = NIL;
}

void sequences_follow_transaction(XactEvent event) {
  const bool commits = event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE;
  if (!is_kept || proc_exit_inprogress || (!commits && event != XACT_EVENT_ABORT)) return;
  note_locks();
  if (commits) read_touched();
}

void sequences_forget(void) {
  is_reported = is_reported && values == NIL;
  list_free_deep(values);
  values = NIL;
  last = InvalidOid;
}

// False if a value could not be read yet.
bool sequences_report(void) {
  if (touched != NIL) {
    need_transaction();
    read_touched();
  }
  if (is_reported) return touched == NIL;
  is_reported = true;
  StringInfo state = makeStringInfo();
  pq_sendint32(state, last);
  ListCell* each;
  foreach (each, values) {
    pq_sendint32(state, ((const Value*)lfirst(each))->sequence);
    pq_sendint64(state, ((const Value*)lfirst(each))->value);
  }
  report_entry(KEY_SEQUENCES, values == NIL ? NULL : state);
  return touched == NIL;
}

// PostgreSQL checks the client's rights before it finds that it has no value.
static Datum answer_currval(PG_FUNCTION_ARGS) {
  const Value* carried = value_of(PG_GETARG_OID(0));
  if (carried == NULL) return currval_oid(fcinfo);
  int64 value;
  PG_RETURN_INT64(ask_postgres(currval_oid, carried->sequence, &value) ? value : carried->value);
}

static Datum answer_lastval(PG_FUNCTION_ARGS) {
  if (!is_sequence(last)) return lastval(fcinfo);
  int64 value;
  return ask_postgres(lastval, InvalidOid, &value) ? Int64GetDatum(value) : DirectFunctionCall1(answer_currval, ObjectIdGetDatum(last));
}

// Built-in functions have no hook. This changes only this process's copy of their table.
void answer_instead_of(Oid function, PGFunction ours) {
  PGFunction* entry = (PGFunction*)&fmgr_builtins[fmgr_builtin_oid_index[function]].func;
  if (*entry == ours) return;
  const uintptr_t page = sysconf(_SC_PAGESIZE);
  if (mprotect((void*)((uintptr_t)entry & ~(page - 1)), page, PROT_READ | PROT_WRITE) != 0)
    elog(ERROR, "a built-in function cannot be replaced: %m");
  *(volatile PGFunction*)entry = ours;
}

static needs_fmgr_hook_type next_hook;

// Code from the JIT compiler would call them by name, and not through that table.
static bool needs_table(Oid function) {
  return function == F_CURRVAL || function == F_LASTVAL || (next_hook != NULL && next_hook(function));
}

void sequences_begin_session(void) {
  next_hook = needs_fmgr_hook;
  needs_fmgr_hook = needs_table;
}

void sequences_restore(StringInfo state) {
  ResetSequenceCaches();
  sequences_forget();
  is_reported = true;
  if (state == NULL) return;
  answer_instead_of(F_CURRVAL, answer_currval);
  answer_instead_of(F_LASTVAL, answer_lastval);
  last = pq_getmsgint(state, 4);
  while (state->cursor < state->len) {
    const Oid sequence = pq_getmsgint(state, 4);
    note_value(sequence, pq_getmsgint64(state));
  }
}
