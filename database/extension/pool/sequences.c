// Moves what currval() and lastval() answer.
//
// PostgreSQL keeps these values to itself. So at the end of each transaction, the module finds the
// sequences among the relations that it has locked, and asks currval() for each.
//
// PostgreSQL cannot be given the values either. After a move, the module replaces both functions.
// They ask PostgreSQL first, and answer with the carried value if it has none in this session.
//
// The entry has the sequence of lastval() (4), and then each sequence (4) with its value (8).
#include <postgres.h>

#include "catalog/pg_authid.h"
#include "catalog/pg_class.h"
#include "commands/sequence.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "storage/ipc.h"
#include "storage/lmgr.h"
#include "utils/fmgroids.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/resowner.h"

#include "database/extension/common/builtins.h"
#include "database/extension/common/hooks.h"
#include "database/extension/pool/locks.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/sequences.h"

typedef struct {
  Oid sequence;
  int64 value;
} Value;

// As of the end of the last transaction.
static List* values;
static Oid last_sequence;
static bool is_reported = true;

// The relations that may be sequences with a new value.
static List* touched;

static bool is_sequence(Oid relation) {
  return get_rel_relkind(relation) == RELKIND_SEQUENCE;
}

static Value* value_of(Oid sequence) {
  foreach_ptr (Value, known, values) {
    if (known->sequence == sequence)
      return known;
  }
  return NULL;
}

// Returns true if the value is new.
static bool note_value(Oid sequence, int64 value) {
  Value* known = value_of(sequence);
  if (known != NULL && known->value == value)
    return false;
  if (known == NULL) {
    const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
    known = palloc(sizeof(Value));
    values = lappend(values, known);
    MemoryContextSwitchTo(before);
  }
  *known = (Value){sequence, value};
  return true;
}

static void forget_values(void) {
  if (values != NIL)
    is_reported = false;
  list_free_deep(values);
  values = NIL;
  last_sequence = InvalidOid;
}

// Calls currval() or lastval(). False if PostgreSQL says that this session has no such value yet.
static bool ask_postgres(PGFunction function, Oid sequence, int64* value) {
  const MemoryContext memory = CurrentMemoryContext;
  ResourceOwner owner = CurrentResourceOwner;
  const uint32 cancels_held = QueryCancelHoldoffCount;  // an error resets it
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
  if (error != NULL && error->sqlerrcode != ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE)
    ReThrowError(error);
  return error == NULL;
}

// ---- Reading the values ----

// lastval() does not say from which sequence its value is. Among those with that value, one that
// has just changed is preferred.
static void take_values(void) {
  int64 last_value;
  const bool has_last = ask_postgres(lastval, InvalidOid, &last_value);
  foreach_oid (sequence, touched) {
    int64 value;
    if (!is_sequence(sequence) || !ask_postgres(currval_oid, sequence, &value))
      continue;
    const bool is_new = note_value(sequence, value);
    if (is_new)
      is_reported = false;
    if (!has_last || value != last_value)
      continue;
    const Value* of_last = value_of(last_sequence);
    if (is_new || of_last == NULL || of_last->value != last_value) {
      last_sequence = sequence;
      is_reported = false;
    }
  }
}

// Leaves only sequences in `touched`. False if another session has locked one of them.
static bool lock_touched(void) {
  foreach_oid (relation, touched) {
    if (!is_sequence(relation))
      touched = foreach_delete_current(touched, relation);
    else if (!ConditionalLockRelationOid(relation, RowExclusiveLock))
      return false;
  }
  return true;
}

// Never waits for a lock, but tries again after the next transaction.
static void read_touched(void) {
  Assert(IsTransactionState());
  if (!lock_touched() || touched == NIL)
    return;
  if (OidIsValid(last_sequence) && !ConditionalLockRelationOid(last_sequence, RowExclusiveLock))
    return;

  // A client may draw from a sequence that it may not read.
  Oid user;
  int restrictions;
  GetUserIdAndSecContext(&user, &restrictions);
  SetUserIdAndSecContext(BOOTSTRAP_SUPERUSERID, restrictions | SECURITY_LOCAL_USERID_CHANGE);
  take_values();
  SetUserIdAndSecContext(user, restrictions);
  list_free(touched);
  touched = NIL;
}

// A transaction that fails has drawn its values all the same. They are read in the next one.
static void follow_transaction(XactEvent event, void* unused) {
  if (proc_exit_inprogress || (!is_before_commit(event) && event != XACT_EVENT_ABORT))
    return;
  const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
  touched = append_locked_relations(touched, RowExclusiveLock);
  MemoryContextSwitchTo(before);
  list_sort(touched, list_oid_cmp);
  list_deduplicate_oid(touched);
  if (is_before_commit(event))
    read_touched();
}

static bool discards_sequences(const Node* statement) {
  if (!IsA(statement, DiscardStmt))
    return false;
  const DiscardMode target = ((const DiscardStmt*)statement)->target;
  return target == DISCARD_SEQUENCES || target == DISCARD_ALL;
}

static void around_utility(Utility* utility) {
  const bool discards = discards_sequences(utility->statement);
  run_utility(utility);
  if (discards)
    forget_values();
}

bool sequences_report(void) {
  if (touched != NIL) {
    need_transaction();
    read_touched();
  }
  if (!is_reported) {
    is_reported = true;
    StringInfo state = makeStringInfo();
    pq_sendint32(state, last_sequence);
    foreach_ptr (Value, known, values) {
      pq_sendint32(state, known->sequence);
      pq_sendint64(state, known->value);
    }
    report_entry(KEY_SEQUENCES, values == NIL ? NULL : state);
  }
  return touched == NIL;
}

// ---- Answering after a move ----

// PostgreSQL checks the client's privileges before it finds that it has no value.
static Datum answer_currval(PG_FUNCTION_ARGS) {
  const Value* carried = value_of(PG_GETARG_OID(0));
  if (carried == NULL)
    return currval_oid(fcinfo);
  int64 value;
  if (ask_postgres(currval_oid, carried->sequence, &value))
    PG_RETURN_INT64(value);
  PG_RETURN_INT64(carried->value);
}

static Datum answer_lastval(PG_FUNCTION_ARGS) {
  if (!is_sequence(last_sequence))
    return lastval(fcinfo);
  int64 value;
  if (ask_postgres(lastval, InvalidOid, &value))
    PG_RETURN_INT64(value);
  return DirectFunctionCall1(answer_currval, ObjectIdGetDatum(last_sequence));
}

void sequences_restore(StringInfo state) {
  ResetSequenceCaches();
  forget_values();
  is_reported = true;
  if (state == NULL)
    return;
  replace_builtin(F_CURRVAL, answer_currval);
  replace_builtin(F_LASTVAL, answer_lastval);
  last_sequence = pq_getmsgint(state, 4);
  while (state->cursor < state->len) {
    const Oid sequence = pq_getmsgint(state, 4);
    note_value(sequence, pq_getmsgint64(state));
  }
}

static needs_fmgr_hook_type next_hook;

// Code from the JIT compiler would call both functions by name, and so miss their replacement. It
// does not do that with a function that needs a hook.
static bool needs_hook(Oid function) {
  if (function == F_CURRVAL || function == F_LASTVAL)
    return true;
  return next_hook != NULL && next_hook(function);
}

void sequences_begin_session(void) {
  next_hook = needs_fmgr_hook;
  needs_fmgr_hook = needs_hook;
  RegisterXactCallback(follow_transaction, NULL);
  add_hooks((Hooks){.around_utility = around_utility});
}
