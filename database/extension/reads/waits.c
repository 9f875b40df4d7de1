// Lets the primary's commits wait for the leases, and its statements for the commits that a standby has shown first.
#include "reads.h"

#include "access/xlog.h"
#include "miscadmin.h"
#include "replication/syncrep.h"
#include "replication/walsender.h"
#include "storage/latch.h"
#include "utils/wait_event.h"

#define FIRST_BAR (5000 * MILLISECOND)
#define LONGEST_BAR (300000 * MILLISECOND)
#define FORGIVEN_AFTER (600000 * MILLISECOND)
#define VISIBLE_WITHIN (1000 * MILLISECOND)

static bool is_committing, is_unflushed;

void raise_to(pg_atomic_uint64* value, uint64 least) {
  for (uint64 seen = pg_atomic_read_u64(value); seen < least && !pg_atomic_compare_exchange_u64(value, &seen, least);) continue;
}

// The number is read last, because the sender's place may go to another one.
bool has_flushed(const Lease* lease, XLogRecPtr position) {
  Process* sender = &leases->processes[lease->sender];
  const XLogRecPtr flushed = pg_atomic_read_u64(&sender->flushed);
  pg_read_barrier();
  return flushed >= position && pg_atomic_read_u64(&sender->receiver) == lease->receiver;
}

// At or after the end of each commit that is visible.
XLogRecPtr shown_position(void) {
  const bool is_unknown = pg_atomic_read_u32(&leases->unflushed_commits) > 0;
  pg_read_barrier();
  return is_unknown ? GetXLogInsertEndRecPtr() : Max(GetFlushRecPtr(NULL), pg_atomic_read_u64(&leases->unflushed_end));
}

static void bar(Holder* holder) {
  const int64 now = boot_time();
  SpinLockAcquire(&leases->lock);
  const bool is_new = now >= holder->barred_until, is_forgiven = holder->barred_for == 0 || now - holder->barred_until > FORGIVEN_AFTER;
  if (is_new) holder->barred_for = is_forgiven ? FIRST_BAR : Min(2 * holder->barred_for, LONGEST_BAR);
  if (is_new) holder->barred_until = now + holder->barred_for;
  SpinLockRelease(&leases->lock);
}

// Raises no error: the transaction has committed.
static void await_holders(XLogRecPtr commit) {
  const int64 began = boot_time();
  pg_memory_barrier();
  if (began >= (int64)pg_atomic_read_u64(&leases->last_lease_ends)) return;
  Lease given[MOST_HOLDERS];
  SpinLockAcquire(&leases->lock);
  for (int i = 0; i < MOST_HOLDERS; ++i) given[i] = leases->holders[i].lease;
  SpinLockRelease(&leases->lock);
  HOLD_INTERRUPTS();
  for (int64 now = began;; now = boot_time()) {
    ConditionVariablePrepareToSleep(&leases->progress);
    int64 wakes = PG_INT64_MAX;
    for (int i = 0; i < MOST_HOLDERS; ++i) {
      if (now >= given[i].until || has_flushed(&given[i], commit)) continue;
      if (now >= began + LATE) bar(&leases->holders[i]);
      wakes = Min(wakes, now < began + LATE ? Min(given[i].until, began + LATE) : given[i].until);
    }
    if (wakes == PG_INT64_MAX) break;
    // ConditionVariableTimedSleep() would exit with the postmaster, which is a PANIC in the middle of a commit.
    const int events = WL_LATCH_SET | WL_TIMEOUT | WL_POSTMASTER_DEATH;
    if (WaitLatch(MyLatch, events, (wakes - now) / MILLISECOND + 1, WAIT_EVENT_SYNC_REP) & WL_POSTMASTER_DEATH) pg_usleep(wakes - now);
    ResetLatch(MyLatch);
  }
  ConditionVariableCancelSleep();
  RESUME_INTERRUPTS();
}

void reads_before_commit(void) {
  if (is_committing || RecoveryInProgress()) return;
  for (int64 left; (left = (int64)pg_atomic_read_u64(&leases->old_leases_end) - boot_time()) > 0;) pg_usleep(left);
  if (!gives_leases) return;
  is_committing = true;
  is_unflushed = synchronous_commit == SYNCHRONOUS_COMMIT_OFF;
  if (is_unflushed) pg_atomic_add_fetch_u32(&leases->unflushed_commits, 1);
  pg_atomic_write_u64(&own_process()->committing, GetFlushRecPtr(NULL));
}

// `end` is 0 if it has failed. A commit that changed only temporary tables is not flushed, and concerns no standby.
void reads_after_commit(XLogRecPtr end) {
  if (!is_committing) return;
  is_committing = false;
  pg_atomic_write_u64(&own_process()->committing, 0);
  if (is_unflushed) raise_to(&leases->unflushed_end, end);
  if (is_unflushed) pg_atomic_sub_fetch_u32(&leases->unflushed_commits, 1);
  if (end != InvalidXLogRecPtr && SyncRepRequested() && end <= GetFlushRecPtr(NULL)) await_holders(end);
}

// It changes a table's size in pg_class without a commit, and so without a flush.
void reads_after_vacuum(void) {
  if (gives_leases) raise_to(&leases->unflushed_end, GetXLogInsertEndRecPtr());
}

void reads_follow_transaction(XactEvent event) {
  if (event != XACT_EVENT_PRE_COMMIT) return reads_after_commit(event == XACT_EVENT_COMMIT ? XactLastCommitEnd : InvalidXLogRecPtr);
  if (TransactionIdIsValid(GetTopTransactionIdIfAny())) reads_before_commit();
}

// A commit that began later has its record behind that position.
void reads_await_visible(XLogRecPtr shown) {
  const int64 deadline = boot_time() + VISIBLE_WITHIN;
  for (int i = 0; i < MaxBackends; ++i) {
    pg_atomic_uint64* committing = &leases->processes[i].committing;
    const XLogRecPtr began = pg_atomic_read_u64(committing);
    while (began != 0 && began < shown && pg_atomic_read_u64(committing) == began && boot_time() < deadline) pg_usleep(200);
  }
  pg_memory_barrier();
}
