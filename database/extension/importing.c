// Protects a database while it follows the source of its import through a subscription.
//
// Clients only read it, because the source's next change could collide with their own.
//
// The source must also keep all that a failover here could lose. It forgets what the subscription
// reports as flushed, so that report waits until the standbys have the changes. Waiting for the
// standbys at each commit would do the same, but make following slower than the source.
#include <postgres.h>

#include <fluxpg/contract.h>

#include "access/xlog.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "replication/walreceiver.h"
#include "replication/worker_internal.h"
#include "utils/syscache.h"

#include "database/extension/common/hooks.h"
#include "database/extension/common/standbys.h"
#include "database/extension/parts.h"

// A status update of the replication protocol: its letter, the written position, the flushed one,
// and more.
#define STATUS_UPDATE 'r'
#define FLUSHED_AT 9
#define LARGEST_UPDATE 64

// ---- Clients ----

static void make_read_only(void) {
  if (MyProcPort == NULL || XactReadOnly || !IsTransactionState())
    return;
  if (!SearchSysCacheExists2(SUBSCRIPTIONNAME, ObjectIdGetDatum(MyDatabaseId),
                             CStringGetDatum(FLUXPG_IMPORT_SUBSCRIPTION)))
    return;
  // The superuser at the socket is fluxpg itself, or an operator who repeats a change of the
  // source's schema.
  const bool is_at_socket = MyProcPort->raddr.addr.ss_family == AF_UNIX;
  XactReadOnly = !(is_at_socket && superuser_arg(GetSessionUserId()));
}

static void before_query(const PlannedStmt* plan) {
  make_read_only();
}

static void before_function(Oid function) {
  make_read_only();
}

static void around_utility(Utility* utility) {
  if (!IsA(utility->statement, TransactionStmt) && !IsA(utility->statement, VariableSetStmt))
    make_read_only();
  run_utility(utility);
}

// ---- The source ----

static walrcv_send_fn send_unchanged;

// Returns what may be reported instead of `flushed`, or 0 for nothing. Both are positions of the
// source, in the byte order of the message.
static uint64 safe_position(uint64 flushed) {
  // A position of the source that waits for the standbys, and the end of our WAL at that time.
  static uint64 waiting;
  static XLogRecPtr waits_for;

  const uint64 safe = all_slots_have_flushed(waits_for) ? waiting : 0;
  if (safe != 0 || waiting == 0) {
    waiting = flushed;
    waits_for = GetFlushRecPtr(NULL);
  }
  // A source that shuts down waits until all that it has sent is reported. So the latest position
  // must not wait for another update.
  if (safe != waiting && all_slots_have_flushed(waits_for))
    return waiting;
  return safe;
}

static void send_held_back(WalReceiverConn* connection, const char* message, int size) {
  // A source is silent while it works through a large transaction, so only TCP tells whether it is
  // gone.
  wal_receiver_timeout = 0;

  uint64 flushed;
  const bool has_position = size >= FLUSHED_AT + (int)sizeof(flushed) && size <= LARGEST_UPDATE;
  if (message[0] != STATUS_UPDATE || !has_position) {
    send_unchanged(connection, message, size);
    return;
  }
  char changed[LARGEST_UPDATE];
  memcpy(changed, message, size);
  memcpy(&flushed, message + FLUSHED_AT, sizeof(flushed));
  flushed = safe_position(flushed);
  memcpy(changed + FLUSHED_AT, &flushed, sizeof(flushed));
  send_unchanged(connection, changed, size);
}

// The process that applies the changes reads its subscription in a transaction before it connects.
// Its parallel workers never connect, so they may lack the functions.
static void follow_transaction(XactEvent event, void* unused) {
  if (send_unchanged != NULL || MySubscription == NULL || WalReceiverFunctions == NULL)
    return;
  if (strcmp(MySubscription->name, FLUXPG_IMPORT_SUBSCRIPTION) != 0)
    return;
  // It applies the changes as a superuser, so that no policy or missing privilege stops it.
  load_file(FLUXPG_OWNERS_LIBRARY, false);
  send_unchanged = WalReceiverFunctions->walrcv_send;
  WalReceiverFunctions->walrcv_send = send_held_back;
}

void importing_start_server(void) {
  RegisterXactCallback(follow_transaction, NULL);
  add_hooks((Hooks){
      .before_query = before_query,
      .before_function = before_function,
      .around_utility = around_utility,
  });
}
