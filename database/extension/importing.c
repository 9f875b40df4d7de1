// While a database follows the source of its import, clients only read it, and the source keeps all that a failover here could lose.
#include "module.h"

#include "access/xlog.h"
#include "libpq/libpq-be.h"
#include "miscadmin.h"
#include "replication/slot.h"
#include "replication/walreceiver.h"
#include "replication/worker_internal.h"
#include "utils/syscache.h"

#define SUBSCRIPTION FLUXPG_IMPORT_SUBSCRIPTION
#define FLUSHED_AT 9  // in a status update, after its letter and the written position

// The superuser at the socket is fluxpg itself, or an operator who repeats a change of the source's schema.
void importing_before_statement(void) {
  if (MyProcPort == NULL || XactReadOnly || !IsTransactionState()) return;
  if (!SearchSysCacheExists2(SUBSCRIPTIONNAME, ObjectIdGetDatum(MyDatabaseId), CStringGetDatum(SUBSCRIPTION))) return;
  XactReadOnly = MyProcPort->raddr.addr.ss_family != AF_UNIX || !superuser_arg(GetSessionUserId());
}

static bool standbys_have(XLogRecPtr position) {
  bool all = true;
  LWLockAcquire(ReplicationSlotControlLock, LW_SHARED);
  for (int i = 0; i < max_replication_slots; i++) {
    const volatile ReplicationSlot* slot = &ReplicationSlotCtl->replication_slots[i];
    const XLogRecPtr reached = slot->data.restart_lsn;
    if (slot->in_use && SlotIsPhysical(slot) && reached != InvalidXLogRecPtr && reached < position) all = false;
  }
  LWLockRelease(ReplicationSlotControlLock);
  return all;
}

static walrcv_send_fn send_unchanged;

// The source forgets what is reported as flushed. So that report waits until the standbys have it, and is empty meanwhile.
// Waiting for them at each commit would make following slower than the source.
static void send_held_back(WalReceiverConn* connection, const char* message, int size) {
  static uint64 theirs;  // as in the message
  static XLogRecPtr ours;
  char changed[64];
  wal_receiver_timeout = 0;  // a source is silent while it works through a large transaction, so only TCP tells whether it is gone
  if (message[0] != 'r' || size < FLUSHED_AT + (int)sizeof(theirs) || size > (int)sizeof(changed))
    return send_unchanged(connection, message, size);
  memcpy(changed, message, size);
  const uint64 safe = standbys_have(ours) ? theirs : 0;
  if (safe != 0 || theirs == 0) {
    memcpy(&theirs, message + FLUSHED_AT, sizeof(theirs));
    ours = GetFlushRecPtr(NULL);
  }
  // A source that shuts down waits until all that it has sent is reported as flushed, or as written if nothing is.
  const uint64 reported = safe != theirs && standbys_have(ours) ? theirs : safe;
  memcpy(changed + FLUSHED_AT, &reported, sizeof(reported));
  send_unchanged(connection, changed, size);
}

// The process that applies the changes has read its subscription in a transaction before it connects. Its parallel workers never
// connect, so they may lack the functions.
void importing_follow_transaction(void) {
  if (send_unchanged != NULL || MySubscription == NULL || WalReceiverFunctions == NULL) return;
  if (strcmp(MySubscription->name, SUBSCRIPTION) != 0) return;
  send_unchanged = WalReceiverFunctions->walrcv_send;
  WalReceiverFunctions->walrcv_send = send_held_back;
}
