// Keeps every session from building on a commit that the standbys have not confirmed.
//
// A commit is invisible while it waits for them. It would become visible too early in three ways:
// - A cancel, a timeout or pg_terminate_backend() ends the wait. These signals are held until it is over.
// - The server stops or its postmaster dies, which must end the wait. No other transaction can commit after that.
// - A server starts, or is promoted, with such a commit in its WAL. Tables are closed until the standbys have all that it inherited.
#include "module.h"

#include <signal.h>

#include "access/xlog.h"
#include "access/xlogrecovery.h"
#include "common/controldata_utils.h"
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
#include "utils/wait_event.h"

#define LOOK_EVERY_MS 5

static XLogRecPtr checkpoint_at_start;
static bool is_session;
static bool inherited_are_confirmed;
static volatile sig_atomic_t holding, held_cancel, held_termination;

static void take_cancel(int number) {
  const int saved = errno;
  if (holding) {
    held_cancel = true;
  } else {
    StatementCancelHandler(number);
  }
  errno = saved;
}

static void take_termination(int number, siginfo_t* sender, void* unused) {
  const int saved = errno;
  const bool stops = sender->si_pid == PostmasterPid;
  if (stops) shared->stopping = true;
  if (holding && !stops) {
    held_termination = true;
  } else {
    die(number);
  }
  errno = saved;
}

void commits_start_server(void) {
  bool intact;
  ControlFileData* control = get_controlfile(DataDir, &intact);
  checkpoint_at_start = control->checkPoint;
  pfree(control);
}

void commits_begin_session(void) {
  const struct sigaction cancel = {.sa_handler = take_cancel, .sa_flags = SA_RESTART};
  const struct sigaction termination = {.sa_sigaction = take_termination, .sa_flags = SA_RESTART | SA_SIGINFO};
  sigaction(SIGINT, &cancel, NULL);
  sigaction(SIGTERM, &termination, NULL);
  is_session = true;
}

void hold_signals(void) {
  holding = true;
  CHECK_FOR_INTERRUPTS();  // a signal that came before would end the wait, too
}

// Without `cancels`, a held cancel came too late. Its error would tell the client that a transaction failed which has committed.
void release_signals(bool cancels) {
  holding = false;
  if (held_cancel && cancels) StatementCancelHandler(SIGINT);
  if (held_termination) die(SIGTERM);
  held_cancel = held_termination = false;
}

static void before_commit(void) {
  // A session that ends drops its temporary tables. Nothing could end that wait, not even a stop of the server.
  if (proc_exit_inprogress) synchronous_commit = Min(synchronous_commit, SYNCHRONOUS_COMMIT_LOCAL_FLUSH);
  if (!is_session || proc_exit_inprogress) return;
  // WAL senders outlast the sessions of a server that stops.
  if (!am_walsender && (shared->stopping || !PostmasterIsAliveInternal()))
    ereport(FATAL, errcode(ERRCODE_ADMIN_SHUTDOWN), errmsg("terminating connection because the server stops"));
  if (TransactionIdIsValid(GetTopTransactionIdIfAny())) hold_signals();
}

void commits_follow_transaction(XactEvent event) {
  if (event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE) {
    before_commit();
  } else if (holding) {
    release_signals(event == XACT_EVENT_COMMIT && ActivePortal != NULL);  // a procedure goes on after its commit
  }
}

static bool standbys_have(XLogRecPtr position) {
  LWLockAcquire(SyncRepLock, LW_SHARED);
  const bool none_needed = WalSndCtl->sync_standbys_status == SYNC_STANDBY_INIT;
  const bool confirmed = WalSndCtl->lsn[SYNC_REP_WAIT_FLUSH] >= position;
  LWLockRelease(SyncRepLock);
  return none_needed || confirmed;
}

void await_inherited_commits(void) {
  if (inherited_are_confirmed || !is_session || !SyncRepRequested() || RecoveryInProgress()) return;
  // After a clean stop, nothing is replayed.
  const XLogRecPtr replayed = GetXLogReplayRecPtr(NULL);
  while (!standbys_have(Max(checkpoint_at_start, replayed))) {
    WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_EVERY_MS, WAIT_EVENT_SYNC_REP);
    ResetLatch(MyLatch);
    CHECK_FOR_INTERRUPTS();
  }
  inherited_are_confirmed = true;
}
