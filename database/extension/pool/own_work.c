// Lets the module report and restore a client's state, although PostgreSQL has no hook for that.
//
// Most of that work runs while PostgreSQL sends ReadyForQuery or answers an empty query. The
// session has no transaction then. Most reports need none either, so the work begins one only when
// it needs the catalogs.
#include <postgres.h>

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/memutils.h"

#include "database/extension/pool/own_work.h"

static MemoryContext scratch;
static int depth;
static bool is_between_transactions PG_USED_FOR_ASSERTS_ONLY;

void run_or_end_session(void (*work)(const void* argument), const void* argument) {
  if (scratch == NULL)
    scratch = AllocSetContextCreate(TopMemoryContext, "fluxpg session", ALLOCSET_DEFAULT_SIZES);
  const MemoryContext memory_before = MemoryContextSwitchTo(scratch);
  // Without a handler, PostgreSQL makes each error FATAL. So no statement runs with half a state.
  sigjmp_buf* const handler = PG_exception_stack;
  PG_exception_stack = NULL;
  // A cancel is meant for the client's statement.
  HOLD_CANCEL_INTERRUPTS();
  depth++;

  work(argument);

  depth--;
  RESUME_CANCEL_INTERRUPTS();
  PG_exception_stack = handler;
  MemoryContextSwitchTo(memory_before);
  if (depth == 0)
    MemoryContextReset(scratch);
}

void need_transaction(void) {
  Assert(is_between_transactions);
  if (!IsTransactionState())
    StartTransactionCommand();
  MemoryContextSwitchTo(scratch);
}

void end_transaction(void) {
  Assert(is_between_transactions);
  if (IsTransactionState())
    CommitTransactionCommand();
  MemoryContextSwitchTo(scratch);
}

static void work_and_commit(const void* pointer) {
  void (*const* work)(const void*) = pointer;
  is_between_transactions = true;
  // PostgreSQL 18.6 calls itself idle without a commit if a query has come between an Execute and
  // its Sync. Its next statement would fail, and that may be another client's.
  end_transaction();
  (*work)(NULL);
  end_transaction();
  is_between_transactions = false;
}

void between_transactions(void (*work)(const void* unused)) {
  Assert(depth == 0 && !IsTransactionBlock());
  run_or_end_session(work_and_commit, &work);
}
