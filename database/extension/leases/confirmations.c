// Tells the next primary of a lease, by an empty record in the WAL.
//
// A failover keeps all that a quorum has flushed. So the next primary replays the record, and does
// so after the lease has begun. It then commits nothing for as long as a lease lasts: see
// reads/waits.c. A primary that is cut off gets no confirmation, and so no lease.
#include <postgres.h>

#include "access/xlog.h"
#include "access/xloginsert.h"
#include "access/xlogrecovery.h"
#include "catalog/pg_control.h"
#include "utils/wait_event.h"

#include "database/extension/common/standbys.h"
#include "database/extension/leases/confirmations.h"

// The one byte of the record. A standby of 0.6.0 ignores it, and waits out both kinds in full.
#define FOR_STANDBY 0
#define FOR_PRIMARY 1

// ---- On the primary ----

// The record makes no checkpoint and no archived segment due.
static XLogRecPtr write_empty_record(char kind) {
  XLogBeginInsert();
  XLogRegisterData(&kind, sizeof(kind));
  XLogSetRecordFlags(XLOG_MARK_UNIMPORTANT);
  const XLogRecPtr end = XLogInsert(RM_XLOG_ID, XLOG_NOOP);
  XLogFlush(end);
  // The record belongs to no transaction, so the next one has nothing to commit.
  XactLastRecEnd = InvalidXLogRecPtr;
  return end;
}

bool confirm_lease(const Lease* holder, int64 deadline) {
  const XLogRecPtr record = write_empty_record(holder == NULL ? FOR_PRIMARY : FOR_STANDBY);
  bool is_confirmed;
  ConditionVariablePrepareToSleep(&leases->progress);
  for (;;) {
    const bool holder_has_it = holder == NULL || holder_has_flushed(holder, record);
    is_confirmed = holder_has_it && quorum_has_flushed(record);
    const int64 left = deadline - boot_time();
    if (is_confirmed || left <= 0)
      break;
    ConditionVariableTimedSleep(&leases->progress, left / MILLISECOND + 1, PG_WAIT_EXTENSION);
  }
  ConditionVariableCancelSleep();
  return is_confirmed;
}

// ---- On the standby ----

static bool is_for_primary(XLogReaderState* record) {
  return XLogRecGetDataLen(record) == 1 && *XLogRecGetData(record) == FOR_PRIMARY;
}

// A primary's own lease ends with its sessions. So neither a switchover, whose last record is the
// checkpoint of the stop, nor a primary that recovers from its own crash has to wait for it.
void note_replayed_lease(XLogReaderState* record) {
  const uint8 type = XLogRecGetInfo(record) & ~XLR_INFO_MASK;
  if (type == XLOG_CHECKPOINT_SHUTDOWN)
    pg_atomic_write_u64(&leases->old_primary_lease_ends, 0);
  if (type != XLOG_NOOP)
    return;
  const int64 end = boot_time() + LEASE_LASTS;
  if (!is_for_primary(record))
    pg_atomic_write_u64(&leases->old_leases_end, end);
  else if (StandbyMode)
    pg_atomic_write_u64(&leases->old_primary_lease_ends, end);
}
