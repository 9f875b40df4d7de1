// Makes the source of a subscription keep all that a failover here could lose.
//
// The source forgets what the subscription reports as flushed. By default, a subscription commits
// without waiting for the standbys, so its report waits instead. Waiting for the standbys at each
// commit would do the same, but make following slower than the source.
#include <postgres.h>

#include <fluxpg/contract.h>

#include "access/xact.h"
#include "access/xlog.h"
#include "fmgr.h"
#include "replication/syncrep.h"
#include "replication/walreceiver.h"
#include "replication/worker_internal.h"

#include "database/extension/common/standbys.h"
#include "database/extension/parts.h"

// A status update of the replication protocol: its letter, the written position, the flushed one,
// and more.
#define STATUS_UPDATE 'r'
#define FLUSHED_AT 9
#define LARGEST_UPDATE 64

static walrcv_send_fn send_unchanged;
static bool is_import;

// An import ends soon, and can wait for all standbys. For another subscription, one dead standby
// must not fill the source's disk, so its changes only become as safe as any commit.
static bool survives_failover(XLogRecPtr position) {
  if (is_import)
    return all_slots_have_flushed(position);
  const bool commits_have_waited = SyncRepRequested();
  return commits_have_waited || needs_no_standby() || quorum_has_flushed(position);
}

// Returns what may be reported instead of `flushed`, or 0 for nothing. Both are positions of the
// source, in the byte order of the message.
static uint64 safe_position(uint64 flushed) {
  // A position of the source that waits for the standbys, and the end of our WAL at that time.
  static uint64 waiting;
  static XLogRecPtr waits_for;

  const uint64 safe = survives_failover(waits_for) ? waiting : 0;
  if (safe != 0 || waiting == 0) {
    waiting = flushed;
    waits_for = GetFlushRecPtr(NULL);
  }
  // A source that shuts down waits until all that it has sent is reported. So the latest position
  // must not wait for another update.
  if (safe != waiting && survives_failover(waits_for))
    return waiting;
  return safe;
}

static void send_held_back(WalReceiverConn* connection, const char* message, int size) {
  // A source is silent while it works through a large transaction, so only TCP tells whether it is
  // gone.
  if (is_import)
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
  is_import = strcmp(MySubscription->name, FLUXPG_IMPORT_SUBSCRIPTION) == 0;
  // An import applies the changes as a superuser, so that no policy or missing privilege stops it.
  if (is_import)
    load_file(FLUXPG_OWNERS_LIBRARY, false);
  send_unchanged = WalReceiverFunctions->walrcv_send;
  WalReceiverFunctions->walrcv_send = send_held_back;
}

void subscriptions_start_server(void) {
  RegisterXactCallback(follow_transaction, NULL);
}
