// Sets PostgreSQL's hooks for queries, utility statements and objects, and calls the parts' own.
//
// These hooks are set before any extension is loaded. So each extension wraps them, and they are
// the last to run before PostgreSQL's own code.
#include <postgres.h>

#include "executor/executor.h"
#include "tcop/utility.h"

#include "database/extension/common/definitions.h"
#include "database/extension/common/hooks.h"

#define MOST_PARTS 32

// The other arguments of ProcessUtility(), and how many parts have yet to see the statement.
struct UtilityCall {
  int parts_left;
  const char* text;
  bool read_only_tree;
  ProcessUtilityContext context;
  ParamListInfo values;
  QueryEnvironment* environment;
  DestReceiver* receiver;
  QueryCompletion* completion;
};

static Hooks parts[MOST_PARTS];
static int part_count;

void add_hooks(Hooks hooks) {
  if (part_count == MOST_PARTS)
    elog(FATAL, "fluxpg's module has too many hooks");
  parts[part_count++] = hooks;
}

static void start_query(QueryDesc* query, int flags) {
  for (int i = part_count - 1; i >= 0; i--) {
    if (parts[i].before_query != NULL)
      parts[i].before_query(query->plannedstmt);
  }
  standard_ExecutorStart(query, flags);
}

static void access_object(ObjectAccessType access, Oid catalog, Oid object, int part,
                          void* details) {
  for (int i = part_count - 1; i >= 0; i--) {
    if (access == OAT_FUNCTION_EXECUTE && parts[i].before_function != NULL)
      parts[i].before_function(object);
    if (access != OAT_FUNCTION_EXECUTE && parts[i].access_object != NULL)
      parts[i].access_object(access, catalog, object, part);
  }
}

void run_utility(Utility* utility) {
  struct UtilityCall* call = utility->remaining;
  Assert(utility->statement != NULL);
  while (call->parts_left > 0) {
    const Hooks* part = &parts[--call->parts_left];
    if (part->around_utility != NULL) {
      part->around_utility(utility);
      return;
    }
  }

  PlannedStmt* plan = utility->plan;
  utility->plan = NULL;
  utility->statement = NULL;
  standard_ProcessUtility(plan, call->text, call->read_only_tree, call->context, call->values,
                          call->environment, call->receiver, call->completion);
}

static void process_utility(PlannedStmt* plan, const char* text, bool read_only_tree,
                            ProcessUtilityContext context, ParamListInfo values,
                            QueryEnvironment* environment, DestReceiver* receiver,
                            QueryCompletion* completion) {
  struct UtilityCall call = {
      .parts_left = part_count,
      .text = text,
      .read_only_tree = read_only_tree,
      .context = context,
      .values = values,
      .environment = environment,
      .receiver = receiver,
      .completion = completion,
  };
  Utility utility = {
      .plan = plan,
      .statement = plan->utilityStmt,
      .defines = context != PROCESS_UTILITY_SUBCOMMAND && is_definition(plan->utilityStmt),
      .remaining = &call,
  };
  run_utility(&utility);
  Assert(utility.statement == NULL);
}

void hooks_load(void) {
  ExecutorStart_hook = start_query;
  ProcessUtility_hook = process_utility;
  object_access_hook = access_object;
}
