// Holds the shared memory of the leases. reads/waits.c explains why local reads are never stale.
#include <postgres.h>

#include <time.h>
#include <unistd.h>

#include "access/xlog.h"
#include "miscadmin.h"

#include "database/extension/common/shared_memory.h"
#include "database/extension/leases/leases.h"

Leases* leases;
bool gives_leases;

// Unlike the monotonic clock, this one goes on while the machine is suspended.
int64 boot_time(void) {
  struct timespec now;
  clock_gettime(CLOCK_BOOTTIME, &now);
  return now.tv_sec * 1000 * MILLISECOND + now.tv_nsec / 1000;
}

Process* own_process(void) {
  return &leases->processes[own_process_index()];
}

void raise_to(pg_atomic_uint64* value, uint64 least) {
  uint64 seen = pg_atomic_read_u64(value);
  while (seen < least) {
    // A failure reads the value again.
    if (pg_atomic_compare_exchange_u64(value, &seen, least))
      return;
  }
}

bool holder_has_flushed(const Lease* lease, XLogRecPtr position) {
  Assert(lease->receiver != 0 && lease->sender >= 0 && lease->sender < MaxBackends);
  Process* sender = &leases->processes[lease->sender];
  const XLogRecPtr flushed = pg_atomic_read_u64(&sender->flushed);
  // The number is read last, because another sender may have taken this one's place.
  pg_read_barrier();
  return flushed >= position && pg_atomic_read_u64(&sender->receiver) == lease->receiver;
}

// Most commits are flushed before they are visible. Each other one is either counted, or has raised
// unflushed_end before it stopped being counted.
XLogRecPtr shown_position(void) {
  Assert(!RecoveryInProgress());
  if (pg_atomic_read_u32(&leases->unflushed_commits) > 0)
    return GetXLogInsertEndRecPtr();
  pg_read_barrier();
  const XLogRecPtr flushed = GetFlushRecPtr(NULL);
  const XLogRecPtr unflushed = pg_atomic_read_u64(&leases->unflushed_end);
  return Max(flushed, unflushed);
}

void leases_reset_after_crash(void) {
  SpinLockInit(&leases->lock);
  ConditionVariableInit(&leases->progress);
  pg_atomic_init_u32(&leases->unflushed_commits, 0);
  pg_atomic_init_u64(&leases->unflushed_end, InvalidXLogRecPtr);
  pg_atomic_init_u64(&leases->own_receiver, 0);
  memset(leases->processes, 0, sizeof(Process) * MaxBackends);
}

void leases_start_server(void) {
  leases = map_shared(sizeof(Leases) + sizeof(Process) * MaxBackends);
  gives_leases = access(FLUXPG_LOCAL_READS_MARK, F_OK) == 0;
  // This server may have given leases just before it was started again.
  pg_atomic_init_u64(&leases->old_leases_end, gives_leases ? boot_time() + LEASE_LASTS : 0);
  pg_atomic_init_u64(&leases->old_primary_lease_ends, 0);
  pg_atomic_init_u64(&leases->last_lease_ends, 0);
  leases_reset_after_crash();
}
