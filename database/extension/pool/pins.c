// Pins a client to its session, and limits how many clients of one pool are pinned.
//
// Advisory locks, temporary objects, held cursors and LISTEN cannot move. If all sessions were
// pinned, other clients would wait for ever, and they may hold what the pinned ones wait for. So
// there are two steps:
//
// 1. Before a statement makes such state, the session claims one of the pool's pins. If none is
//    left, the statement fails, and the client goes on.
// 2. After each transaction, the session looks at what it really has. That gives a pin back, or
//    finds state that no hook has foreseen. If no pin is left for that, it is too late to refuse
//    it. The client then gets the answer to its transaction, and is ended.
#include <postgres.h>

#include "access/genam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "access/transam.h"
#include "catalog/namespace.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_language.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_proc.h"
#include "miscadmin.h"
#include "storage/proc.h"
#include "utils/fmgroids.h"
#include "utils/guc_tables.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "database/extension/common/builtins.h"
#include "database/extension/common/hooks.h"
#include "database/extension/pool/cursors.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/pins.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/slots.h"

static uint32 pool_id;
static int32 most_pinned;

static bool is_pinned_for_good;
static bool is_beyond_limit;

// Temporary objects, cursors and channels. A look at them needs a transaction, so the last result
// is kept until a statement may have changed it.
static bool has_objects;
static bool objects_may_differ;

void pins_take_limit(uint32 pool, int32 limit) {
  Assert(pool != 0 && !is_pinned());
  pool_id = pool;
  most_pinned = limit;
}

uint32 id_of_pool(void) {
  return pool_id;
}

bool is_pinned(void) {
  return own_slot()->pinned_by != 0;
}

bool has_lasting_pin(void) {
  return is_pinned_for_good;
}

void pin_for_good(void) {
  is_pinned_for_good = true;
}

// ---- 1. Before a statement ----

static int count_pins_of_pool(void) {
  int count = 0;
  for (int i = 0; i < MaxBackends; i++) {
    if (slot_of(i)->pinned_by == pool_id)
      count++;
  }
  return count;
}

// Each session counts itself first, so two cannot both take the last pin. The caller must give it
// back if the result is false.
static bool take_pin(int limit) {
  own_slot()->pinned_by = pool_id;
  pg_memory_barrier();
  return count_pins_of_pool() <= limit;
}

static void refuse_pin(int level, const char* what) {
  ereport(
      level, errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
      errmsg("%s needs a session of its own, but %d clients of this node's pool already have one",
             what, most_pinned),
      errhint("Raise max_connections, or let fewer clients hold advisory locks, temporary "
              "tables, cursors or LISTEN at a time."));
}

// Comes before the wait for a lock, so that waiting clients cannot take all sessions either.
static void claim_pin(const char* what) {
  if (is_pinned())
    return;
  if (!take_pin(most_pinned)) {
    own_slot()->pinned_by = 0;
    refuse_pin(ERROR, what);
  }
  // A planned stop does not wait for a pinned client, so the pool must know at once.
  report_status(STATUS_PINNED);
  flush_reports();
}

static bool connects_dblink(Oid function) {
  if (function < FirstNormalObjectId)
    return false;
  HeapTuple row = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
  if (!HeapTupleIsValid(row))
    return false;
  const FormData_pg_proc* found = (Form_pg_proc)GETSTRUCT(row);
  const char* prefix = "dblink_connect";
  const bool connects = found->prolang == ClanguageId &&
                        strncmp(NameStr(found->proname), prefix, strlen(prefix)) == 0;
  ReleaseSysCache(row);
  return connects;
}

static void before_function(Oid function) {
  switch (function) {
    case F_PG_ADVISORY_LOCK_INT8:
    case F_PG_ADVISORY_LOCK_INT4_INT4:
    case F_PG_ADVISORY_LOCK_SHARED_INT8:
    case F_PG_ADVISORY_LOCK_SHARED_INT4_INT4:
    case F_PG_TRY_ADVISORY_LOCK_INT8:
    case F_PG_TRY_ADVISORY_LOCK_INT4_INT4:
    case F_PG_TRY_ADVISORY_LOCK_SHARED_INT8:
    case F_PG_TRY_ADVISORY_LOCK_SHARED_INT4_INT4:
      claim_pin("an advisory lock");
      break;
    case F_SETSEED:
    case F_PG_BACKUP_START:
    case F_PG_CREATE_LOGICAL_REPLICATION_SLOT:  // it may be temporary
    case F_PG_CREATE_PHYSICAL_REPLICATION_SLOT:
    case F_PG_COPY_LOGICAL_REPLICATION_SLOT_NAME_NAME:
    case F_PG_COPY_LOGICAL_REPLICATION_SLOT_NAME_NAME_BOOL:
    case F_PG_COPY_LOGICAL_REPLICATION_SLOT_NAME_NAME_BOOL_NAME:
    case F_PG_COPY_PHYSICAL_REPLICATION_SLOT_NAME_NAME:
    case F_PG_COPY_PHYSICAL_REPLICATION_SLOT_NAME_NAME_BOOL:
    case F_PG_REPLICATION_ORIGIN_SESSION_SETUP:
      claim_pin("this function");
      pin_for_good();
      break;
    default:
      if (connects_dblink(function)) {
        claim_pin("this function");
        pin_for_good();
      }
  }
}

