// The primary's waits, which keep local reads from being stale.
//
// The claim: a local read sees each synchronous commit that was acknowledged before it began.
//
// A read runs on a standby only while that holds a lease. Take any such commit. Either it has seen
// the lease in the list of holders, or it has not.
//
// 1. If it has, it was acknowledged only once the standby had flushed it, or once the lease was
//    over: await_holders(). The read first waits for the replay of all that is flushed.
// 2. If it has not, it was visible before the holder was listed. The lease's position was read
//    after that, so it covers the commit. The read first waits for the replay of that position.
// 3. A new primary has no list of its predecessor's holders. So it commits nothing until their
//    leases are over, and its predecessor's own lease, too: await_old_leases().
//
// A standby may also be ahead: it can show a commit that the primary does not show yet, because the
// commit still waits for a quorum. A client must not see such a row vanish again.
//
// 4. So the next statement at the primary waits for these commits: await_visible().
//
// simulation/model checks this argument in every order of events.
#include <postgres.h>

#include "access/xlog.h"
#include "catalog/catalog.h"
#include "miscadmin.h"
#include "replication/syncrep.h"
#include "replication/walsender.h"
#include "storage/latch.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/wait_event.h"

#include "database/extension/commits.h"
#include "database/extension/common/hooks.h"
#include "database/extension/leases/leases.h"
#include "database/extension/pool/locks.h"
#include "database/extension/reads/waits.h"

// A holder that delays a commit gets no new lease for a time, which doubles if it happens again.
#define FIRST_BAR (5000 * MILLISECOND)
#define LONGEST_BAR (300000 * MILLISECOND)
#define FORGIVEN_AFTER (600000 * MILLISECOND)

// Reads must go on while commits are stuck.
#define VISIBLE_WITHIN (1000 * MILLISECOND)
#define LOOK_EVERY_US 200

#define NOBODY_IS_MISSING PG_INT64_MAX

typedef enum {
  COMMIT_NONE,
  COMMIT_FLUSHED,    // it is flushed before it becomes visible
  COMMIT_UNFLUSHED,  // it has synchronous_commit=off, and counts in unflushed_commits
} Commit;

static Commit running_commit;

// ---- 1. A commit waits for the holders ----

static void bar(Holder* holder) {
  const int64 now = boot_time();
  SpinLockAcquire(&leases->lock);
  // Several commits may find the same delay.
  if (now >= holder->barred_until) {
    const bool is_forgiven = holder->barred_for == 0 || now - holder->barred_until > FORGIVEN_AFTER;
    holder->barred_for = is_forgiven ? FIRST_BAR : Min(2 * holder->barred_for, LONGEST_BAR);
    holder->barred_until = now + holder->barred_for;
  }
  SpinLockRelease(&leases->lock);
}

// Bars the holders that are late. Returns when to look again, or NOBODY_IS_MISSING.
static int64 look_at_holders(const Lease given[MOST_HOLDERS], XLogRecPtr commit, int64 late_at) {
  const int64 now = boot_time();
  int64 next_look = NOBODY_IS_MISSING;
  for (int i = 0; i < MOST_HOLDERS; i++) {
    if (now >= given[i].until || holder_has_flushed(&given[i], commit))
      continue;
    next_look = Min(next_look, given[i].until);
    if (now >= late_at)
      bar(&leases->holders[i]);
    else
      next_look = Min(next_look, late_at);
  }
  return next_look;
}

// ConditionVariableTimedSleep() would exit with the postmaster, which is a PANIC in the middle of a
// commit.
static void sleep_until_progress(int64 until) {
  const int64 left = until - boot_time();
  if (left <= 0)
    return;
  const int events = WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_POSTMASTER_DEATH,
                               left / MILLISECOND + 1, WAIT_EVENT_SYNC_REP);
  if ((events & WL_POSTMASTER_DEATH) != 0)
    pg_usleep(left);
  ResetLatch(MyLatch);
}

// Raises no error, because the transaction has committed.
static void await_holders(XLogRecPtr commit) {
  // The commit is visible before the list is read. Its counterpart is in list_holder().
  Assert(pg_atomic_read_u64(&own_process()->committing) == InvalidXLogRecPtr);
  const int64 began = boot_time();
  pg_memory_barrier();
  if (began >= (int64)pg_atomic_read_u64(&leases->last_lease_ends))
    return;

  // A later renewal does not lengthen the wait, because its position covers the commit.
  Lease given[MOST_HOLDERS];
  SpinLockAcquire(&leases->lock);
  for (int i = 0; i < MOST_HOLDERS; i++)
    given[i] = leases->holders[i].lease;
  SpinLockRelease(&leases->lock);

  HOLD_INTERRUPTS();
  for (;;) {
    ConditionVariablePrepareToSleep(&leases->progress);
    const int64 next_look = look_at_holders(given, commit, began + LATE_AFTER);
    if (next_look == NOBODY_IS_MISSING)
      break;
    sleep_until_progress(next_look);
  }
  ConditionVariableCancelSleep();
  RESUME_INTERRUPTS();
}

