// Knows whether a client relies on data that a crash or a switchover can lose.
//
// On a plain server, the end of its connection is a client's only sign that such data may be gone.
// A client of the pool would outlast the server, and go on as if its rows were still there. There
// are two kinds of such data:
//
// - An unlogged table or sequence that the client has used. No other run of a server has its rows.
// - The client's last commit, until it is safe. Another run may or may not have it, and looks for
//   it in its WAL. If it is there, so are all earlier ones.
//
// A "run" lasts from a start of the server to its stop or crash, and has a random number. The entry
// has the run (8), whether the client has used unlogged data (1), and a Commit (3 times 8). A
// client without such data has no entry.
#include <postgres.h>

#include "access/htup_details.h"
#include "access/xlog.h"
#include "access/xlogreader.h"
#include "access/xlogutils.h"
#include "catalog/pg_class.h"
#include "libpq/pqformat.h"
#include "storage/ipc.h"
#include "utils/syscache.h"

#include "database/extension/commits.h"
#include "database/extension/common/hooks.h"
#include "database/extension/common/standbys.h"
#include "database/extension/pool/locks.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/volatile_data.h"

// The record of a commit. After a crash, another one may come to lie at the same place, and even
// have the same transaction id. But it has another time.
typedef struct {
  XLogRecPtr start;
  XLogRecPtr end;  // 0: there is no such commit
  TimestampTz time;
} Commit;

// Each session inherits it from the postmaster.
static uint64 this_run;

static bool has_used_unlogged;
static Commit last_commit;
static bool is_reported = true;

void volatile_data_begin_run(void) {
  if (!pg_strong_random(&this_run, sizeof(this_run)))
    ereport(FATAL, errmsg("fluxpg's module gets no random number"));
}

// ---- What the client relies on ----

bool is_unlogged(Oid relation) {
  HeapTuple row = SearchSysCache1(RELOID, ObjectIdGetDatum(relation));
  if (!HeapTupleIsValid(row))
    return false;
  const char persistence = ((Form_pg_class)GETSTRUCT(row))->relpersistence;
  ReleaseSysCache(row);
  return persistence == RELPERSISTENCE_UNLOGGED;
}

static void follow_transaction(XactEvent event, void* unused) {
  if (!is_before_commit(event) || has_used_unlogged || proc_exit_inprogress)
    return;
  List* used = append_locked_relations(NIL, ANY_LOCK);
  foreach_oid (relation, used) {
    if (is_unlogged(relation)) {
      has_used_unlogged = true;
      is_reported = false;
    }
  }
}

// Of the commit that is under way.
static bool is_prepared;
static bool has_changes;

// A transaction may have an id and yet have written nothing. COMMIT PREPARED has no id of its own.
static void before_commit(void) {
  is_prepared = !TransactionIdIsValid(GetTopTransactionIdIfAny());
  has_changes = is_prepared || XactLastRecEnd != InvalidXLogRecPtr;
}

// COMMIT PREPARED keeps the time of its record to itself, so another run will not recognise it.
static void after_commit(XLogRecPtr end) {
  if (end == InvalidXLogRecPtr || !has_changes)
    return;
  const TimestampTz time = is_prepared ? 0 : GetCurrentTransactionStopTimestamp();
  last_commit = (Commit){ProcLastRecPtr, end, time};
  is_reported = false;
}

// Without a quorum, any standby may become the next primary.
static bool is_safe(XLogRecPtr end) {
  if (end > GetFlushRecPtr(NULL))
    return false;
  return quorum_has_flushed(end) || (!has_quorum() && all_slots_have_flushed(end));
}

// ---- The entry ----

static bool pool_has_entry;

void volatile_data_report(void) {
  if (last_commit.end != InvalidXLogRecPtr && is_safe(last_commit.end)) {
    last_commit = (Commit){0};
    is_reported = false;
  }
  if (is_reported)
    return;
  is_reported = true;

  const bool needs_entry = has_used_unlogged || last_commit.end != InvalidXLogRecPtr;
  if (needs_entry) {
    StringInfo entry = makeStringInfo();
    pq_sendint64(entry, this_run);
    pq_sendbyte(entry, has_used_unlogged);
    pq_sendint64(entry, last_commit.start);
    pq_sendint64(entry, last_commit.end);
    pq_sendint64(entry, last_commit.time);
    report_entry(KEY_VOLATILE_DATA, entry);
  } else if (pool_has_entry) {
    report_entry(KEY_VOLATILE_DATA, NULL);
  }
  pool_has_entry = needs_entry;
}

static void end_client(const char* loss) {
  ereport(
      FATAL, errcode(ERRCODE_ADMIN_SHUTDOWN),
      errmsg("terminating connection because the primary has restarted or changed, and %s", loss));
}

static bool is_record_of(XLogReaderState* reader, const Commit* commit) {
  const bool is_commit = XLogRecGetRmid(reader) == RM_XACT_ID &&
                         (XLogRecGetInfo(reader) & XLOG_XACT_OPMASK) == XLOG_XACT_COMMIT;
  return is_commit && ((xl_xact_commit*)XLogRecGetData(reader))->xact_time == commit->time;
}

// Raises an error if that part of the WAL has been removed.
static bool is_in_wal(const Commit* commit) {
  if (commit->end > GetFlushRecPtr(NULL))
    return false;
  XLogReaderState* reader = XLogReaderAllocate(
      wal_segment_size, NULL,
      XL_ROUTINE(.page_read = read_local_xlog_page_no_wait, .segment_open = wal_segment_open,
                 .segment_close = wal_segment_close),
      palloc0(sizeof(ReadLocalXLogPageNoWaitPrivate)));
  if (reader == NULL)
    return false;
  char* error;
  XLogBeginRead(reader, commit->start);
  const bool is_there = XLogReadRecord(reader, &error) != NULL && is_record_of(reader, commit);
  XLogReaderFree(reader);
  return is_there;
}

// An error leaves nothing to clean up, because the session then ends.
static bool has_survived(const Commit* commit) {
  volatile bool is_there = false;
  PG_TRY();
  { is_there = !RecoveryInProgress() && is_in_wal(commit); }
  PG_CATCH();
  { FlushErrorState(); }
  PG_END_TRY();
  return is_there;
}

void volatile_data_restore(StringInfo entry) {
  has_used_unlogged = false;
  last_commit = (Commit){0};
  is_reported = true;
  pool_has_entry = entry != NULL;
  if (entry == NULL)
    return;

  const uint64 run = pq_getmsgint64(entry);
  has_used_unlogged = pq_getmsgbyte(entry);
  last_commit.start = pq_getmsgint64(entry);
  last_commit.end = pq_getmsgint64(entry);
  last_commit.time = pq_getmsgint64(entry);
  if (run == this_run)
    return;
  if (has_used_unlogged)
    end_client("the unlogged tables that this client has used may be empty now");
  if (last_commit.end != InvalidXLogRecPtr && !has_survived(&last_commit))
    end_client("the last commits of this client may be lost");
  // The entry must name this run from now on.
  is_reported = false;
}

void volatile_data_begin_session(void) {
  RegisterXactCallback(follow_transaction, NULL);
  add_commit_hooks((CommitHooks){.before = before_commit, .after = after_commit});
}
