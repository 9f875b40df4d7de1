// Answers the router's LEASE_QUERY. waits.c explains why a lease keeps local reads fresh.
//
// 1. The primary notes the time. The lease lasts from then on, however long the next steps take.
// 2. It writes an empty record, and waits until this standby and a quorum have flushed it. So the
//    next primary will know of the lease, and a primary that is cut off gives none.
// 3. It lists the standby as a holder. Each commit from now on waits for that standby.
// 4. It reads how far it has flushed, which so covers each synchronous commit that has not seen the
//    holder. With the empty record, it has also flushed all that it showed before the question.
#include <postgres.h>

#include "access/xlog.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "tcop/tcopprot.h"
#include "utils/timestamp.h"

#include "database/extension/common/connection.h"
#include "database/extension/common/shared_memory.h"
#include "database/extension/common/standbys.h"
#include "database/extension/leases/confirmations.h"
#include "database/extension/leases/leases.h"
#include "database/extension/pool/reports.h"
#include "database/extension/reads/clock.h"
#include "database/extension/reads/grants.h"
#include "database/extension/reads/settings_digest.h"

static const PQcommMethods* socket_below;

// A sender may outlast its connection, beside the next one. So the one that has come furthest is
// taken. False if there is none.
static bool find_stream(const char* name, Lease* lease) {
  XLogRecPtr furthest = InvalidXLogRecPtr;
  for (int i = 0; i < MaxBackends; i++) {
    Process* sender = &leases->processes[i];
    const uint64 receiver = pg_atomic_read_u64(&sender->receiver);
    pg_read_barrier();
    if (receiver == 0 || strncmp(sender->name, name, NAMEDATALEN) != 0)
      continue;
    const XLogRecPtr flushed = pg_atomic_read_u64(&sender->flushed);
    if (flushed > furthest) {
      furthest = flushed;
      lease->receiver = receiver;
      lease->sender = i;
    }
  }
  return furthest != InvalidXLogRecPtr;
}

// The caller of these two has the lock of the holders.
static Holder* find_holder(const char* name) {
  for (int i = 0; i < MOST_HOLDERS; i++) {
    if (strncmp(leases->holders[i].name, name, NAMEDATALEN) == 0)
      return &leases->holders[i];
  }
  return NULL;
}

// Takes the place whose lease has been over for longest. NULL if all are in use.
static Holder* add_holder(const char* name, int64 now) {
  Holder* oldest = &leases->holders[0];
  for (int i = 1; i < MOST_HOLDERS; i++) {
    if (leases->holders[i].lease.until < oldest->lease.until)
      oldest = &leases->holders[i];
  }
  if (oldest->lease.until > now)
    return NULL;
  *oldest = (Holder){0};
  strlcpy(oldest->name, name, NAMEDATALEN);
  return oldest;
}

static bool may_hold(const Holder* holder, const Lease* lease, int64 now) {
  // Commits must go on waiting for the stream of a lease that is not over.
  const bool has_other_stream =
      now < holder->lease.until && holder->lease.receiver != lease->receiver;
  return now >= holder->barred_until && !has_other_stream;
}

static bool list_holder(const char* name, const Lease* lease) {
  const int64 now = boot_time();
  SpinLockAcquire(&leases->lock);
  Holder* holder = find_holder(name);
  if (holder == NULL)
    holder = add_holder(name, now);
  const bool is_listed = holder != NULL && may_hold(holder, lease, now);
  if (is_listed) {
    if (lease->until > holder->lease.until)
      holder->lease = *lease;
    raise_to(&leases->last_lease_ends, lease->until);
  }
  SpinLockRelease(&leases->lock);
  // Between the steps 3 and 4. Its counterpart is in await_holders().
  pg_memory_barrier();
  return is_listed;
}

static LeaseVerdict grant(const char* name, Lease* lease) {
  const int64 asked = boot_time();
  if (!gives_leases)
    return LEASE_OFF;
  if (RecoveryInProgress() || !find_stream(name, lease))
    return LEASE_NO_STREAM;
  // Otherwise another node could become the primary without the empty record.
  if (!has_quorum())
    return LEASE_ALONE;
  if (!confirm_lease(lease, asked + LATE_AFTER))
    return LEASE_SLOW;
  lease->until = asked + LEASE_LASTS;
  return list_holder(name, lease) ? LEASE_GRANTED : LEASE_BARRED;
}

static void answer(const char* name) {
  Lease lease = {0};
  const LeaseVerdict verdict = grant(name, &lease);
  StringInfoData value;
  initStringInfo(&value);
  pq_sendbyte(&value, verdict);
  pq_sendint64(&value, lease.receiver);
  pq_sendint64(&value, verdict == LEASE_GRANTED ? GetFlushRecPtr(NULL) : InvalidXLogRecPtr);
  pq_sendint64(&value, time_for_router());
  pq_sendint64(&value, PgReloadTime);
  pq_sendint64(&value, digest_of_defaults());
  report(REPORT_LEASE, "", &value);
  pfree(value.data);
}

// The query has only a comment, so PostgreSQL answers that it is empty.
static int put_message(char type, const char* data, size_t size) {
  const bool is_empty_query = type == PqMsg_EmptyQueryResponse && debug_query_string != NULL;
  if (is_empty_query && strncmp(debug_query_string, LEASE_QUERY, strlen(LEASE_QUERY)) == 0)
    answer(debug_query_string + strlen(LEASE_QUERY));
  return socket_below->putmessage(type, data, size);
}

void grants_begin_session(const Port* port) {
  if (strcmp(port->user_name, POOL_ROLE) != 0)
    return;
  note_digest_of_defaults();
  wrap_socket(&socket_below)->putmessage = put_message;
  reports_begin_session(socket_below);
}
