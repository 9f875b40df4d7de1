// Keeps every session from building on a commit that the standbys have not confirmed.
//
// A failover may lose such a commit. PostgreSQL keeps it invisible while its session waits for the
// standbys, but shows it too early in three ways:
//
// 1. A cancel, a timeout or pg_terminate_backend() ends the wait. So these signals are held until
//    the wait is over.
// 2. The server stops or its postmaster dies, which must end the wait. So no other transaction can
//    commit after that.
// 3. A server starts, or is promoted, with such a commit in its WAL. So tables are closed until the
//    standbys have all that the server has inherited.
//
// Other parts have their own steps around a commit, which this file calls: see CommitHooks.
#include <postgres.h>

#include <signal.h>

#include "access/transam.h"
#include "access/xlog.h"
#include "access/xlogrecovery.h"
#include "common/controldata_utils.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "replication/syncrep.h"
#include "replication/walsender.h"
#include "replication/walsender_private.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "storage/lwlock.h"
#include "storage/pmsignal.h"
#include "tcop/pquery.h"
#include "tcop/tcopprot.h"
#include "utils/resowner.h"
#include "utils/wait_event.h"

#include "database/extension/commits.h"
#include "database/extension/common/hooks.h"
#include "database/extension/common/shared_memory.h"

#define LOOK_EVERY_MS 5
#define MOST_PARTS 4

// In shared memory. The first session that the postmaster ends tells all others.
static volatile sig_atomic_t* is_stopping;

// False in the server's own processes, such as autovacuum's.
static bool is_session;

// ---- 1. Signals ----

static volatile sig_atomic_t holds_signals;
static volatile sig_atomic_t has_held_cancel;
static volatile sig_atomic_t has_held_termination;

static void take_cancel(int number) {
  const int saved_errno = errno;
  if (holds_signals)
    has_held_cancel = true;
  else
    StatementCancelHandler(number);
  errno = saved_errno;
}

static void take_termination(int number, siginfo_t* sender, void* context) {
  const int saved_errno = errno;
  const bool is_from_postmaster = sender->si_pid == PostmasterPid;
  if (is_from_postmaster)
    *is_stopping = true;
  if (holds_signals && !is_from_postmaster)
    has_held_termination = true;
  else
    die(number);
  errno = saved_errno;
}

static void hold_signals(void) {
  holds_signals = true;
  // A signal that came before would end the wait, too.
  CHECK_FOR_INTERRUPTS();
}

// Unless the statement goes on, a held cancel has come too late. Its error would tell the client
// that a transaction failed which has committed.
static void release_signals(bool statement_goes_on) {
  holds_signals = false;
  if (has_held_cancel && statement_goes_on)
    StatementCancelHandler(SIGINT);
  if (has_held_termination)
    die(SIGTERM);
  has_held_cancel = false;
  has_held_termination = false;
}

// ---- 2. A server that stops ----

bool server_is_stopping(void) {
  return *is_stopping || !PostmasterIsAliveInternal();
}

// WAL senders outlast the sessions of a server that stops.
static void refuse_after_stop(void) {
  const bool is_of_client = is_session && !am_walsender && !proc_exit_inprogress;
  if (is_of_client && server_is_stopping())
    ereport(FATAL, errcode(ERRCODE_ADMIN_SHUTDOWN),
            errmsg("terminating connection because the server stops"));
}

// ---- 3. Inherited commits ----

static XLogRecPtr checkpoint_at_start;

static bool standbys_have(XLogRecPtr position) {
  LWLockAcquire(SyncRepLock, LW_SHARED);
  const bool none_is_needed = WalSndCtl->sync_standbys_status == SYNC_STANDBY_INIT;
  const bool is_confirmed = WalSndCtl->lsn[SYNC_REP_WAIT_FLUSH] >= position;
  LWLockRelease(SyncRepLock);
  return none_is_needed || is_confirmed;
}

static void await_inherited_commits(void) {
  static bool are_confirmed;
  if (are_confirmed || !is_session || !SyncRepRequested() || RecoveryInProgress())
    return;
  // After a clean stop, nothing is replayed, and the last checkpoint is the end of the WAL.
  const XLogRecPtr replayed = GetXLogReplayRecPtr(NULL);
  const XLogRecPtr inherited = Max(checkpoint_at_start, replayed);
  while (!standbys_have(inherited)) {
    WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_EVERY_MS,
              WAIT_EVENT_SYNC_REP);
    ResetLatch(MyLatch);
    CHECK_FOR_INTERRUPTS();
  }
  are_confirmed = true;
}

