// Sets PostgreSQL's hooks, and passes each event to the parts of the module.
#include "module.h"

#include <arpa/inet.h>
#include <sys/mman.h>

#include "access/transam.h"
#include "access/xlog.h"
#include "executor/executor.h"
#include "libpq/auth.h"
#include "miscadmin.h"
#include "replication/walsender.h"
#include "storage/ipc.h"
#include "storage/proc.h"
#include "tcop/utility.h"

#define POOL_ADDRESS FLUXPG_FROM_POOLS

Shared* shared;

volatile Slot* own_slot(void) { return &shared->slots[MyProc - ProcGlobal->allProcs]; }

void* map_shared(size_t size) {
  void* memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) ereport(FATAL, errmsg("fluxpg's module gets no shared memory: %m"));
  return memory;
}

static void follow_transaction(XactEvent event, void* unused) {
  sequences_follow_transaction(event);
  logins_follow_transaction(event);
  changes_follow_transaction(event);
  drops_follow_transaction(event);
  importing_follow_transaction();
  reads_follow_transaction(event);
  commits_follow_transaction(event);
}

static void start_server(void) {
  const size_t slots = sizeof(Slot) * MaxBackends;
  reads_start_server();
  if (shared != NULL) {  // after a crash
    memset((void*)shared->slots, 0, slots);
    return;
  }
  shared = map_shared(sizeof(Shared) + slots);
  pg_atomic_init_u64(&shared->changes, 0);
  // `pg_ctl restart` runs the program that the postmaster is about to note in postmaster.opts. All else uses only this path's folder.
  strlcat(my_exec_path, "-with-module", MAXPGPATH);
  testimony_start_server();
  commits_start_server();
  creation_start_server();
  following_start_server();
  traffic_start_server();
  RegisterXactCallback(follow_transaction, NULL);
  RegisterSubXactCallback(drops_follow_subtransaction, NULL);
}

static void begin_session(Port* port, int status) {
  creation_begin_session(port);
  if (status != STATUS_OK) return;
  const struct sockaddr_in* peer = (const struct sockaddr_in*)&port->raddr.addr;
  const bool from_pool = peer->sin_family == AF_INET && peer->sin_addr.s_addr == inet_addr(POOL_ADDRESS) && !am_walsender;
  const bool pooled = reads_begin_session(port) || from_pool;
  commits_begin_session();
  changes_begin_session();
  traffic_begin_session(port);  // first, so that it does not count the answers that pool/session.c holds back
  const bool kept = pooled && kept_begin_session(port);
  if (pooled && !kept)
    ereport(FATAL, errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
            errmsg("this pool works as those of fluxpg 0.3.0 do, which the primary no longer serves; update by way of 0.4.0"));
  logins_begin_session(port->user_name, pooled);
}

static void start_query(QueryDesc* query, int flags) {
  reads_before_query(query->plannedstmt);
  check_pool_client();
  importing_before_statement();
  standard_ExecutorStart(query, flags);
}

// A client can also call a function without any statement.
static void access_object(ObjectAccessType access, Oid catalog, Oid object, int part, void* details) {
  if (access == OAT_FUNCTION_EXECUTE) reads_before_function(object);
  if (access == OAT_FUNCTION_EXECUTE) check_pool_client();
  if (access == OAT_FUNCTION_EXECUTE) importing_before_statement();
  if (access == OAT_FUNCTION_EXECUTE) kept_before_function(object);
  habits_access_object(access, catalog);
  drops_access_object(access, catalog, object, part);
}

// Patroni and fluxpgd read only catalogs, so they never wait here.
#if PG_VERSION_NUM < 160000
static bool open_tables(List* tables, bool reports) {
#else
static bool open_tables(List* tables, List* permissions, bool reports) {
#endif
  ListCell* each;
  foreach (each, tables) {
    if (lfirst_node(RangeTblEntry, each)->relid >= FirstNormalObjectId) await_inherited_commits();
  }
  return true;
}

static bool ends_prepared_transaction(const Node* statement) {
  if (!IsA(statement, TransactionStmt)) return false;
  const TransactionStmtKind kind = ((const TransactionStmt*)statement)->kind;
  return kind == TRANS_STMT_COMMIT_PREPARED || kind == TRANS_STMT_ROLLBACK_PREPARED;
}

// What the module needs to know of a statement after it has run. A statement that ends its transaction, such as a CALL that rolls back,
// may free its own plan. So this is decided beforehand, and points to nothing in the plan.
typedef struct {
  Change change;
  bool alters_system;
  bool vacuums;
  RoleSpec* locked_role;
} Effects;

static Effects effects_of(const Node* statement, bool defines) {
  return (Effects){.change = defines ? change_by(statement) : CHANGES_NOTHING,
                   .alters_system = habits_alters_system(statement),
                   .vacuums = IsA(statement, VacuumStmt),
                   .locked_role = logins_copy_locked_role(statement)};
}

static void run_utility(PlannedStmt* plan, const char* text, bool read_only_tree, ProcessUtilityContext context, ParamListInfo values,
                        QueryEnvironment* environment, DestReceiver* receiver, QueryCompletion* completion) {
  Node* statement = plan->utilityStmt;
  const volatile bool commits = ends_prepared_transaction(statement);
  const bool defines = context != PROCESS_UTILITY_SUBCOMMAND && is_definition(statement);
  const int temporary = MyXactFlags & XACT_FLAGS_ACCESSEDTEMPNAMESPACE;
  reads_before_query(plan);
  check_pool_client();
  if (!IsA(statement, TransactionStmt) && !IsA(statement, VariableSetStmt)) importing_before_statement();
  if (commits || defines) await_inherited_commits();
  if (defines) habits_before_statement(statement);
  if (defines) vacate_before_statement(statement);
  kept_before_statement(statement, defines);
  const Effects effects = effects_of(statement, defines);
  PG_TRY();
  {
    if (commits) reads_before_commit();
    if (commits) hold_signals();
    if (defines) MyXactFlags &= ~XACT_FLAGS_ACCESSEDTEMPNAMESPACE;
    standard_ProcessUtility(plan, text, read_only_tree, context, values, environment, receiver, completion);
    if (commits) reads_after_commit(XactLastRecEnd);
    changes_after_statement(effects.change, (MyXactFlags & XACT_FLAGS_ACCESSEDTEMPNAMESPACE) != 0);
  }
  PG_FINALLY();
  {
    if (defines) MyXactFlags |= temporary;
    if (commits) release_signals(false);
  }
  PG_END_TRY();
  kept_after_statement(defines);
  if (effects.alters_system) habits_warn_of_alter_system();
  if (effects.vacuums) reads_after_vacuum();
  if (effects.locked_role != NULL) logins_lock_role(effects.locked_role);
}

// Runs before main(), so no hook is set yet, and nothing of PostgreSQL may be called.
static void __attribute__((constructor)) load(void) {
  unsetenv("LD_PRELOAD");  // other programs, such as the archive's, could not load this library
  check_server_version();
  shmem_startup_hook = start_server;
  ClientAuthentication_hook = begin_session;
  ExecutorStart_hook = start_query;
  ExecutorCheckPerms_hook = open_tables;
  ProcessUtility_hook = run_utility;
  object_access_hook = access_object;
  certificate_load();
  testimony_load();
}
