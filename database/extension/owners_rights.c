// Keeps a superuser's session from lending its rights to the code that lies in a database.
//
// The tools must be superusers to load objects of any owner. But rows make triggers, generated
// columns and checks run, and SET ROLE would not help, because that code can undo it. In a session
// that has loaded this library:
//
// - A function runs as its owner instead of as a superuser, as if it were SECURITY DEFINER.
// - A statement that writes a table, or reads a view, runs as the owner of that.
// - Where neither is possible, an expression may not call a function that could misuse the rights.
//
// It is a library of its own, because scratch servers and those of pg_upgrade have no module.
#include <postgres.h>

#include "access/htup_details.h"
#include "access/transam.h"
#include "catalog/namespace.h"
#include "catalog/objectaccess.h"
#include "catalog/pg_class.h"
#include "catalog/pg_language.h"
#include "catalog/pg_proc.h"
#include "commands/extension.h"
#include "executor/executor.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "replication/logicalworker.h"
#include "tcop/utility.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

PG_MODULE_MAGIC;

// ---- Who acts ----

// In all but a query, the expressions that run come from the schema, and not from the client.
typedef enum {
  WORK_QUERY,
  WORK_ROWS,
  WORK_DEFINITION
} Work;

typedef struct Actor {
  Oid user;
  int context;
  Work work;
  struct Actor* outer;
} Actor;

static Actor* outer_actor;
static Work work;
static Oid owner_of_rows;  // of the table that the last COPY has filled

// With InvalidOid, the user stays. Each call needs its leave(), also after an error.
static void enter(Oid owner, Work next) {
  Actor* left = MemoryContextAlloc(TopMemoryContext, sizeof(Actor));
  *left = (Actor){.work = work, .outer = outer_actor};
  GetUserIdAndSecContext(&left->user, &left->context);
  outer_actor = left;
  work = next;
  if (OidIsValid(owner))
    SetUserIdAndSecContext(owner,
                           left->context | SECURITY_LOCAL_USERID_CHANGE | SECURITY_NOFORCE_RLS);
  else
    left->user = InvalidOid;
}

static void leave(void) {
  Actor* left = outer_actor;
  if (OidIsValid(left->user))
    SetUserIdAndSecContext(left->user, left->context);
  work = left->work;
  outer_actor = left->outer;
  pfree(left);
}

#define RUN_AS(owner, next, call) \
  do {                            \
    enter(owner, next);           \
    PG_TRY();                     \
    call;                         \
    PG_FINALLY();                 \
    leave();                      \
    PG_END_TRY();                 \
  } while (false)

// False within a superuser's own SECURITY DEFINER function, which has its rights on purpose.
static bool has_rights_of_session(void) {
  return !InLocalUserIdChange() && !creating_extension && superuser();
}

// ---- Functions ----

static needs_fmgr_hook_type next_needs_call;
static fmgr_hook_type next_call;
static object_access_hook_type next_access;
static Oid about_to_run;

typedef struct {
  FormData_pg_proc row;
  bool has_grants;
} Function;

static Function function_of(Oid number) {
  HeapTuple found = SearchSysCache1(PROCOID, ObjectIdGetDatum(number));
  if (!HeapTupleIsValid(found))
    elog(ERROR, "cache lookup failed for function %u", number);
  const Function function = {*(Form_pg_proc)GETSTRUCT(found),
                             !heap_attisnull(found, Anum_pg_proc_proacl, NULL)};
  ReleaseSysCache(found);
  return function;
}

static bool is_compiled(const FormData_pg_proc* function) {
  return function->prolang == ClanguageId || function->prolang == INTERNALlanguageId;
}

// PostgreSQL also asks before it inlines a function. An index may call one that is not declared as
// immutable if its inlined body is, so that must stay possible.
static bool needs_call(Oid number) {
  const bool runs = number == about_to_run;
  about_to_run = InvalidOid;
  if (next_needs_call != NULL && next_needs_call(number))
    return true;
  if (number < FirstNormalObjectId)
    return false;
  const FormData_pg_proc function = function_of(number).row;
  const bool is_judged_by_body =
      function.prolang == SQLlanguageId && function.provolatile != PROVOLATILE_IMMUTABLE;
  return !is_compiled(&function) && (runs || work != WORK_DEFINITION || !is_judged_by_body);
}

