// Reads this session's own locks.
//
// No hook sees each use of a relation, for example the nextval() of an identity column. But each
// use takes a lock, and keeps it until the transaction ends. pg_locks would copy the locks of all
// sessions, which is too slow for the end of each transaction.
#include <postgres.h>

#include "access/transam.h"
#include "storage/lmgr.h"
#include "storage/proc.h"

#include "database/extension/common/majors.h"
#include "database/extension/pool/locks.h"

static bool has_weak_lock(Oid relation, LOCKMASK modes) {
  for (LOCKMODE mode = AccessShareLock; mode <= RowExclusiveLock; mode++) {
    if ((modes & LOCKBIT_ON(mode)) != 0 && CheckRelationOidLockedByMe(relation, mode, false))
      return true;
  }
  return false;
}

// The first few weak locks of a session are only noted in its PGPROC. A slot there keeps its
// relation after the lock is released.
static List* append_fast_locks(List* relations, LOCKMASK modes) {
  const int slots = count_fast_lock_slots();
  for (int i = 0; i < slots; i++) {
    const Oid relation = MyProc->fpRelId[i];
    if (relation >= FirstNormalObjectId && has_weak_lock(relation, modes))
      relations = lappend_oid(relations, relation);
  }
  return relations;
}

static List* append_partition(List* relations, int partition, LOCKMASK modes) {
  LWLockAcquire(LockHashPartitionLockByIndex(partition), LW_SHARED);
  dlist_iter each;
  dlist_foreach (each, &MyProc->myProcLocks[partition]) {
    const PROCLOCK* held = dlist_container(PROCLOCK, procLink, each.cur);
    const LOCKTAG* tag = &held->tag.myLock->tag;
    if (tag->locktag_type == LOCKTAG_RELATION && (held->holdMask & modes) != 0)
      relations = lappend_oid(relations, tag->locktag_field2);
  }
  LWLockRelease(LockHashPartitionLockByIndex(partition));
  return relations;
}

// Another session may move a fast lock into the shared table at any time. Its slot still names it.
List* append_locked_relations(List* relations, LOCKMASK modes) {
  relations = append_fast_locks(relations, modes);
  for (int i = 0; i < NUM_LOCK_PARTITIONS; i++) {
    if (!dlist_is_empty(&MyProc->myProcLocks[i]))
      relations = append_partition(relations, i, modes);
  }
  return relations;
}