// Patroni and fluxpgd read only catalogs, so they never wait here.
static bool open_tables(List* tables, List* permissions, bool reports_error) {
  foreach_node (RangeTblEntry, table, tables) {
    if (table->relid >= FirstNormalObjectId)
      await_inherited_commits();
  }
  return true;
}

// ---- The steps of a commit ----

static CommitHooks parts[MOST_PARTS];
static int part_count;
static bool is_committing;

void add_commit_hooks(CommitHooks hooks) {
  Assert(part_count < MOST_PARTS && !is_committing);
  parts[part_count++] = hooks;
}

static void begin_commit(void) {
  if (is_committing || RecoveryInProgress())
    return;
  is_committing = true;
  for (int i = 0; i < part_count; i++) {
    if (parts[i].before != NULL)
      parts[i].before();
  }
}

static void end_commit(XLogRecPtr end) {
  for (int i = 0; is_committing && i < part_count; i++)
    parts[i].after(end);
  is_committing = false;
}

static void before_commit(XactEvent event) {
  const bool has_written = TransactionIdIsValid(GetTopTransactionIdIfAny());
  if (has_written && event == XACT_EVENT_PRE_COMMIT)
    begin_commit();
  refuse_after_stop();
  if (proc_exit_inprogress) {
    // A session that ends drops its temporary tables. Nothing could end the wait of that commit,
    // not even a stop of the server.
    synchronous_commit = Min(synchronous_commit, SYNCHRONOUS_COMMIT_LOCAL_FLUSH);
  } else if (has_written && is_session) {
    hold_signals();
  }
}

static void end_transaction(bool has_committed) {
  end_commit(has_committed ? XactLastCommitEnd : InvalidXLogRecPtr);
  const bool is_in_procedure = has_committed && ActivePortal != NULL;
  if (holds_signals)
    release_signals(is_in_procedure);
}

// At XACT_EVENT_COMMIT, other sessions see the commit's rows, but have not been told of its changes
// to the catalogs. A step that waited there would show them half of the commit, for example new
// rows to a role that it has revoked. So the last steps come when its locks are released.
static bool awaits_release;

static void follow_transaction(XactEvent event, void* unused) {
  if (is_before_commit(event))
    before_commit(event);
  else if (event == XACT_EVENT_COMMIT)
    awaits_release = true;
  else
    end_transaction(event == XACT_EVENT_COMMIT);
}

static void follow_release(ResourceReleasePhase phase, bool is_commit, bool is_top_level,
                           void* unused) {
  if (!awaits_release || !is_top_level || phase != RESOURCE_RELEASE_AFTER_LOCKS)
    return;
  Assert(is_commit);
  awaits_release = false;
  end_transaction(true);
}

// These end a transaction without any event for it.
static bool ends_prepared_transaction(const Node* statement) {
  if (!IsA(statement, TransactionStmt))
    return false;
  const TransactionStmtKind kind = ((const TransactionStmt*)statement)->kind;
  return kind == TRANS_STMT_COMMIT_PREPARED || kind == TRANS_STMT_ROLLBACK_PREPARED;
}

static void around_utility(Utility* utility) {
  const bool commits = ends_prepared_transaction(utility->statement);
  if (commits || utility->defines)
    await_inherited_commits();
  if (!commits) {
    run_utility(utility);
    return;
  }
  PG_TRY();
  {
    begin_commit();
    hold_signals();
    run_utility(utility);
    end_commit(XactLastRecEnd);
  }
  PG_FINALLY();
  { release_signals(false); }
  PG_END_TRY();
}

// ---- The start ----

void commits_load(void) {
  ExecutorCheckPerms_hook = open_tables;
}

void commits_start_server(void) {
  is_stopping = map_shared(sizeof(sig_atomic_t));

  bool is_intact;
  ControlFileData* control = get_controlfile(DataDir, &is_intact);
  checkpoint_at_start = control->checkPoint;
  pfree(control);

  RegisterXactCallback(follow_transaction, NULL);
  RegisterResourceReleaseCallback(follow_release, NULL);
  add_hooks((Hooks){.around_utility = around_utility});
}

void commits_begin_session(void) {
  const struct sigaction cancel = {.sa_handler = take_cancel, .sa_flags = SA_RESTART};
  const struct sigaction termination = {.sa_sigaction = take_termination,
                                        .sa_flags = SA_RESTART | SA_SIGINFO};
  sigaction(SIGINT, &cancel, NULL);
  sigaction(SIGTERM, &termination, NULL);
  is_session = true;
}
