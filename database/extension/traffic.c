// Counts how often the clients of each node wait for this server.
//
// fluxpgd uses that to move the primary to its clients. It reads the setting fluxpg.traffic, which
// has "ORIGIN ROUND_TRIPS COMMITS REMAINING " for each origin that has had a client. REMAINING
// counts the round trips that a standby could not have answered: see reads/forecast.c.
//
// All connections come from this node's HAProxy. It tells from which node each one is with the TOS
// byte of its packets: see database/proxy/node.cfg.
#include <postgres.h>

#include <fluxpg/contract.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "access/xlog.h"
#include "port/atomics.h"
#include "replication/syncrep.h"
#include "replication/walsender.h"
#include "utils/guc.h"

#include "database/extension/common/connection.h"
#include "database/extension/common/hooks.h"
#include "database/extension/common/shared_memory.h"
#include "database/extension/parts.h"
#include "database/extension/traffic.h"

#define ORIGINS FLUXPG_ORIGIN_NOT_COUNTED

// TCP, TLS and the password, before the first ReadyForQuery.
#define TRIPS_OF_LOGIN 5

typedef struct {
  pg_atomic_uint64 trips;
  pg_atomic_uint64 commits;
  pg_atomic_uint64 remaining;
} Counters;

static Counters* counters;  // by origin, in shared memory
static Counters* own_counters;
static const PQcommMethods* socket_below;

static bool answer_would_remain = true;
// A pipeline has several answers in one round trip, which remains if any of them does.
static bool trip_would_remain;

static const char* show_traffic(void) {
  static char text[ORIGINS * (sizeof("62 ") + 3 * sizeof("18446744073709551615 "))];
  char* end = text;
  *end = '\0';
  for (int origin = 0; origin < ORIGINS; origin++) {
    const uint64 trips = pg_atomic_read_u64(&counters[origin].trips);
    const uint64 commits = pg_atomic_read_u64(&counters[origin].commits);
    const uint64 remaining = pg_atomic_read_u64(&counters[origin].remaining);
    if (trips != 0)
      end += sprintf(end, "%d " UINT64_FORMAT " " UINT64_FORMAT " " UINT64_FORMAT " ", origin,
                     trips, commits, remaining);
  }
  return text;
}

// Linux keeps the TOS byte with which a connection was opened.
static int origin_of(pgsocket socket) {
  union {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(sizeof(int))];
  } option;
  const int on = 1;
  socklen_t size = sizeof(option);
  if (setsockopt(socket, IPPROTO_IP, IP_RECVTOS, &on, sizeof(on)) != 0)
    return FLUXPG_ORIGIN_UNKNOWN;
  if (getsockopt(socket, IPPROTO_IP, IP_PKTOPTIONS, &option, &size) != 0)
    return FLUXPG_ORIGIN_UNKNOWN;
  if (size < CMSG_LEN(sizeof(int)) || option.header.cmsg_type != IP_TOS)
    return FLUXPG_ORIGIN_UNKNOWN;
  int tos;
  memcpy(&tos, CMSG_DATA(&option.header), sizeof(tos));
  // The lowest two bits are for TCP's congestion control.
  return (tos & 0xff) >> 2;
}

// fluxpgd's checks of the ports come from every node, and would outweigh a quiet application. The
// pool sets the name for each client.
static bool is_client(const char* application) {
  return application == NULL || strcmp(application, FLUXPG_DAEMON_SESSION) != 0;
}

void traffic_forecast(bool would_remain) {
  answer_would_remain = would_remain;
}

static void count_trips(int trips, bool would_remain) {
  pg_atomic_fetch_add_u64(&own_counters->trips, trips);
  if (would_remain)
    pg_atomic_fetch_add_u64(&own_counters->remaining, trips);
}

static void count_answer(void) {
  trip_would_remain |= answer_would_remain;
  // A client that has already sent more does not wait for this answer.
  if (pq_buffer_remaining_data() != 0)
    return;
  if (is_client(application_name))
    count_trips(1, trip_would_remain);
  trip_would_remain = false;
}

static int put_message(char type, const char* data, size_t size) {
  if (type == PqMsg_ReadyForQuery)
    count_answer();
  return socket_below->putmessage(type, data, size);
}

static void count_commit(XactEvent event, void* unused) {
  if (!is_before_commit(event))
    return;
  const bool has_written =
      TransactionIdIsValid(GetTopTransactionIdIfAny()) && XactLastRecEnd != InvalidXLogRecPtr;
  if (has_written && SyncRepRequested())
    pg_atomic_fetch_add_u64(&own_counters->commits, 1);
}

void traffic_start_server(void) {
  counters = map_shared(sizeof(Counters) * ORIGINS);
  for (int origin = 0; origin < ORIGINS; origin++) {
    pg_atomic_init_u64(&counters[origin].trips, 0);
    pg_atomic_init_u64(&counters[origin].commits, 0);
    pg_atomic_init_u64(&counters[origin].remaining, 0);
  }
}

void traffic_begin_session(const Port* port) {
  if (port->raddr.addr.ss_family == AF_UNIX) {
    static char* unused_value;
    DefineCustomStringVariable("fluxpg.traffic", "Round trips and commits of each node's clients.",
                               NULL, &unused_value, "", PGC_INTERNAL,
                               GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE | GUC_SUPERUSER_ONLY, NULL, NULL,
                               show_traffic);
    return;
  }
  const int origin = am_walsender ? FLUXPG_ORIGIN_NOT_COUNTED : origin_of(port->sock);
  if (origin == FLUXPG_ORIGIN_NOT_COUNTED)
    return;
  Assert(origin >= 0 && origin < ORIGINS);
  own_counters = &counters[origin];
  if (is_client(port->application_name))
    count_trips(TRIPS_OF_LOGIN, true);
  wrap_socket(&socket_below)->putmessage = put_message;
  RegisterXactCallback(count_commit, NULL);
}
