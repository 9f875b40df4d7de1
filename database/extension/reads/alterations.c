// An "alteration" is whatever takes an ACCESS EXCLUSIVE lock, and so would have waited for a
// reader. The catalogs do not show each one: a migration may lock a table and only update its rows.
//
// The primary notes such locks just before their commit. That leaves out those of a migration that
// is rolled back, and those with which VACUUM shortens a table. A standby notes each one that it
// replays, and leaves the decision to the primary.
#include <postgres.h>

#include "access/xlog.h"
#include "access/xlog_internal.h"
#include "common/hashfn.h"
#include "miscadmin.h"
#include "storage/lock.h"
#include "storage/spin.h"
#include "storage/standbydefs.h"

#include "database/extension/common/hooks.h"
#include "database/extension/common/shared_memory.h"
#include "database/extension/leases/leases.h"
#include "database/extension/pool/locks.h"
#include "database/extension/reads/alterations.h"

#define PLACES 65536

// A table is taken for altered in error only if two others with its place both were.
typedef struct {
  Oid database;
  Oid table;
  XLogRecPtr position;
  XLogRecPtr position_of_others;  // that had this place before
} Place;

typedef struct {
  uint64 run;
  slock_t lock;
  Place places[PLACES];
} Alterations;

static Alterations* alterations;  // in shared memory

static Place* place_of(Oid database, Oid table) {
  return &alterations->places[(murmurhash32(database) + table) % PLACES];
}

static void note_alteration(Oid database, Oid table, XLogRecPtr position) {
  Place* place = place_of(database, table);
  SpinLockAcquire(&alterations->lock);
  if (place->database != database || place->table != table)
    place->position_of_others = Max(place->position_of_others, place->position);
  place->database = database;
  place->table = table;
  place->position = position;
  SpinLockRelease(&alterations->lock);
}

bool is_altered_after(Oid table, XLogRecPtr position) {
  SpinLockAcquire(&alterations->lock);
  const Place place = *place_of(MyDatabaseId, table);
  SpinLockRelease(&alterations->lock);
  const bool is_own = place.database == MyDatabaseId && place.table == table;
  return (is_own ? place.position : place.position_of_others) > position;
}

// The position lies behind the records of the locks, and not behind the start of the commit's.
static void note_own_locks(XactEvent event, void* unused) {
  const bool has_locked = (MyXactFlags & XACT_FLAGS_ACQUIREDACCESSEXCLUSIVELOCK) != 0;
  if (!is_before_commit(event) || !has_locked)
    return;
  const XLogRecPtr position = GetXLogInsertEndRecPtr();
  const List* locked = append_locked_relations(NIL, LOCKBIT_ON(AccessExclusiveLock));
  foreach_oid (table, locked)
    note_alteration(MyDatabaseId, table, position);
}

static void (*redo_unchanged)(XLogReaderState* record);

static void redo_and_note(XLogReaderState* record) {
  if ((XLogRecGetInfo(record) & ~XLR_INFO_MASK) == XLOG_STANDBY_LOCK) {
    const xl_standby_locks* all = (const xl_standby_locks*)XLogRecGetData(record);
    for (int i = 0; i < all->nlocks; i++)
      note_alteration(all->locks[i].dbOid, all->locks[i].relOid, record->EndRecPtr);
  }
  redo_unchanged(record);
}

uint64 alterations_run(void) {
  return alterations->run;
}

static void begin_run(void) {
  alterations->run = boot_time();
  SpinLockInit(&alterations->lock);
}

// The WAL may now end before some of the positions.
void alterations_reset_after_crash(void) {
  memset(alterations, 0, sizeof(Alterations));
  begin_run();
}

void alterations_start_server(void) {
  alterations = map_shared(sizeof(Alterations));
  begin_run();
  RegisterXactCallback(note_own_locks, NULL);
  redo_unchanged = RmgrTable[RM_STANDBY_ID].rm_redo;
  RmgrTable[RM_STANDBY_ID].rm_redo = redo_and_note;
}
