// Ties a lease to one stream of WAL, on both of its ends.
//
// The primary's commits wait until the holder's stream has flushed them. That says nothing about a
// standby which has since connected again, or follows another primary. So each WAL receiver draws a
// random number, and sends it at its login. A lease names that number, and the standby uses the
// lease only while its WAL receiver still has it.
//
// It also tells leases/confirmations.c of each replayed record, and of each reply of a standby.
#include <postgres.h>

#include "access/xlog_internal.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "replication/walreceiver.h"
#include "replication/walsender.h"
#include "replication/walsender_private.h"
#include "storage/ipc.h"

#include "database/extension/common/connection.h"
#include "database/extension/leases/confirmations.h"
#include "database/extension/leases/leases.h"
#include "database/extension/reads/streams.h"

#define RECEIVER_OPTION "-c fluxpg.receiver="

static void forget_number(int code, Datum place) {
  pg_atomic_write_u64((pg_atomic_uint64*)DatumGetPointer(place), 0);
}

// The number stands there until this process ends.
static void publish_number(pg_atomic_uint64* place, uint64 number) {
  before_shmem_exit(forget_number, PointerGetDatum(place));
  pg_atomic_write_u64(place, number);
}

// ---- On the standby ----

static walrcv_connect_fn connect_unchanged;
static void (*redo_unchanged)(XLogReaderState* record);

// A WAL receiver has one connection in its life.
static WalReceiverConn* connect_with_number(const char* address, bool replication, bool logical,
                                            bool needs_password, const char* name, char** error) {
  uint64 number;
  if (AmWalReceiverProcess() && pg_strong_random(&number, sizeof(number))) {
    setenv("PGOPTIONS", psprintf(RECEIVER_OPTION UINT64_FORMAT, number), true);
    publish_number(&leases->own_receiver, number);
  }
  return connect_unchanged(address, replication, logical, needs_password, name, error);
}

static void redo_and_note(XLogReaderState* record) {
  note_replayed_lease(record);
  redo_unchanged(record);
}

void streams_start_server(void) {
  redo_unchanged = RmgrTable[RM_XLOG_ID].rm_redo;
  RmgrTable[RM_XLOG_ID].rm_redo = redo_and_note;

  // A WAL receiver loads this library just before it connects, and nothing can step in between. So
  // the postmaster loads it for all.
  load_file("$libdir/libpqwalreceiver", false);
  connect_unchanged = WalReceiverFunctions->walrcv_connect;
  WalReceiverFunctions->walrcv_connect = connect_with_number;
}

// ---- On the primary ----

static const PQcommMethods* socket_below;

// A WAL sender calls this each time that it has read its standby's replies.
static int flush_and_note(void) {
  if (MyWalSnd != NULL && pg_atomic_read_u64(&own_process()->flushed) != MyWalSnd->flush) {
    pg_atomic_write_u64(&own_process()->flushed, MyWalSnd->flush);
    ConditionVariableBroadcast(&leases->progress);
  }
  return socket_below->flush_if_writable();
}

void streams_begin_session(const Port* port) {
  const bool is_physical_sender = am_walsender && !am_db_walsender;
  if (!is_physical_sender)
    return;
  wrap_socket(&socket_below)->flush_if_writable = flush_and_note;
  if (!gives_leases || port->cmdline_options == NULL || port->application_name == NULL)
    return;
  const char* option = strstr(port->cmdline_options, RECEIVER_OPTION);
  if (option == NULL)
    return;

  // Whoever sees the number must not see the position of this place's last sender.
  Process* sender = own_process();
  strlcpy(sender->name, port->application_name, NAMEDATALEN);
  pg_atomic_write_u64(&sender->flushed, InvalidXLogRecPtr);
  pg_memory_barrier();
  publish_number(&sender->receiver, strtoull(option + strlen(RECEIVER_OPTION), NULL, 10));
}
