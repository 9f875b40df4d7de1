// Knows of each stream of WAL whose it is, and how far its standby has flushed it. A lease holds for one stream.
#include "reads.h"

#include <time.h>
#include <unistd.h>

#include "access/xlog_internal.h"
#include "catalog/pg_control.h"
#include "libpq/libpq.h"
#include "miscadmin.h"
#include "replication/walreceiver.h"
#include "replication/walsender.h"
#include "replication/walsender_private.h"
#include "storage/ipc.h"
#include "storage/proc.h"

#define RECEIVER_OPTION "-c fluxpg.receiver="

Leases* leases;
bool gives_leases;

// Unlike the monotonic clock, it goes on while the machine is suspended.
int64 boot_time(void) {
  struct timespec now;
  clock_gettime(CLOCK_BOOTTIME, &now);
  return now.tv_sec * INT64CONST(1000000) + now.tv_nsec / 1000;
}

Process* own_process(void) { return &leases->processes[MyProc - ProcGlobal->allProcs]; }

static walrcv_connect_fn connect_unchanged;

static void forget_number(int code, Datum number) { pg_atomic_write_u64((pg_atomic_uint64*)DatumGetPointer(number), 0); }

#if PG_VERSION_NUM >= 170000
#define WISHES(type) type replication, type logical, type needs_password
#elif PG_VERSION_NUM >= 160000
#define WISHES(type) type logical, type needs_password
#else
#define WISHES(type) type logical
#endif

// A WAL receiver has one connection in its life.
static WalReceiverConn* connect_with_number(const char* address, WISHES(bool), const char* name, char** error) {
  uint64 number;
  if (AmWalReceiverProcess() && pg_strong_random(&number, sizeof(number))) {
    setenv("PGOPTIONS", psprintf(RECEIVER_OPTION UINT64_FORMAT, number), true);
    before_shmem_exit(forget_number, PointerGetDatum(&leases->own_receiver));
    pg_atomic_write_u64(&leases->own_receiver, number);
  }
  return connect_unchanged(address, WISHES(), name, error);
}

static const PQcommMethods* of_socket;

// A WAL sender calls this each time that it has read its standby's replies.
static int flush_and_note(void) {
  if (MyWalSnd != NULL && pg_atomic_read_u64(&own_process()->flushed) != MyWalSnd->flush) {
    pg_atomic_write_u64(&own_process()->flushed, MyWalSnd->flush);
    ConditionVariableBroadcast(&leases->progress);
  }
  return of_socket->flush_if_writable();
}

void note_progress_of_standby(const Port* port) {
  static PQcommMethods ours;
  const char* option = port->cmdline_options == NULL ? NULL : strstr(port->cmdline_options, RECEIVER_OPTION);
  if (!gives_leases || !am_walsender || am_db_walsender || option == NULL || port->application_name == NULL) return;
  strlcpy(own_process()->name, port->application_name, NAMEDATALEN);
  pg_atomic_write_u64(&own_process()->flushed, InvalidXLogRecPtr);
  pg_memory_barrier();
  before_shmem_exit(forget_number, PointerGetDatum(&own_process()->receiver));
  pg_atomic_write_u64(&own_process()->receiver, strtoull(option + strlen(RECEIVER_OPTION), NULL, 10));
  of_socket = PqCommMethods;
  ours = *of_socket;
  ours.flush_if_writable = flush_and_note;
  PqCommMethods = &ours;
}

static void (*redo_unchanged)(XLogReaderState* record);

// Each lease begins with such a record, and is older than its replay here.
static void redo_and_note(XLogReaderState* record) {
  if ((XLogRecGetInfo(record) & ~XLR_INFO_MASK) == XLOG_NOOP) pg_atomic_write_u64(&leases->old_leases_end, boot_time() + LEASE);
  redo_unchanged(record);
}

static void start_once(void) {
  leases = map_shared(sizeof(Leases) + sizeof(Process) * MaxBackends);
  gives_leases = access(FLUXPG_LOCAL_READS_MARK, F_OK) == 0;
  pg_atomic_init_u64(&leases->old_leases_end, gives_leases ? boot_time() + LEASE : 0);
  redo_unchanged = RmgrTable[RM_XLOG_ID].rm_redo;
  RmgrTable[RM_XLOG_ID].rm_redo = redo_and_note;
  load_file("$libdir/libpqwalreceiver", false);
  connect_unchanged = WalReceiverFunctions->walrcv_connect;
  WalReceiverFunctions->walrcv_connect = connect_with_number;
}

void reads_start_server(void) {
  if (leases == NULL) start_once();
  SpinLockInit(&leases->lock);
  ConditionVariableInit(&leases->progress);
  pg_atomic_init_u32(&leases->unflushed_commits, 0);
  pg_atomic_init_u64(&leases->unflushed_end, InvalidXLogRecPtr);
  pg_atomic_init_u64(&leases->own_receiver, 0);
  memset(leases->processes, 0, sizeof(Process) * MaxBackends);
}
