// Shortens a standby's way to a new primary.
//
// PostgreSQL would ask for the begun WAL segment from its start, once for each timeline, and repeat
// questions whose answers it has. No commit is confirmed meanwhile, and on a narrow link that takes
// longer than the election. Here the WAL receiver gets those bytes and answers without the network.
//
// The bytes reach it as a message of the documented replication protocol. So it writes them like
// any others, and the replay checks their checksums again.
#include <postgres.h>

#include <fcntl.h>
#include <unistd.h>

#include "access/timeline.h"
#include "access/xlog_internal.h"
#include "access/xlogarchive.h"
#include "access/xlogreader.h"
#include "access/xlogrecovery.h"
#include "fmgr.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "replication/walreceiver.h"
#include "utils/timestamp.h"

#include "database/extension/parts.h"

// The type of the replication protocol's message with WAL.
#define XLOG_DATA 'w'

static WalReceiverFunctionsType unchanged;

// A WAL receiver has one connection in its life.
static char server_id[32];
static TimeLineID server_timeline;  // 0: ask the server
// The stream's first message. It is freed when the receiver asks for the second.
static StringInfoData own_bytes;
static bool has_given_own_bytes;

// The begun segment, as this standby has it.
typedef struct {
  XLogRecPtr start;
  XLogRecPtr end;
  char* bytes;
} Begun;

static int read_page(XLogReaderState* reader, XLogRecPtr page, int needed, XLogRecPtr record,
                     char* into) {
  const Begun* begun = reader->private_data;
  if (page < begun->start || page + needed > TYPEALIGN64(XLOG_BLCKSZ, begun->end))
    return -1;
  memcpy(into, begun->bytes + (page - begun->start), XLOG_BLCKSZ);
  return XLOG_BLCKSZ;
}

// The replay may have read another file, or this one may be damaged since. So only records with the
// right checksum count.
static XLogRecPtr end_of_valid_records(Begun* begun) {
  XLogRecPtr valid = begun->start;
  XLogReaderRoutine routine = {.page_read = read_page};
  XLogReaderState* reader = XLogReaderAllocate(wal_segment_size, NULL, &routine, begun);
  if (reader == NULL)
    return valid;
  char* error;
  if (XLogFindNextRecord(reader, begun->start) != InvalidXLogRecPtr) {
    while (XLogReadRecord(reader, &error) != NULL && reader->EndRecPtr <= begun->end)
      valid = reader->EndRecPtr;
  }
  XLogReaderFree(reader);
  return valid;
}

// Where the timeline `older` ends in the history of `newer`, or 0 if it is no ancestor.
static XLogRecPtr fork_point(TimeLineID older, TimeLineID newer) {
  if (older >= newer || !existsTimeLineHistory(newer))
    return InvalidXLogRecPtr;
  List* history = readTimeLineHistory(newer);
  const XLogRecPtr point =
      tliInHistory(older, history) ? tliSwitchPoint(older, history, NULL) : InvalidXLogRecPtr;
  list_free_deep(history);
  return point;
}

// What the standby has replayed of the segment at `start`, as far as the timeline `wanted` and the
// server share it.
static Begun read_begun(XLogRecPtr start, TimeLineID wanted, TimeLineID* own) {
  Begun begun = {start, GetXLogReplayRecPtr(own), NULL};
  const XLogRecPtr fork = fork_point(*own, *own == wanted ? server_timeline : wanted);
  if (*own != wanted || fork != InvalidXLogRecPtr)
    begun.end = Min(begun.end, fork);
  if (begun.end <= start || begun.end >= start + wal_segment_size)
    return (Begun){start, start, NULL};
  char path[MAXPGPATH];
  XLogFilePath(path, *own, start / wal_segment_size, wal_segment_size);
  const size_t size = TYPEALIGN64(XLOG_BLCKSZ, begun.end) - start;
  begun.bytes = palloc(size);
  const int file = open(path, O_RDONLY | O_CLOEXEC);
  const bool is_read = file >= 0 && read(file, begun.bytes, size) == (ssize_t)size;
  if (file >= 0)
    close(file);
  if (!is_read)
    begun.end = start;
  else
    begun.end = end_of_valid_records(&begun);
  return begun;
}