static void around_call(FmgrHookEventType event, FmgrInfo* call, Datum* of_others) {
  if (event != FHET_START)
    leave();
  if (next_call != NULL)
    next_call(event, call, of_others);
  if (event != FHET_START)
    return;
  // The table's owner is preferred, because its own INSERT would have these rights.
  const bool has_table = work == WORK_ROWS && OidIsValid(owner_of_rows) && has_rights_of_session();
  const Oid owner = has_table ? owner_of_rows : function_of(call->fn_oid).row.proowner;
  const bool borrows = superuser() && !superuser_arg(owner);
  enter(borrows ? owner : InvalidOid, WORK_QUERY);
}

// Those that write, run a query of their own, or are not for everybody.
static bool could_misuse_rights(Oid number) {
  const Function function = function_of(number);
  if (!is_compiled(&function.row) || function.row.provolatile == PROVOLATILE_IMMUTABLE)
    return false;
  if (number >= FirstNormalObjectId)
    return function.row.provolatile == PROVOLATILE_VOLATILE;
  return function.has_grants || function.row.proparallel == PROPARALLEL_UNSAFE ||
         strstr(NameStr(function.row.proname), "_to_xml") != NULL;
}

static void before_access(ObjectAccessType access, Oid catalog, Oid object, int part, void* more) {
  if (next_access != NULL)
    next_access(access, catalog, object, part, more);
  if (access != OAT_FUNCTION_EXECUTE)
    return;
  about_to_run = object;
  if (work != WORK_QUERY && has_rights_of_session() && could_misuse_rights(object))
    ereport(ERROR, errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
            errmsg("an expression in the schema would call %s() with a superuser's rights",
                   get_func_name(object)));
}

// ---- Queries ----

static ExecutorStart_hook_type next_start;
static ExecutorRun_hook_type next_run;
static ExecutorFinish_hook_type next_finish;

static Oid owner_of_table(Oid table) {
  HeapTuple found = SearchSysCache1(RELOID, ObjectIdGetDatum(table));
  if (!HeapTupleIsValid(found))
    elog(ERROR, "cache lookup failed for relation %u", table);
  const Oid owner = ((Form_pg_class)GETSTRUCT(found))->relowner;
  ReleaseSysCache(found);
  return owner;
}

// InvalidOid if the user can stay. A rule's query also lists the table of that rule.
static Oid owner_of_query(const QueryDesc* query) {
  const PlannedStmt* plan = query->plannedstmt;
  if (!has_rights_of_session())
    return InvalidOid;
  foreach_node (RTEPermissionInfo, used, plan->permInfos) {
    const bool is_written = (used->requiredPerms & (ACL_INSERT | ACL_UPDATE | ACL_DELETE)) != 0;
    const bool has_code = is_written || get_rel_relkind(used->relid) == RELKIND_VIEW;
    if (has_code && !superuser_arg(owner_of_table(used->relid)))
      return owner_of_table(used->relid);
  }
  return InvalidOid;
}

static void start_query(QueryDesc* query, int flags) {
  const Oid owner = owner_of_query(query);
  // An owner may have revoked its own privileges, and has none on a tool's temporary tables.
  foreach_node (RTEPermissionInfo, used, OidIsValid(owner) ? query->plannedstmt->permInfos : NIL) {
    if (owner_of_table(used->relid) == owner ||
        get_rel_persistence(used->relid) == RELPERSISTENCE_TEMP)
      used->checkAsUser = GetUserId();
  }
  RUN_AS(owner, WORK_QUERY, next_start(query, flags));
}

