// Renews the primary's own lease in a background worker, while the primary has clients.
//
// So a statement usually finds a lease, and waits neither for the disk nor for a standby. An idle
// primary writes nothing. leadership.c explains what the lease is for.
#include <postgres.h>

#include "fmgr.h"
#include "miscadmin.h"
#include "postmaster/bgworker.h"
#include "postmaster/interrupt.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "tcop/tcopprot.h"
#include "utils/guc.h"
#include "utils/wait_event.h"

#include "database/extension/common/shared_memory.h"
#include "database/extension/leases/confirmations.h"
#include "database/extension/leases/own_lease.h"

// The next primary's clock may be 5 % faster.
#define USABLE_FOR (LEASE_LASTS - 50 * MILLISECOND)
#define RENEW_EVERY (200 * MILLISECOND)
#define WANTED_FOR (60000 * MILLISECOND)
// All sessions read `wanted_until`, so they rarely write it.
#define NOTE_EVERY (1000 * MILLISECOND)
// A late confirmation still serves the statements that have waited for it. But a standby that has
// only become synchronous after it flushed the record does not confirm it until the next one.
#define WRITE_AGAIN_AFTER (5000 * MILLISECOND)

// PostgreSQL finds the worker's function by loading this library once more.
PG_MODULE_MAGIC;
PGDLLEXPORT void fluxpg_renew_own_lease(Datum unused);

typedef struct {
  pg_atomic_uint64 ends;
  pg_atomic_uint64 wanted_until;
  ConditionVariable wanted;
  ConditionVariable renewed;
} OwnLease;

static OwnLease* own;

// ---- In a session ----

int64 own_lease_end(int64 now) {
  const int64 wanted_until = now + WANTED_FOR;
  if (wanted_until - (int64)pg_atomic_read_u64(&own->wanted_until) > NOTE_EVERY) {
    raise_to(&own->wanted_until, wanted_until);
    ConditionVariableBroadcast(&own->wanted);
  }
  return (int64)pg_atomic_read_u64(&own->ends);
}

ConditionVariable* own_lease_renewals(void) {
  return &own->renewed;
}

// ---- The worker ----

static void await_clients(void) {
  ConditionVariablePrepareToSleep(&own->wanted);
  while (boot_time() >= (int64)pg_atomic_read_u64(&own->wanted_until))
    ConditionVariableSleep(&own->wanted, PG_WAIT_EXTENSION);
  ConditionVariableCancelSleep();
}

static void sleep_until(int64 time) {
  for (int64 left = time - boot_time(); left > 0; left = time - boot_time()) {
    WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, left / MILLISECOND + 1,
              PG_WAIT_EXTENSION);
    ResetLatch(MyLatch);
    CHECK_FOR_INTERRUPTS();
  }
}

static void renew(void) {
  // The lease lasts from before its record, however late the confirmation comes.
  const int64 asked = boot_time();
  if (confirm_lease(NULL, asked + WRITE_AGAIN_AFTER)) {
    raise_to(&own->ends, asked + USABLE_FOR);
    ConditionVariableBroadcast(&own->renewed);
  }
  sleep_until(asked + RENEW_EVERY);
}

void fluxpg_renew_own_lease(Datum unused) {
  pqsignal(SIGTERM, die);
  pqsignal(SIGHUP, SignalHandlerForConfigReload);
  BackgroundWorkerUnblockSignals();
  for (;;) {
    await_clients();
    CHECK_FOR_INTERRUPTS();
    // The worker flushes the commits of others, too, so it must follow settings such as fsync.
    if (ConfigReloadPending) {
      ConfigReloadPending = false;
      ProcessConfigFile(PGC_SIGHUP);
    }
    renew();
  }
}

// ---- The start ----

// If the extensions have taken all of max_worker_processes, each statement asks etcd instead.
static void register_worker(void) {
  if (!IsPostmasterEnvironment || max_worker_processes == 0)
    return;
  BackgroundWorker worker = {
      .bgw_name = "fluxpg lease",
      .bgw_type = "fluxpg lease",
      .bgw_flags = BGWORKER_SHMEM_ACCESS,
      .bgw_start_time = BgWorkerStart_RecoveryFinished,
      .bgw_restart_time = 1,
      .bgw_library_name = "$libdir/fluxpg",
      .bgw_function_name = "fluxpg_renew_own_lease",
  };
  RegisterBackgroundWorker(&worker);
}

// No later hook may register a worker.
void own_lease_load(void) {
  shmem_request_hook = register_worker;
}

void own_lease_reset_after_crash(void) {
  pg_atomic_init_u64(&own->ends, 0);
  pg_atomic_init_u64(&own->wanted_until, 0);
  ConditionVariableInit(&own->wanted);
  ConditionVariableInit(&own->renewed);
}

void own_lease_start_server(void) {
  own = map_shared(sizeof(OwnLease));
  own_lease_reset_after_crash();
}