static void offer(const Begun* begun, XLogRecPtr from) {
  Assert(begun->start <= from && from < begun->end);
  has_given_own_bytes = false;
  initStringInfo(&own_bytes);
  pq_sendbyte(&own_bytes, XLOG_DATA);
  pq_sendint64(&own_bytes, from);
  pq_sendint64(&own_bytes, begun->end);
  pq_sendint64(&own_bytes, GetCurrentTimestamp());
  pq_sendbytes(&own_bytes, begun->bytes + (from - begun->start), (int)(begun->end - from));
}

// As the WAL receiver does at the end of a timeline. Otherwise a later promotion would archive the
// half segment as a whole one.
static void keep_from_archive(TimeLineID timeline, XLogRecPtr start) {
  char name[MAXFNAMELEN];
  XLogFileName(name, timeline, start / wal_segment_size, wal_segment_size);
  XLogArchiveForceDone(name);
}

static bool start_streaming(WalReceiverConn* connection, const WalRcvStreamOptions* options) {
  if (!AmWalReceiverProcess())
    return (unchanged.walrcv_startstreaming)(connection, options);
  const TimeLineID wanted = options->proto.physical.startpointTLI;
  TimeLineID own;
  const Begun begun = read_begun(options->startpoint, wanted, &own);
  const bool has_some = begun.end > begun.start;
  WalRcvStreamOptions rest = *options;
  rest.startpoint = begun.end;
  const bool has_all = has_some && own == wanted && begun.end == fork_point(own, server_timeline);
  const bool streams = !has_all && (unchanged.walrcv_startstreaming)(connection, &rest);
  if (!streams && !has_all)
    server_timeline = 0;
  // The receiver must open the file in any case. If that is the one which was read, the last byte
  // does it.
  if (streams && has_some)
    offer(&begun, own == wanted ? begun.end - 1 : begun.start);
  if (!streams && has_some && own == wanted)
    keep_from_archive(own, begun.start);
  if (begun.bytes != NULL)
    pfree(begun.bytes);
  return streams;
}

static int receive(WalReceiverConn* connection, char** message, pgsocket* socket) {
  if (own_bytes.data != NULL && !has_given_own_bytes) {
    has_given_own_bytes = true;
    *message = own_bytes.data;
    return own_bytes.len;
  }
  if (own_bytes.data != NULL)
    pfree(own_bytes.data);
  own_bytes.data = NULL;
  return (unchanged.walrcv_receive)(connection, message, socket);
}

static void end_streaming(WalReceiverConn* connection, TimeLineID* next) {
  (unchanged.walrcv_endstreaming)(connection, next);
  server_timeline = *next == 0 ? 0 : Max(*next, server_timeline);
}

// An answer serves once more, for the step to the next timeline.
static char* identify(WalReceiverConn* connection, TimeLineID* timeline) {
  static bool asks;
  if (!AmWalReceiverProcess())
    return (unchanged.walrcv_identify_system)(connection, timeline);
  asks = !asks || server_timeline < WalRcv->receiveStartTLI;
  if (asks)
    strlcpy(server_id, (unchanged.walrcv_identify_system)(connection, &server_timeline),
            sizeof(server_id));
  *timeline = server_timeline;
  return server_id;
}

// A WAL receiver loads this library just before it connects, and nothing can step in between. So
// the postmaster loads it for all.
void following_start_server(void) {
  load_file("$libdir/libpqwalreceiver", false);
  unchanged = *WalReceiverFunctions;
  WalReceiverFunctions->walrcv_identify_system = identify;
  WalReceiverFunctions->walrcv_startstreaming = start_streaming;
  WalReceiverFunctions->walrcv_receive = receive;
  WalReceiverFunctions->walrcv_endstreaming = end_streaming;
}
