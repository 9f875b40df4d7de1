// Lets several parts of the module share one hook of PostgreSQL.
#pragma once

#include "access/xact.h"
#include "catalog/objectaccess.h"
#include "nodes/parsenodes.h"
#include "nodes/plannodes.h"

// A statement that the executor does not run, such as SET, COMMIT or CREATE TABLE.
typedef struct {
  // Both are valid only until run_utility(). A statement that ends its transaction, such as a CALL
  // that rolls back, may free its own plan.
  PlannedStmt* plan;
  const Node* statement;

  bool defines;                   // it is DDL, and no part of another such statement
  struct UtilityCall* remaining;  // for run_utility()
} Utility;

// Each one may be NULL, and may raise an error to refuse what is about to happen.
typedef struct {
  void (*before_query)(const PlannedStmt* plan);
  // A client can also call a function without any statement.
  void (*before_function)(Oid function);
  // It must call run_utility() once, unless it raises an error.
  void (*around_utility)(Utility* utility);
  // For all other kinds of access than the call of a function.
  void (*access_object)(ObjectAccessType access, Oid catalog, Oid object, int part);
} Hooks;

void hooks_load(void);

// The hooks that were added last run first, as PostgreSQL's callbacks for transactions do.
void add_hooks(Hooks hooks);

// Runs the remaining hooks, and then the statement.
void run_utility(Utility* utility);

// True for the events at which a transaction can still fail, and for no others.
static inline bool is_before_commit(XactEvent event) {
  return event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE;
}
