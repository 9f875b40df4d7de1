// Tells whether a statement defines something, also if it does so through EXECUTE or EXPLAIN
// ANALYZE.
//
// PostgreSQL's GetCommandLogLevel() knows that. But it follows EXECUTE without any check for
// interrupts or for the depth of the stack, and the protocol can prepare statements that execute
// each other in a circle. PostgreSQL's EXPLAIN has no such check either, and would crash the
// server. So the chain is walked here first.
#include <postgres.h>

#include "commands/prepare.h"
#include "tcop/utility.h"

#include "database/extension/common/definitions.h"

// Far more than any application needs, and few enough for the stack of EXPLAIN.
#define LONGEST_CHAIN 1000

// Returns NULL if the statement has no other one in it.
static const Node* statement_within(const Node* statement) {
  switch (nodeTag(statement)) {
    case T_ExplainStmt:
      return ((const ExplainStmt*)statement)->query;
    case T_CreateTableAsStmt:
      return ((const CreateTableAsStmt*)statement)->query;
    case T_Query:
      return ((const Query*)statement)->utilityStmt;
    default:
      return NULL;
  }
}

const char* name_executed_by(const Node* statement) {
  while (statement != NULL && !IsA(statement, ExecuteStmt))
    statement = statement_within(statement);
  return statement == NULL ? NULL : ((const ExecuteStmt*)statement)->name;
}

// Returns the prepared statement that this one hands its work to, or NULL.
static const Node* inner_statement(const Node* statement) {
  const char* name = name_executed_by(statement);
  const PreparedStatement* prepared = name == NULL ? NULL : FetchPreparedStatement(name, false);
  if (prepared == NULL || prepared->plansource->raw_parse_tree == NULL)
    return NULL;
  return prepared->plansource->raw_parse_tree->stmt;
}

static void refuse_endless_chain(const Node* statement) {
  for (int length = 0; statement != NULL; length++) {
    if (length == LONGEST_CHAIN) {
      ereport(ERROR, errcode(ERRCODE_STATEMENT_TOO_COMPLEX), errmsg("stack depth limit exceeded"),
              errhint("Prepared statements execute each other without an end."));
    }
    statement = inner_statement(statement);
  }
}

bool is_definition(Node* statement) {
  refuse_endless_chain(statement);
  return GetCommandLogLevel(statement) == LOGSTMT_DDL;
}
