// Counts the transactions that have changed a definition.
//
// fluxpgd reads the number as the setting fluxpg.changes. When it has changed, the daemon looks at
// the roles and tables again. Any DDL counts, except what applications do all day.
#include <postgres.h>

#include "catalog/pg_class.h"
#include "port/atomics.h"
#include "utils/guc.h"

#include "database/extension/common/hooks.h"
#include "database/extension/common/shared_memory.h"
#include "database/extension/parts.h"

typedef enum {
  COUNTS_NEVER,
  COUNTS_UNLESS_TEMPORARY,
  COUNTS_ALWAYS,
} Counting;

static pg_atomic_uint64* counter;  // in shared memory
static bool transaction_counts;

static bool creates_unlogged_table(const Node* statement) {
  const RangeVar* table = NULL;
  if (IsA(statement, CreateStmt))
    table = ((const CreateStmt*)statement)->relation;
  if (IsA(statement, CreateTableAsStmt))
    table = ((const CreateTableAsStmt*)statement)->into->rel;
  return table != NULL && table->relpersistence == RELPERSISTENCE_UNLOGGED;
}

static Counting counting_of(const Node* statement) {
  // `status` shall name such a table at once.
  if (creates_unlogged_table(statement))
    return COUNTS_ALWAYS;
  switch (nodeTag(statement)) {
    case T_AlterSeqStmt:
    case T_ClusterStmt:
    case T_CommentStmt:
    case T_CreateRoleStmt:
    case T_CreateSchemaStmt:
    case T_CreateSeqStmt:
    case T_CreateStmt:
    case T_CreateTableAsStmt:
    case T_ExecuteStmt:
    case T_ExplainStmt:
    case T_IndexStmt:
    case T_RefreshMatViewStmt:
      return COUNTS_NEVER;
    default:
      return COUNTS_UNLESS_TEMPORARY;
  }
}

// PostgreSQL notes only whether the transaction has touched a temporary object. So that flag is
// taken back for the time of this statement.
static bool run_and_find_temporary(Utility* utility) {
  const int flag = XACT_FLAGS_ACCESSEDTEMPNAMESPACE;
  const int flag_before = MyXactFlags & flag;
  volatile bool has_touched = false;
  MyXactFlags &= ~flag;
  PG_TRY();
  {
    run_utility(utility);
    has_touched = (MyXactFlags & flag) != 0;
  }
  PG_FINALLY();
  { MyXactFlags |= flag_before; }
  PG_END_TRY();
  return has_touched;
}

static void around_utility(Utility* utility) {
  if (!utility->defines) {
    run_utility(utility);
    return;
  }
  const Counting counting = counting_of(utility->statement);
  const bool is_temporary = run_and_find_temporary(utility);
  if (counting == COUNTS_ALWAYS || (counting == COUNTS_UNLESS_TEMPORARY && !is_temporary))
    transaction_counts = true;
}

static void follow_transaction(XactEvent event, void* unused) {
  if (is_before_commit(event))
    return;
  if (transaction_counts && event != XACT_EVENT_ABORT)
    pg_atomic_add_fetch_u64(counter, 1);
  transaction_counts = false;
}

static const char* show_counter(void) {
  static char text[24];
  snprintf(text, sizeof(text), UINT64_FORMAT, pg_atomic_read_u64(counter));
  return text;
}

void ddl_counter_start_server(void) {
  counter = map_shared(sizeof(pg_atomic_uint64));
  pg_atomic_init_u64(counter, 0);
  RegisterXactCallback(follow_transaction, NULL);
  add_hooks((Hooks){.around_utility = around_utility});
}

void ddl_counter_begin_session(void) {
  static char* unused_value;
  DefineCustomStringVariable("fluxpg.changes", "How many transactions have changed a definition.",
                             NULL, &unused_value, "", PGC_INTERNAL,
                             GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE, NULL, NULL, show_counter);
}
