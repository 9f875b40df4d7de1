// Knows whether a client has state that cannot move to another session, and limits how many clients of one pool may have such state.
#include "pool.h"

#include "access/genam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "catalog/namespace.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_language.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_proc.h"
#include "miscadmin.h"
#include "storage/proc.h"
#include "utils/fmgroids.h"
#include "utils/snapmgr.h"

static uint32 pool_id;
static int32 most_pinned;
static bool for_good;
static bool has_objects, objects_may_differ;  // temporary objects, cursors and channels
static int temporary_before = -1;             // the running definition; -1: it cannot add any that last

void pins_take_limit(uint32 pool, int32 limit) { pool_id = pool, most_pinned = limit; }

bool is_pinned(void) { return own_slot()->pinned_by != 0; }

void pin_for_good(void) { for_good = true; }

static GucRealAssignHook assign_seed;

// PostgreSQL takes no seed back, not even that of SET LOCAL. `is_new` is false when a setting is only restored.
static void follow_seed(double seed, void* is_new) {
  for_good = for_good || *(const int*)is_new;
  assign_seed(seed, is_new);
}

void pins_begin_session(void) {
  struct config_real* seed = (struct config_real*)find_option("seed", false, false, ERROR);
  assign_seed = seed->assign_hook;
  seed->assign_hook = follow_seed;
}

// Comes before the wait for a lock, so that waiting clients cannot take all sessions either.
static void claim(const char* what) {
  if (is_pinned()) return;
  own_slot()->pinned_by = pool_id;
  pg_memory_barrier();
  int pinned = 0;
  for (int i = 0; i < MaxBackends; ++i) pinned += shared->slots[i].pinned_by == pool_id;
  if (pinned > most_pinned) {
    own_slot()->pinned_by = 0;
    ereport(ERROR, errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
            errmsg("%s needs a session of its own, but %d clients of this node's pool already have one", what, most_pinned),
            errhint("Raise max_connections, or let fewer clients hold advisory locks, temporary tables, cursors or LISTEN at a time."));
  }
  report_status_now();
}

// `row` describes a function that is not built in.
void pins_before_function(Oid function, HeapTuple row) {
  switch (function) {
    case F_PG_ADVISORY_LOCK_INT8:
    case F_PG_ADVISORY_LOCK_INT4_INT4:
    case F_PG_ADVISORY_LOCK_SHARED_INT8:
    case F_PG_ADVISORY_LOCK_SHARED_INT4_INT4:
    case F_PG_TRY_ADVISORY_LOCK_INT8:
    case F_PG_TRY_ADVISORY_LOCK_INT4_INT4:
    case F_PG_TRY_ADVISORY_LOCK_SHARED_INT8:
    case F_PG_TRY_ADVISORY_LOCK_SHARED_INT4_INT4:
      return claim("an advisory lock");
    case F_SETSEED:
    case F_PG_BACKUP_START:
    case F_PG_CREATE_LOGICAL_REPLICATION_SLOT:  // it may be temporary
    case F_PG_CREATE_PHYSICAL_REPLICATION_SLOT:
    case F_PG_REPLICATION_ORIGIN_SESSION_SETUP:
      break;
    default: {
      const Form_pg_proc own = row == NULL ? NULL : (Form_pg_proc)GETSTRUCT(row);
      if (own == NULL || own->prolang != ClanguageId || strncmp(NameStr(own->proname), "dblink_connect", strlen("dblink_connect")) != 0)
        return;
    }
  }
  claim("this function");
  for_good = true;
}

static int count_temporary_objects(void) {
  Oid schema, of_toast;
  GetTempNamespaceState(&schema, &of_toast);
  if (schema == InvalidOid) return 0;
  ScanKeyData keys[2];
  ScanKeyInit(&keys[0], Anum_pg_depend_refclassid, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(NamespaceRelationId));
  ScanKeyInit(&keys[1], Anum_pg_depend_refobjid, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(schema));
  const Relation dependencies = table_open(DependRelationId, AccessShareLock);
  const SysScanDesc scan = systable_beginscan(dependencies, DependReferenceIndexId, true, SnapshotSelf, lengthof(keys), keys);
  int count = 0;
  while (HeapTupleIsValid(systable_getnext(scan))) ++count;
  systable_endscan(scan);
  table_close(dependencies, AccessShareLock);
  return count;
}

static bool ends_with_transaction(const Node* statement) {
  if (IsA(statement, CreateStmt)) return ((const CreateStmt*)statement)->oncommit == ONCOMMIT_DROP;
  return IsA(statement, CreateTableAsStmt) && ((const CreateTableAsStmt*)statement)->into->onCommit == ONCOMMIT_DROP;
}

void pins_before_statement(const Node* statement, bool defines) {
  if (!IsA(statement, VariableSetStmt) && !IsA(statement, FetchStmt)) objects_may_differ = true;
  if (IsA(statement, ListenStmt)) claim("LISTEN");
  if (IsA(statement, DeclareCursorStmt) && (((const DeclareCursorStmt*)statement)->options & CURSOR_OPT_HOLD) != 0)
    claim("a cursor WITH HOLD");
  const char* setting = IsA(statement, VariableSetStmt) ? ((const VariableSetStmt*)statement)->name : NULL;
  if (setting != NULL && strcmp(setting, "seed") == 0) claim("a seed");
  if (IsA(statement, LoadStmt)) claim("LOAD"), for_good = true;
  if (defines) temporary_before = is_pinned() || ends_with_transaction(statement) ? -1 : count_temporary_objects();
}

void pins_after_statement(void) {
  if (temporary_before >= 0 && count_temporary_objects() > temporary_before) claim("a temporary object");
  temporary_before = -1;
}

// Between two transactions, only the session's locks are left.
static bool holds_locks(void) {
  for (int i = 0; i < NUM_LOCK_PARTITIONS; ++i) {
    if (!dlist_is_empty(&MyProc->myProcLocks[i])) return true;
  }
  return false;
}

// What no hook has foreseen pins the session, too, even beyond the limit.
void pins_review(bool waits_for_state) {
  const bool is_locking = holds_locks();
  Oid schema, of_toast;
  GetTempNamespaceState(&schema, &of_toast);
  if (objects_may_differ && (is_pinned() || schema != InvalidOid)) {
    need_transaction();
    has_objects = count_temporary_objects() > 0 || texts_from(F_PG_LISTENING_CHANNELS) != NIL || texts_from(F_PG_CURSOR) != NIL;
  }
  objects_may_differ = false;
  temporary_before = -1;
  own_slot()->pinned_by = for_good || has_objects || is_locking || waits_for_state ? pool_id : 0;
}
