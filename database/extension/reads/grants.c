// Gives a standby a lease, when its node's router asks.
#include "reads.h"

#include "access/xlog.h"
#include "access/xloginsert.h"
#include "catalog/pg_control.h"
#include "libpq/libpq.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "replication/syncrep.h"
#include "replication/walsender.h"
#include "replication/walsender_private.h"
#include "storage/proc.h"
#include "tcop/tcopprot.h"
#include "utils/timestamp.h"
#include "utils/wait_event.h"

// The router has a sentence for each.
typedef enum { GRANTED = 'y', OFF = 'o', ALONE = 'a', OLDER_STANDBY = 'v', NO_STREAM = 's', SLOW = 'l', BARRED = 'b' } Verdict;

static const PQcommMethods* of_socket;

static bool is_sender_with_number(int pid) {
  for (int i = 0; i < MaxBackends; ++i) {
    if (ProcGlobal->allProcs[i].pid == pid && pg_atomic_read_u64(&leases->processes[i].receiver) != 0) return true;
  }
  return false;
}

static bool has_older_standby(void) {
  for (int i = 0; i < max_wal_senders; ++i) {
    const volatile WalSnd* sender = &WalSndCtl->walsnds[i];
    const int pid = sender->pid;
    if (pid != 0 && sender->sync_standby_priority > 0 && !is_sender_with_number(pid)) return true;
  }
  return false;
}

// 0 if commits wait for no standby. Then another node could become the primary without them.
static XLogRecPtr end_of_quorum(void) {
  LWLockAcquire(SyncRepLock, LW_SHARED);
  const XLogRecPtr end = (WalSndCtl->sync_standbys_status & SYNC_STANDBY_DEFINED) == 0 ? 0 : Max(WalSndCtl->lsn[SYNC_REP_WAIT_FLUSH], 1);
  LWLockRelease(SyncRepLock);
  return end;
}

// A sender may outlast its connection, beside the next one.
static bool find_stream(const char* name, Lease* lease) {
  XLogRecPtr furthest = InvalidXLogRecPtr;
  for (int i = 0; i < MaxBackends; ++i) {
    Process* each = &leases->processes[i];
    const uint64 receiver = pg_atomic_read_u64(&each->receiver);
    pg_read_barrier();
    if (receiver == 0 || strncmp(each->name, name, NAMEDATALEN) != 0 || pg_atomic_read_u64(&each->flushed) <= furthest) continue;
    furthest = pg_atomic_read_u64(&each->flushed);
    lease->receiver = receiver;
    lease->sender = i;
  }
  return furthest != InvalidXLogRecPtr;
}

// It makes no checkpoint or archived segment due.
static XLogRecPtr write_empty_record(void) {
  char nothing = 0;
  XLogBeginInsert();
  XLogRegisterData(&nothing, sizeof(nothing));
  XLogSetRecordFlags(XLOG_MARK_UNIMPORTANT);
  const XLogRecPtr end = XLogInsert(RM_XLOG_ID, XLOG_NOOP);
  XLogFlush(end);
  XactLastRecEnd = InvalidXLogRecPtr;
  return end;
}

static bool is_confirmed(const Lease* lease, int64 deadline) {
  const XLogRecPtr record = write_empty_record();
  bool all_have;
  ConditionVariablePrepareToSleep(&leases->progress);
  for (int64 now; !(all_have = has_flushed(lease, record) && end_of_quorum() >= record) && (now = boot_time()) < deadline;)
    ConditionVariableTimedSleep(&leases->progress, (deadline - now) / MILLISECOND + 1, PG_WAIT_EXTENSION);
  ConditionVariableCancelSleep();
  return all_have;
}

// That of this name, or else one whose lease is over. NULL: it must wait. The caller has the lock.
static Holder* place_for(const char* name, uint64 receiver, int64 now) {
  Holder* unused = NULL;
  for (Holder* each = leases->holders; each < leases->holders + MOST_HOLDERS; ++each) {
    if (strncmp(each->name, name, NAMEDATALEN) == 0)
      return now < each->barred_until || (now < each->lease.until && each->lease.receiver != receiver) ? NULL : each;
    if (each->lease.until <= now && (unused == NULL || each->lease.until < unused->lease.until)) unused = each;
  }
  if (unused == NULL) return NULL;
  *unused = (Holder){0};
  strlcpy(unused->name, name, NAMEDATALEN);
  return unused;
}

static bool list_holder(const char* name, Lease lease) {
  const int64 now = boot_time();
  SpinLockAcquire(&leases->lock);
  Holder* holder = place_for(name, lease.receiver, now);
  if (holder != NULL && lease.until > holder->lease.until) holder->lease = lease;
  if (holder != NULL) raise_to(&leases->last_lease_ends, lease.until);
  SpinLockRelease(&leases->lock);
  pg_memory_barrier();
  return holder != NULL;
}

static Verdict grant(const char* name, Lease* lease) {
  const int64 asked = boot_time();
  if (!gives_leases) return OFF;
  if (RecoveryInProgress() || !find_stream(name, lease)) return NO_STREAM;
  if (end_of_quorum() == 0) return ALONE;
  if (has_older_standby()) return OLDER_STANDBY;
  if (!is_confirmed(lease, asked + LATE)) return SLOW;
  lease->until = asked + LEASE;
  return list_holder(name, *lease) ? GRANTED : BARRED;
}

// The position is read after the listing, so it covers each commit that has not seen this lease.
static void answer(const char* name) {
  Lease lease = {0};
  const Verdict verdict = grant(name, &lease);
  StringInfoData message;
  initStringInfo(&message);
  appendStringInfoChar(&message, 'l');
  put_text(&message, "");
  pq_sendbyte(&message, verdict);
  pq_sendint64(&message, lease.receiver);
  pq_sendint64(&message, verdict == GRANTED ? shown_position() : InvalidXLogRecPtr);
  pq_sendint64(&message, GetCurrentTimestamp() + (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY);
  of_socket->putmessage(REPORT_MESSAGE, message.data, message.len);
  pfree(message.data);
}

static int put_message(char type, const char* data, size_t size) {
  const size_t length = strlen(FLUXPG_LEASE_QUERY);
  if (type == PqMsg_EmptyQueryResponse && debug_query_string != NULL && strncmp(debug_query_string, FLUXPG_LEASE_QUERY, length) == 0)
    answer(debug_query_string + length);
  return of_socket->putmessage(type, data, size);
}

void grants_begin_session(void) {
  static PQcommMethods ours;
  of_socket = PqCommMethods;
  ours = *of_socket;
  ours.putmessage = put_message;
  PqCommMethods = &ours;
}