// ---- 3. A new primary waits for the old leases ----

static void await_old_leases(void) {
  for (;;) {
    const int64 of_standbys = (int64)pg_atomic_read_u64(&leases->old_leases_end);
    const int64 of_primary = (int64)pg_atomic_read_u64(&leases->old_primary_lease_ends);
    const int64 left = Max(of_standbys, of_primary) - boot_time();
    if (left <= 0)
      return;
    pg_usleep(left);
  }
}

// ---- 4. A statement waits for the commits that a standby has shown ----

// True if that session is in a commit whose record may lie within `shown`. Once that is false, it
// stays so, because a standby has replayed `shown`, and each new record lies behind it.
static bool has_commit_within(int index, XLogRecPtr shown) {
  const XLogRecPtr began = pg_atomic_read_u64(&leases->processes[index].committing);
  if (began == InvalidXLogRecPtr || began >= shown)
    return false;
  // A commit takes no lock after it has written its record. Before, it may queue for NOTIFY's.
  const volatile PGPROC* process = &ProcGlobal->allProcs[index];
  const bool has_no_record_yet = process->waitLock != NULL;
  const bool has_later_record = process->waitLSN > shown;
  return !has_no_record_yet && !has_later_record;
}

// All sessions are looked at in each round. Otherwise one that queues now could reach the front
// before its turn, and be waited for, too.
void await_visible(XLogRecPtr shown) {
  const int64 deadline = boot_time() + VISIBLE_WITHIN;
  bool* is_done = palloc0(MaxBackends * sizeof(bool));
  for (;;) {
    bool waits = false;
    for (int i = 0; i < MaxBackends; i++) {
      if (!is_done[i])
        is_done[i] = !has_commit_within(i, shown);
      if (!is_done[i])
        waits = true;
    }
    if (!waits || boot_time() >= deadline)
      break;
    pg_usleep(LOOK_EVERY_US);
  }
  pg_memory_barrier();
}

// ---- The steps of a commit ----

// A standby checks logins, so it must know of a new password whatever synchronous_commit says.
static bool changes_logins;

// A statement since the last commit may have taken CONNECT away, or added a login trigger.
static bool has_changed_access;

static bool changes_access(const Node* statement) {
  return IsA(statement, GrantStmt) || IsA(statement, GrantRoleStmt) ||
         IsA(statement, DropOwnedStmt) || IsA(statement, ReassignOwnedStmt) ||
         IsA(statement, CreateEventTrigStmt) || IsA(statement, AlterEventTrigStmt);
}

// All else that a login reads is in the shared catalogs: roles, databases and their settings.
// Unlike those statements, the ones that change these keep their lock.
static bool has_changed_logins(void) {
  if (has_changed_access)
    return true;
  const List* changed = append_locked_relations(NIL, LOCKBIT_ON(RowExclusiveLock));
  foreach_oid (relation, changed) {
    if (IsSharedRelation(relation))
      return true;
  }
  return false;
}

static void begin_commit(void) {
  Assert(running_commit == COMMIT_NONE);
  await_old_leases();
  if (!gives_leases)
    return;
  changes_logins = has_changed_logins();
  has_changed_access = false;
  if (changes_logins)
    ForceSyncCommit();
  running_commit = synchronous_commit == SYNCHRONOUS_COMMIT_OFF ? COMMIT_UNFLUSHED : COMMIT_FLUSHED;
  if (running_commit == COMMIT_UNFLUSHED)
    pg_atomic_add_fetch_u32(&leases->unflushed_commits, 1);
  pg_atomic_write_u64(&own_process()->committing, GetFlushRecPtr(NULL));
}

static void end_commit(XLogRecPtr end) {
  if (running_commit == COMMIT_NONE)
    return;
  pg_atomic_write_u64(&own_process()->committing, InvalidXLogRecPtr);
  if (running_commit == COMMIT_UNFLUSHED) {
    raise_to(&leases->unflushed_end, end);
    pg_atomic_sub_fetch_u32(&leases->unflushed_commits, 1);
  }
  running_commit = COMMIT_NONE;

  // A commit that has changed only temporary tables is not flushed, and concerns no standby.
  const bool is_flushed = end != InvalidXLogRecPtr && end <= GetFlushRecPtr(NULL);
  if (is_flushed && (SyncRepRequested() || changes_logins))
    await_holders(end);
}

static void around_utility(Utility* utility) {
  if (changes_access(utility->statement))
    has_changed_access = true;
  // VACUUM changes a table's size in pg_class without a commit, and so without a flush.
  const bool vacuums = IsA(utility->statement, VacuumStmt);
  run_utility(utility);
  if (vacuums && gives_leases)
    raise_to(&leases->unflushed_end, GetXLogInsertEndRecPtr());
}

void waits_start_server(void) {
  add_commit_hooks((CommitHooks){.before = begin_commit, .after = end_commit});
  add_hooks((Hooks){.around_utility = around_utility});
}
