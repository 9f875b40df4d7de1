// Lets the module report and restore a client's state, although PostgreSQL has no hook for that.
//
// The work runs while PostgreSQL sends ReadyForQuery or answers an empty query. The session has no
// transaction then. Most reports need none either, so the work begins one only when it needs the
// catalogs.
#include <postgres.h>

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/memutils.h"

#include "database/extension/pool/own_work.h"

static MemoryContext scratch;
static bool is_working PG_USED_FOR_ASSERTS_ONLY;

void need_transaction(void) {
  Assert(is_working);
  if (!IsTransactionState())
    StartTransactionCommand();
  MemoryContextSwitchTo(scratch);
}

void end_transaction(void) {
  Assert(is_working);
  if (IsTransactionState())
    CommitTransactionCommand();
  MemoryContextSwitchTo(scratch);
}

void between_transactions(void (*work)(void)) {
  Assert(!is_working && !IsTransactionOrTransactionBlock());
  if (scratch == NULL)
    scratch = AllocSetContextCreate(TopMemoryContext, "fluxpg session", ALLOCSET_DEFAULT_SIZES);
  const MemoryContext memory_before = MemoryContextSwitchTo(scratch);

  // Without a handler, PostgreSQL makes each error FATAL. So no statement runs with half a state.
  sigjmp_buf* const handler = PG_exception_stack;
  PG_exception_stack = NULL;
  // A cancel is meant for the client's statement.
  HOLD_CANCEL_INTERRUPTS();
  is_working = true;

  work();
  end_transaction();

  is_working = false;
  RESUME_CANCEL_INTERRUPTS();
  PG_exception_stack = handler;
  MemoryContextSwitchTo(memory_before);
  MemoryContextReset(scratch);
}
