// Counts the definitions, so that fluxpgd knows when to look at the database again. It reads the number as the setting fluxpg.changes.
#include "module.h"

#include "catalog/pg_class.h"
#include "utils/guc.h"

static char* unused_value;
static bool changed;  // by this transaction

static const char* show_changes(void) {
  static char text[24];
  snprintf(text, sizeof(text), UINT64_FORMAT, pg_atomic_read_u64(&shared->changes));
  return text;
}

void changes_begin_session(void) {
  DefineCustomStringVariable("fluxpg.changes", "How often the pools needed new sessions.", NULL, &unused_value, "", PGC_INTERNAL,
                             GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE, NULL, NULL, show_changes);
}

void changes_follow_transaction(XactEvent event) {
  if (event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE) return;
  if (changed && event != XACT_EVENT_ABORT) pg_atomic_add_fetch_u64(&shared->changes, 1);
  changed = false;
}

// Any definition counts, except those that applications make all day, and that change no existing statement.
// A new unlogged table counts, so that `status` names it at once.
Change change_by(const Node* statement) {
  const RangeVar* made = IsA(statement, CreateStmt)          ? ((const CreateStmt*)statement)->relation
                         : IsA(statement, CreateTableAsStmt) ? ((const CreateTableAsStmt*)statement)->into->rel
                                                             : NULL;
  if (made != NULL && made->relpersistence == RELPERSISTENCE_UNLOGGED) return CHANGES_ALWAYS;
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
      return CHANGES_NOTHING;
    default:
      return CHANGES_UNLESS_TEMPORARY;
  }
}

void changes_after_statement(Change change, bool touched_temporary) {
  if (change == CHANGES_ALWAYS || (change == CHANGES_UNLESS_TEMPORARY && !touched_temporary)) changed = true;
}