static Oid temporary_schema(void) {
  Oid schema;
  Oid toast_schema;
  GetTempNamespaceState(&schema, &toast_schema);
  return schema;
}

// Each temporary object depends on the session's temporary schema.
static int count_temporary_objects(void) {
  const Oid schema = temporary_schema();
  if (!OidIsValid(schema))
    return 0;
  ScanKeyData keys[2];
  ScanKeyInit(&keys[0], Anum_pg_depend_refclassid, BTEqualStrategyNumber, F_OIDEQ,
              ObjectIdGetDatum(NamespaceRelationId));
  ScanKeyInit(&keys[1], Anum_pg_depend_refobjid, BTEqualStrategyNumber, F_OIDEQ,
              ObjectIdGetDatum(schema));
  Relation dependencies = table_open(DependRelationId, AccessShareLock);
  SysScanDesc scan = systable_beginscan(dependencies, DependReferenceIndexId, true, SnapshotSelf,
                                        lengthof(keys), keys);
  int count = 0;
  while (HeapTupleIsValid(systable_getnext(scan)))
    count++;
  systable_endscan(scan);
  table_close(dependencies, AccessShareLock);
  return count;
}

static bool ends_with_transaction(const Node* statement) {
  if (IsA(statement, CreateStmt))
    return ((const CreateStmt*)statement)->oncommit == ONCOMMIT_DROP;
  if (IsA(statement, CreateTableAsStmt))
    return ((const CreateTableAsStmt*)statement)->into->onCommit == ONCOMMIT_DROP;
  return false;
}

// Many statements can make a temporary object, for example through the search path. So they are
// counted. The error after the statement undoes it.
static void run_definition(Utility* utility) {
  if (is_pinned() || ends_with_transaction(utility->statement)) {
    run_utility(utility);
    return;
  }
  const int count_before = count_temporary_objects();
  run_utility(utility);
  if (count_temporary_objects() > count_before)
    claim_pin("a temporary object");
}

static void before_statement(const Node* statement) {
  switch (nodeTag(statement)) {
    case T_TransactionStmt:
    case T_FetchStmt:
      break;
    case T_VariableSetStmt: {
      const char* name = ((const VariableSetStmt*)statement)->name;
      if (name != NULL && strcmp(name, "seed") == 0)
        claim_pin("a seed");
      break;
    }
    case T_ListenStmt:
      objects_may_differ = true;
      claim_pin("LISTEN");
      break;
    case T_DeclareCursorStmt:
      objects_may_differ = true;
      // A session of local reads belongs to no pool, and its cursors move: see cursors.c.
      if ((((const DeclareCursorStmt*)statement)->options & CURSOR_OPT_HOLD) != 0 && pool_id != 0)
        claim_pin("a cursor WITH HOLD");
      break;
    case T_LoadStmt:
      claim_pin("LOAD");
      pin_for_good();
      break;
    default:
      objects_may_differ = true;
  }
}

static void around_utility(Utility* utility) {
  before_statement(utility->statement);
  if (utility->defines)
    run_definition(utility);
  else
    run_utility(utility);
}

// ---- 2. After a transaction ----

static GucRealAssignHook assign_seed;

// PostgreSQL takes no seed back, not even that of SET LOCAL. `is_new` points to 0 when the setting
// is only restored, which seeds nothing.
static void follow_seed(double seed, void* is_new) {
  if (*(const int*)is_new)
    pin_for_good();
  assign_seed(seed, is_new);
}

// Between two transactions, only the locks of the session are left.
static bool holds_locks(void) {
  for (int i = 0; i < NUM_LOCK_PARTITIONS; i++) {
    if (!dlist_is_empty(&MyProc->myProcLocks[i]))
      return true;
  }
  return false;
}

static bool find_objects(void) {
  need_transaction();
  return count_temporary_objects() > 0 || texts_from_builtin(F_PG_LISTENING_CHANNELS) != NIL ||
         portals_outside_entry() != NIL;
}

void pins_review(Unreported unreported) {
  // The reports may have taken locks of their own.
  end_transaction();
  const bool has_locks = holds_locks();
  // A channel or a cursor has claimed a pin, and a temporary object has made its schema.
  if (objects_may_differ && (is_pinned() || OidIsValid(temporary_schema())))
    has_objects = find_objects();
  objects_may_differ = false;

  const bool has_own_reason =
      is_pinned_for_good || has_objects || has_locks || unreported == UNREPORTED_TOO_LARGE;
  if (!has_own_reason && unreported == UNREPORTED_NOTHING) {
    own_slot()->pinned_by = 0;
    is_beyond_limit = false;
  } else if (!is_pinned()) {
    // A client that is pinned through no fault of its own may go a quarter beyond the limit.
    const int limit = has_own_reason ? most_pinned : most_pinned + most_pinned / 4;
    is_beyond_limit = !take_pin(limit);
  }
}

void pins_enforce_limit(void) {
  if (!is_beyond_limit)
    return;
  // No other client may get this session before it has ended.
  Assert(is_pinned());
  pq_flush();
  refuse_pin(FATAL, "this client's state");
}

void pins_begin_session(void) {
  struct config_real* seed = (struct config_real*)find_option("seed", false, false, ERROR);
  Assert(seed->gen.vartype == PGC_REAL && seed->assign_hook != NULL);
  assign_seed = seed->assign_hook;
  seed->assign_hook = follow_seed;
  add_hooks((Hooks){.before_function = before_function, .around_utility = around_utility});
}
