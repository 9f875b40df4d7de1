// Moves what currval() and lastval() answer.
//
// PostgreSQL keeps these values to itself. So at the end of each transaction, the module finds the
// sequences among the relations that it has locked, and asks currval() for each.
//
// PostgreSQL cannot be given the values either. After a move, the module replaces both functions.
// They ask PostgreSQL first, and answer with the carried value if it has none in this session.
//
// A client may use thousands of sequences, and a new value must not cost a report of all. So they
// are divided into pages, each of which is one entry: the sequence of lastval() (4), which counts
// only in the first page, and then each sequence (4) with its value (8).
#include <postgres.h>

#include "catalog/pg_authid.h"
#include "catalog/pg_class.h"
#include "commands/sequence.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "storage/ipc.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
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

#define VALUES_PER_PAGE 64

typedef struct {
  Oid sequence;
  int64 value;
} Value;

typedef struct {
  List* values;
  bool is_reported;
} Page;

// As of the end of the last transaction.
static List* pages;
static Oid last_sequence;

// The relations that may be sequences with a new value.
static List* touched;

static bool is_sequence(Oid relation) {
  return get_rel_relkind(relation) == RELKIND_SEQUENCE;
}

static Page* page_at(int number) {
  const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
  while (list_length(pages) <= number) {
    Page* page = palloc(sizeof(Page));
    *page = (Page){.is_reported = true};
    pages = lappend(pages, page);
  }
  MemoryContextSwitchTo(before);
  return list_nth(pages, number);
}

static void add_to_page(Page* page, Oid sequence, int64 value) {
  const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
  Value* added = palloc(sizeof(Value));
  *added = (Value){sequence, value};
  page->values = lappend(page->values, added);
  MemoryContextSwitchTo(before);
}

static void empty_page(Page* page) {
  list_free_deep(page->values);
  page->values = NIL;
}

static Value* value_in(const Page* page, Oid sequence) {
  foreach_ptr (Value, known, page->values) {
    if (known->sequence == sequence)
      return known;
  }
  return NULL;
}

static const Value* value_of(Oid sequence) {
  foreach_ptr (Page, page, pages) {
    const Value* known = value_in(page, sequence);
    if (known != NULL)
      return known;
  }
  return NULL;
}

// Each temporary table with a serial column leaves a value behind.
static void forget_dropped(Page* page) {
  foreach_ptr (Value, known, page->values) {
    if (is_sequence(known->sequence))
      continue;
    page->values = foreach_delete_current(page->values, known);
    page->is_reported = false;
    pfree(known);
  }
}

static Page* page_with_room(void) {
  foreach_ptr (Page, page, pages)
    forget_dropped(page);
  int number = 0;
  while (list_length(page_at(number)->values) >= VALUES_PER_PAGE)
    number++;
  return page_at(number);
}

// Returns true if the value is new.
static bool note_value(Oid sequence, int64 value) {
  foreach_ptr (Page, page, pages) {
    Value* known = value_in(page, sequence);
    if (known == NULL)
      continue;
    if (known->value == value)
      return false;
    known->value = value;
    page->is_reported = false;
    return true;
  }
  Page* page = page_with_room();
  add_to_page(page, sequence, value);
  page->is_reported = false;
  return true;
}

static void forget_values(void) {
  foreach_ptr (Page, page, pages) {
    if (page->values != NIL)
      page->is_reported = false;
    empty_page(page);
  }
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
    if (!has_last || value != last_value)
      continue;
    const Value* of_last = value_of(last_sequence);
    if (is_new || of_last == NULL || of_last->value != last_value) {
      last_sequence = sequence;
      page_at(0)->is_reported = false;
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
  touched = append_locked_relations(touched, LOCKBIT_ON(RowExclusiveLock));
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

static void report_page(const Page* page, int number) {
  const Oid last = number == 0 ? last_sequence : InvalidOid;
  StringInfo entry = makeStringInfo();
  pq_sendint32(entry, last);
  foreach_ptr (Value, known, page->values) {
    pq_sendint32(entry, known->sequence);
    pq_sendint64(entry, known->value);
  }
  const char* key = number == 0 ? KEY_SEQUENCES : psprintf(KEY_SEQUENCES " %d", number);
  const bool is_empty = page->values == NIL && !OidIsValid(last);
  report_entry(key, is_empty ? NULL : entry);
}

bool sequences_report(void) {
  if (touched != NIL) {
    need_transaction();
    read_touched();
  }
  foreach_ptr (Page, page, pages) {
    if (!page->is_reported)
      report_page(page, foreach_current_index(page));
    page->is_reported = true;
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

void sequences_clear(void) {
  ResetSequenceCaches();
  forget_values();
  list_free_deep(pages);
  pages = NIL;
}

void sequences_restore(const char* number, StringInfo entry) {
  // PostgreSQL can only forget all of its values, also those of the pages that stay.
  ResetSequenceCaches();
  replace_builtin(F_CURRVAL, answer_currval);
  replace_builtin(F_LASTVAL, answer_lastval);

  const bool is_first = number[0] == '\0';
  Page* page = page_at(is_first ? 0 : pg_strtoint32(number));
  Assert(page->is_reported);
  empty_page(page);
  const Oid last = entry == NULL ? InvalidOid : pq_getmsgint(entry, 4);
  if (is_first)
    last_sequence = last;
  while (entry != NULL && entry->cursor < entry->len) {
    const Oid sequence = pq_getmsgint(entry, 4);
    add_to_page(page, sequence, pq_getmsgint64(entry));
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
