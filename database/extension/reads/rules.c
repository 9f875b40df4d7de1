// A standby may run what leaves nothing behind but entries of the client's state, and a transaction
// that transaction.c can move. Whatever is not listed here needs the primary.
#include <postgres.h>

#include "access/xact.h"
#include "catalog/pg_class.h"
#include "nodes/parsenodes.h"
#include "storage/proc.h"

#include "database/extension/pool/pins.h"
#include "database/extension/pool/volatile_data.h"
#include "database/extension/reads/rules.h"
#include "database/messages.h"

const char* why_not_client(void) {
  if (is_pinned() || has_lasting_pin())
    return REASON_PINNED;
  // The primary's session would seem idle while its client works elsewhere.
  if (IdleSessionTimeout > 0)
    return "idle-timeout: its client has an idle_session_timeout";
  return NULL;
}

const char* why_not_plan(const PlannedStmt* plan) {
  if (plan->commandType != CMD_SELECT || plan->hasModifyingCTE || plan->rowMarks != NIL)
    return REASON_WRITE;
  // The workers would not pass this session's hooks, and a plan without them could return the rows
  // in another order than the primary.
  if (plan->parallelModeNeeded)
    return "parallel: it has a parallel plan";
  foreach_node (RangeTblEntry, table, plan->rtable) {
    if (table->relkind == RELKIND_FOREIGN_TABLE || table->relkind == RELKIND_SEQUENCE)
      return "relation: it reads a foreign table or a sequence";
    if (table->rtekind == RTE_RELATION && is_unlogged(table->relid))
      return REASON_UNLOGGED;
  }
  return NULL;
}

static bool is_local_step(const TransactionStmt* step) {
  switch (step->kind) {
    case TRANS_STMT_BEGIN:
    case TRANS_STMT_START:
    case TRANS_STMT_SAVEPOINT:
    case TRANS_STMT_RELEASE:
    case TRANS_STMT_ROLLBACK_TO:
      return true;
    case TRANS_STMT_COMMIT:
    case TRANS_STMT_ROLLBACK:
      return !step->chain;
    default:
      return false;
  }
}

static bool is_local_utility(const Node* statement) {
  switch (nodeTag(statement)) {
    case T_TransactionStmt:
      return is_local_step((const TransactionStmt*)statement);
    case T_DiscardStmt:
      return ((const DiscardStmt*)statement)->target != DISCARD_PLANS;
    case T_VariableSetStmt:
    case T_VariableShowStmt:
    case T_DeallocateStmt:
    // A client that is not pinned has no channel, and only the cursors that move with it.
    case T_DeclareCursorStmt:
    case T_FetchStmt:
    case T_ClosePortalStmt:
    case T_UnlistenStmt:
      return true;
    default:
      return false;
  }
}

const char* why_not_utility(const Node* statement) {
  if (IsA(statement, DeclareCursorStmt) && IsTransactionBlock())
    return REASON_CURSOR;
  return is_local_utility(statement) ? NULL : REASON_STATEMENT;
}