#if PG_MAJORVERSION_NUM < 18
static void run_query(QueryDesc* query, ScanDirection direction, uint64 count, bool once) {
  RUN_AS(owner_of_query(query), WORK_QUERY, next_run(query, direction, count, once));
}
#else
static void run_query(QueryDesc* query, ScanDirection direction, uint64 count) {
  RUN_AS(owner_of_query(query), WORK_QUERY, next_run(query, direction, count));
}
#endif

static void finish_query(QueryDesc* query) {
  RUN_AS(owner_of_query(query), WORK_QUERY, next_finish(query));
}

// ---- Other statements ----

static ProcessUtility_hook_type next_utility;

static bool resets_user(const Node* statement) {
  if (!IsA(statement, VariableSetStmt))
    return false;
  const VariableSetStmt* set = (const VariableSetStmt*)statement;
  return (set->kind == VAR_RESET || set->kind == VAR_SET_DEFAULT) &&
         (strcmp(set->name, "role") == 0 || strcmp(set->name, "session_authorization") == 0);
}

// Its query would run at the commit, when the superuser is back.
static void refuse_held_cursor(const Node* statement) {
  if (IsA(statement, DeclareCursorStmt) &&
      (((const DeclareCursorStmt*)statement)->options & CURSOR_OPT_HOLD) != 0)
    ereport(ERROR, errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
            errmsg("a cursor WITH HOLD would run with a superuser's rights"));
}

static Work work_of(Node* statement) {
  if (IsA(statement, CopyStmt))
    return WORK_ROWS;
  const bool defines =
      !IsA(statement, CreateTableAsStmt) && GetCommandLogLevel(statement) == LOGSTMT_DDL;
  return defines ? WORK_DEFINITION : WORK_QUERY;
}

static void note_owner_of_rows(const CopyStmt* copy) {
  const Oid table = copy->is_from ? RangeVarGetRelid(copy->relation, NoLock, true) : InvalidOid;
  const bool has_owner = OidIsValid(table) && !superuser_arg(owner_of_table(table));
  owner_of_rows = has_owner ? owner_of_table(table) : InvalidOid;
}

static void run_statement(PlannedStmt* plan, const char* text, bool is_read_only,
                          ProcessUtilityContext context, ParamListInfo parameters,
                          QueryEnvironment* environment, DestReceiver* receiver,
                          QueryCompletion* completion) {
  Node* statement = plan->utilityStmt;
  if (InLocalUserIdChange()) {
    // In the owner's own session, this would change nothing either.
    if (resets_user(statement))
      return;
    refuse_held_cursor(statement);
  }
  const bool copies = IsA(statement, CopyStmt);
  if (copies && has_rights_of_session())
    note_owner_of_rows((const CopyStmt*)statement);
  // What the code sets, such as the search path, must not steer the tool's next statement.
  const int settings = copies ? NewGUCNestLevel() : 0;
  RUN_AS(InvalidOid, work_of(statement),
         next_utility(plan, text, is_read_only, context, parameters, environment, receiver,
                      completion));
  if (copies)
    AtEOXact_GUC(false, settings);
}

void _PG_init(void) {  // NOLINT(bugprone-reserved-identifier,readability-identifier-naming)
  work = IsLogicalWorker() ? WORK_ROWS : WORK_QUERY;
  next_needs_call = needs_fmgr_hook;
  needs_fmgr_hook = needs_call;
  next_call = fmgr_hook;
  fmgr_hook = around_call;
  next_access = object_access_hook;
  object_access_hook = before_access;
  next_start = ExecutorStart_hook != NULL ? ExecutorStart_hook : standard_ExecutorStart;
  ExecutorStart_hook = start_query;
  next_run = ExecutorRun_hook != NULL ? ExecutorRun_hook : standard_ExecutorRun;
  ExecutorRun_hook = run_query;
  next_finish = ExecutorFinish_hook != NULL ? ExecutorFinish_hook : standard_ExecutorFinish;
  ExecutorFinish_hook = finish_query;
  next_utility = ProcessUtility_hook != NULL ? ProcessUtility_hook : standard_ProcessUtility;
  ProcessUtility_hook = run_statement;
}
