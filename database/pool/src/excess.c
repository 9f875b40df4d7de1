// Keeps the pins and the memory of all clients together within their limits.
//
// The module refuses a pin before it is taken. But it does not know of the clients that the pool
// itself pins, because their state is too large to be kept. And each client's state may be within
// its limit while their sum is not.
#include "bouncer.h"

#include <usual/slab.h>

#include "each.h"
#include "excess.h"
#include "handover.h"
#include "state.h"

#define MOST_BYTES_OF_ALL ((size_t)256 << 20)
// Of all sessions, and what each one may have in any case. A request takes about 50 bytes.
#define MOST_REQUESTS 1000000
#define REQUESTS_OF_EACH 20000

// ---- Pins ----

static bool is_pinned_by_pool(const PgSocket* server) {
  return server->session.status != SESSION_PINNED && session_is_pinned(server);
}

// Until the pool has given it a pin, such a client counts like one in a transaction.
int count_pinned(void) {
  int count = 0;
  FOR_EACH (PgPool, pool, &pool_list) {
    FOR_EACH (PgSocket, server, &pool->active_server_list) {
      if (!is_pinned_by_pool(server))
        server->session.has_pool_pin = false;
      if (server->session.status == SESSION_PINNED || server->session.has_pool_pin)
        count++;
    }
  }
  return count;
}

// A driver runs a large unnamed statement one round trip after its Parse, so it gets that long.
static bool needs_pool_pin(PgSocket* server) {
  if (!is_pinned_by_pool(server) || !session_is_quiet(server))
    return false;
  const bool has_rested = get_cached_time() - server->request_time > USEC;
  return server->link->session.state.unkept > 0 || has_rested;
}

// The module does not count these pins, and may give all of its own afterwards. So a client that
// has one keeps it until both kinds together are a quarter beyond the limit.
static bool may_be_pinned(const PgSocket* server) {
  if (server->session.has_pool_pin)
    return count_pinned() <= most_pinned() + most_pinned() / 4;
  return count_pinned() < most_pinned();
}

void end_excess_pins(void) {
  FOR_EACH (PgPool, pool, &pool_list) {
    FOR_EACH (PgSocket, server, &pool->active_server_list) {
      if (!needs_pool_pin(server))
        continue;
      if (may_be_pinned(server))
        server->session.has_pool_pin = true;
      else
        disconnect_client_sqlstate(server->link, true, "53400",
                                   "this client's prepared statements are too large to move, and "
                                   "too many clients of this node's pool already have a session of "
                                   "their own");
    }
  }
}

// ---- Requests ----

// PgBouncer lists each request until it has an answer. After an error, PostgreSQL reads any number
// of them without one.
bool may_add_request(PgSocket* client) {
  const bool has_many = statlist_count(&client->link->outstanding_requests) > REQUESTS_OF_EACH;
  if (!has_many || slab_active_count(outstanding_request_cache) <= MOST_REQUESTS)
    return true;
  disconnect_client_sqlstate(client, true, "53400",
                             "too many messages of this client are waiting for a Sync");
  return false;
}

// ---- Memory ----

struct Usage {
  size_t bytes;
  PgSocket* largest;
  size_t bytes_of_largest;
};

static void add_clients(struct Usage* usage, struct StatList* clients) {
  FOR_EACH (PgSocket, client, clients) {
    const size_t bytes = share_of_state(client);
    usage->bytes += bytes;
    if (bytes > usage->bytes_of_largest) {
      usage->largest = client;
      usage->bytes_of_largest = bytes;
    }
  }
}

// The role and database that hold most lose their largest client. So many small clients of one role
// cannot push out those of another.
void end_excess_state(void) {
  if (all_state_bytes() <= MOST_BYTES_OF_ALL)
    return;
  struct Usage most = {0};
  FOR_EACH (PgPool, pool, &pool_list) {
    struct Usage usage = {0};
    add_clients(&usage, &pool->active_client_list);
    add_clients(&usage, &pool->waiting_client_list);
    if (usage.bytes > most.bytes)
      most = usage;
  }
  // Its memory is freed at the end of this turn.
  if (most.largest != NULL)
    disconnect_client_sqlstate(most.largest, true, "53400",
                               "the prepared statements and settings of all clients take more "
                               "memory than this node's pool has, and this client's take most");
}
