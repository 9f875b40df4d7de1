// Reads how far the standbys have come from the memory of the WAL senders and of the slots.
#include <postgres.h>

#include "replication/slot.h"
#include "replication/syncrep.h"
#include "replication/walsender_private.h"
#include "storage/lwlock.h"

#include "database/extension/common/standbys.h"

bool has_quorum(void) {
  return quorum_has_flushed(InvalidXLogRecPtr);
}

// Each statement asks this. Like a commit, it reads that one byte without the lock.
bool needs_no_standby(void) {
  return ((volatile WalSndCtlData*)WalSndCtl)->sync_standbys_status == SYNC_STANDBY_INIT;
}

bool quorum_has_flushed(XLogRecPtr position) {
  LWLockAcquire(SyncRepLock, LW_SHARED);
  const bool is_defined = (WalSndCtl->sync_standbys_status & SYNC_STANDBY_DEFINED) != 0;
  const bool has_flushed = WalSndCtl->lsn[SYNC_REP_WAIT_FLUSH] >= position;
  LWLockRelease(SyncRepLock);
  return is_defined && has_flushed;
}

bool all_slots_have_flushed(XLogRecPtr position) {
  bool all_have = true;
  LWLockAcquire(ReplicationSlotControlLock, LW_SHARED);
  for (int i = 0; i < max_replication_slots; i++) {
    const volatile ReplicationSlot* slot = &ReplicationSlotCtl->replication_slots[i];
    const XLogRecPtr reached = slot->data.restart_lsn;
    const bool is_standby = slot->in_use && SlotIsPhysical(slot) && reached != InvalidXLogRecPtr;
    if (is_standby && reached < position)
      all_have = false;
  }
  LWLockRelease(ReplicationSlotControlLock);
  return all_have;
}
