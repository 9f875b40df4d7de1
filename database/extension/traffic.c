// Counts how often the clients of each node wait for this server, so that fluxpgd can move the primary to them. It reads the setting
// fluxpg.traffic, which has "ORIGIN ROUND_TRIPS COMMITS " for each origin that has had a client.
#include "module.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include "access/xlog.h"
#include "libpq/libpq.h"
#include "replication/syncrep.h"
#include "replication/walsender.h"
#include "utils/guc.h"

#define TRIPS_OF_LOGIN 5  // TCP, TLS and the password, before the first ReadyForQuery
#define READY_FOR_QUERY 'Z'

#if PG_VERSION_NUM < 170000
#define pq_buffer_remaining_data pq_buffer_has_data
#endif

typedef struct {
  pg_atomic_uint64 trips;
  pg_atomic_uint64 commits;
} Counters;

static Counters* counters;  // by origin, in shared memory
static Counters* of_session;
static const PQcommMethods* of_socket;
static char* unused_value;

void traffic_start_server(void) {
  counters = map_shared(sizeof(Counters) * FLUXPG_ORIGIN_NOT_COUNTED);
  for (int origin = 0; origin < FLUXPG_ORIGIN_NOT_COUNTED; origin++) {
    pg_atomic_init_u64(&counters[origin].trips, 0);
    pg_atomic_init_u64(&counters[origin].commits, 0);
  }
}

static const char* show_traffic(void) {
  static char text[FLUXPG_ORIGIN_NOT_COUNTED * sizeof("62 18446744073709551615 18446744073709551615 ")];
  char* end = text;
  *end = '\0';
  for (int origin = 0; origin < FLUXPG_ORIGIN_NOT_COUNTED; origin++) {
    const uint64 trips = pg_atomic_read_u64(&counters[origin].trips);
    if (trips != 0)
      end += sprintf(end, "%d " UINT64_FORMAT " " UINT64_FORMAT " ", origin, trips, pg_atomic_read_u64(&counters[origin].commits));
  }
  return text;
}

// Linux keeps the TOS byte with which a connection was opened. database/proxy/node.cfg sets it.
static int origin_of(pgsocket socket) {
  union {
    struct cmsghdr aligned;
    char bytes[CMSG_SPACE(sizeof(int))];
  } option;
  const int on = 1;
  socklen_t size = sizeof(option);
  if (setsockopt(socket, IPPROTO_IP, IP_RECVTOS, &on, sizeof(on)) != 0 ||
      getsockopt(socket, IPPROTO_IP, IP_PKTOPTIONS, &option, &size) != 0)
    return FLUXPG_ORIGIN_UNKNOWN;
  if (size < CMSG_LEN(sizeof(int)) || option.aligned.cmsg_type != IP_TOS) return FLUXPG_ORIGIN_UNKNOWN;
  int tos;
  memcpy(&tos, CMSG_DATA(&option.aligned), sizeof(tos));
  return (tos & 0xff) >> 2;
}

// fluxpgd's checks of the ports come from every node, and would outweigh a quiet application. The pool sets the name for each client.
static bool is_client(const char* application) { return application == NULL || strcmp(application, FLUXPG_DAEMON_SESSION) != 0; }

// A client that has already sent more does not wait for this answer.
static int put_message(char type, const char* data, size_t size) {
  if (type == READY_FOR_QUERY && !pq_buffer_remaining_data() && is_client(application_name)) pg_atomic_fetch_add_u64(&of_session->trips, 1);
  return of_socket->putmessage(type, data, size);
}

static void count_commit(XactEvent event, void* unused) {
  if (event != XACT_EVENT_PRE_COMMIT && event != XACT_EVENT_PRE_PREPARE) return;
  const bool has_written = TransactionIdIsValid(GetTopTransactionIdIfAny()) && XactLastRecEnd != InvalidXLogRecPtr;
  if (has_written && SyncRepRequested()) pg_atomic_fetch_add_u64(&of_session->commits, 1);
}

void traffic_begin_session(const Port* port) {
  static PQcommMethods ours;
  if (port->raddr.addr.ss_family == AF_UNIX) {
    DefineCustomStringVariable("fluxpg.traffic", "Round trips and commits of each node's clients.", NULL, &unused_value, "", PGC_INTERNAL,
                               GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE | GUC_SUPERUSER_ONLY, NULL, NULL, show_traffic);
    return;
  }
  const int origin = am_walsender ? FLUXPG_ORIGIN_NOT_COUNTED : origin_of(port->sock);
  if (origin == FLUXPG_ORIGIN_NOT_COUNTED) return;
  of_session = &counters[origin];
  if (is_client(port->application_name)) pg_atomic_fetch_add_u64(&of_session->trips, TRIPS_OF_LOGIN);
  of_socket = PqCommMethods;
  ours = *of_socket;
  ours.putmessage = put_message;
  PqCommMethods = &ours;
  RegisterXactCallback(count_commit, NULL);
}
