// Divides max_sessions among the pools, and takes a session from a client only if another must
// wait.
//
// PgBouncer has one "pool" for each pair of role and database, and a session serves only its own
// pool. In each turn of the loop:
//
// 1. Sessions that are outdated or too many are closed, as soon as they are quiet.
// 2. The pool that needs sessions most opens some. If all are open, another pool gives one up: a
//    pool that has more, or one that does not use it.
// 3. If all are open, each waiting client gets the session of its own pool that has rested longest.
// 4. Sessions whose client has left are told so.
//
// A role with a CONNECTION LIMIT has all its sessions open once it has that many. Its pools then
// take the steps 2 and 3 among themselves.
#include "bouncer.h"

#include "deliveries.h"
#include "each.h"
#include "excess.h"
#include "handover.h"

// At once, because each takes several round trips to the primary.
#define MOST_LOGINS 8
#define UNUSED_AFTER USEC
#define SESSION_ENDS_WITHIN (2 * USEC)
#define LOOK_EVERY (USEC / 3)
// How long a client waits for one of its role's sessions, and how long if all of them are pinned.
#define TURN_WITHIN (10 * USEC)
#define UNPINNED_WITHIN USEC

int cf_max_sessions;
bool sessions_are_outdated;

// ---- Counting ----

static int sessions_of(PgPool* pool) {
  return pool_connected_server_count(pool) + statlist_count(&pool->new_server_list);
}

static int open_sessions(void) {
  int count = 0;
  FOR_EACH (PgPool, pool, &pool_list)
    count += sessions_of(pool);
  return count;
}

static int pinned_of(PgPool* pool) {
  int count = 0;
  FOR_EACH (PgSocket, server, &pool->active_server_list) {
    if (session_is_pinned(server))
      count++;
  }
  return count;
}

// The sessions that the pool's clients can take turns with.
static int shared_of(PgPool* pool) {
  return sessions_of(pool) - pinned_of(pool);
}

// When max_sessions falls, more clients may be pinned than it now allows. Their sessions then come
// on top, so that the other clients still have theirs. Counting them takes too long for each turn.
static int excess_pins;

static void count_excess_pins(void) {
  const int excess = count_pinned() - most_pinned();
  excess_pins = excess > 0 ? excess : 0;
}

static int most_sessions(void) {
  return cf_max_sessions + excess_pins;
}

bool sessions_are_all_open(void) {
  return cf_max_sessions > 0 && open_sessions() >= most_sessions();
}

static PgGlobalUser* role_of(PgPool* pool) {
  return pool->user_credentials->global_user;
}

// How many sessions the pool's role has beyond its limit. Negative if it may have more.
static int beyond_limit_of_role(PgPool* pool) {
  const int limit = user_max_connections(role_of(pool));
  return limit > 0 ? role_of(pool)->connection_count - limit : -1;
}

static bool role_is_full(PgPool* pool) {
  return beyond_limit_of_role(pool) >= 0;
}

static bool lacks_sessions(PgPool* pool) {
  return statlist_empty(&pool->idle_server_list) &&
         statlist_count(&pool->waiting_client_list) > statlist_count(&pool->new_server_list);
}

static PgSocket* first_waiting(PgPool* pool) {
  return first_socket(&pool->waiting_client_list);
}

// ---- New sessions ----

bool sessions_may_open_another(PgPool* pool) {
  if (cf_max_sessions == 0)
    return false;
  if (!statlist_empty(&pool->waiting_cancel_req_list))
    return true;
  if (!lacks_sessions(pool) || pool->last_connect_failed)
    return false;
  return statlist_count(&pool->new_server_list) < MOST_LOGINS && !first_waiting(pool)->replication;
}

bool login_may_work_soon(PgPool* pool, const char* sqlstate) {
  if (cf_max_sessions == 0 || sqlstate == NULL)
    return false;
  const bool starts_or_stops = strncmp(sqlstate, "57P", 3) == 0;
  if (starts_or_stops)
    return true;
  // A server that is full may still count a session that has just been closed.
  const bool is_full = strcmp(sqlstate, "53300") == 0;
  const PgSocket* first = first_waiting(pool);
  return is_full && first != NULL && get_cached_time() - first->wait_start < SESSION_ENDS_WITHIN;
}

static void open_sessions_for(PgPool* pool) {
  while (lacks_sessions(pool)) {
    const int before = statlist_count(&pool->new_server_list);
    launch_new_connection(pool, true);
    if (statlist_count(&pool->new_server_list) <= before)
      return;
  }
}

// ---- Which session is missed least ----

// A request to cancel that is on its way would hit the next client.
static bool can_be_taken(PgSocket* server) {
  if (!session_is_quiet(server) || session_is_pinned(server))
    return false;
  return sbuf_is_empty(&server->sbuf) && statlist_empty(&server->canceling_clients) &&
         !server->link->wait_for_welcome;
}

// NULL if all are in use.
static PgSocket* spare_of(PgPool* pool) {
  if (!statlist_empty(&pool->used_server_list))
    return last_socket(&pool->used_server_list);
  if (!statlist_empty(&pool->idle_server_list))
    return last_socket(&pool->idle_server_list);
  PgSocket* spare = NULL;
  FOR_EACH (PgSocket, server, &pool->active_server_list) {
    const bool has_rested_longer = spare == NULL || server->request_time < spare->request_time;
    if (has_rested_longer && can_be_taken(server))
      spare = server;
  }
  return spare;
}

// ---- 1. Outdated sessions ----

static void close_outdated(PgPool* pool) {
  FOR_EACH (PgSocket, server, &pool->idle_server_list) {
    if (server->close_needed)
      disconnect_server(server, true, "close_needed");
  }
  FOR_EACH (PgSocket, server, &pool->active_server_list) {
    if (server->close_needed && session_is_quiet(server) && !server->link->wait_for_welcome)
      session_after_answer(server);
  }
  while (open_sessions() > most_sessions() || beyond_limit_of_role(pool) > 0) {
    PgSocket* spare = spare_of(pool);
    if (spare == NULL)
      return;
    disconnect_server(spare, true, "too many sessions");
  }
}

// A session learns the limit of pinned clients only in a handover.
static void outdate_old_limit(void) {
  static int limit_before = -1;
  if (!cf_keep_sessions || limit_before == most_pinned())
    return;
  limit_before = most_pinned();
  FOR_EACH (PgPool, pool, &pool_list)
    tag_pool_dirty(pool);
}

static int shared_of_role(PgPool* pool) {
  int count = 0;
  FOR_EACH (PgPool, other, &pool_list) {
    if (role_of(other) == role_of(pool))
      count += shared_of(other);
  }
  return count;
}

static bool role_awaits_server(PgPool* pool) {
  FOR_EACH (PgPool, other, &pool_list) {
    if (role_of(other) == role_of(pool) && !statlist_empty(&other->new_server_list))
      return true;
  }
  return false;
}

// PostgreSQL would have refused their logins. The time without a primary does not count.
static void end_clients_beyond_limit(PgPool* pool) {
  if (!role_is_full(pool))
    return;
  const usec_t now = get_cached_time();
  const bool has_server = !role_awaits_server(pool);
  const usec_t patience = shared_of_role(pool) > 0 ? TURN_WITHIN : UNPINNED_WITHIN;
  FOR_EACH (PgSocket, client, &pool->waiting_client_list) {
    if (!has_server || client->session.turn_from < client->wait_start)
      client->session.turn_from = now;
    if (now - client->session.turn_from > patience)
      disconnect_client_sqlstate(client, true, "53300", "too many connections for this role");
  }
}

static void look_at_all_sometimes(void) {
  static usec_t looked_at;
  if (!sessions_are_outdated && get_cached_time() - looked_at <= LOOK_EVERY)
    return;
  sessions_are_outdated = false;
  looked_at = get_cached_time();
  end_excess_pins();
  count_excess_pins();
  FOR_EACH (PgPool, pool, &pool_list) {
    close_outdated(pool);
    end_clients_beyond_limit(pool);
  }
}

// ---- 2. Between the pools ----

static bool waits_after_failure(PgPool* pool) {
  if (!pool->last_connect_failed)
    return false;
  const bool tries_now = !statlist_empty(&pool->new_server_list);
  return tries_now || get_cached_time() - pool->last_connect_time < cf_server_login_retry;
}

static bool wants_new_session(PgPool* pool) {
  return lacks_sessions(pool) && !waits_after_failure(pool) &&
         sessions_of(pool) < pool_pool_size(pool);
}

static bool needs_more_than(PgPool* pool, PgPool* other) {
  if (shared_of(pool) != shared_of(other))
    return shared_of(pool) < shared_of(other);
  return first_waiting(pool)->wait_start < first_waiting(other)->wait_start;
}

// NULL if no pool wants a session.
static PgPool* neediest_pool(void) {
  PgPool* found = NULL;
  FOR_EACH (PgPool, pool, &pool_list) {
    if (!wants_new_session(pool) || role_is_full(pool))
      continue;
    if (found == NULL || needs_more_than(pool, found))
      found = pool;
  }
  return found;
}

// A session that no client keeps goes to the next client of its own pool at once, so it is never
// spare. It is closed after its present request.
static void close_unkept_soon(PgPool* pool) {
  PgSocket* oldest = first_socket(&pool->active_server_list);
  if (oldest != NULL && !oldest->session.keeps && !oldest->replication)
    oldest->close_needed = true;
}

// Returns the session that `pool` can give up for `needy`, or NULL. With a difference of only one,
// the session would go back and forth.
static PgSocket* offer_of(PgPool* pool, PgPool* needy) {
  const int shared_of_needy = shared_of(needy);
  const bool has_more = shared_of_needy == 0 || shared_of(pool) > shared_of_needy + 1;
  PgSocket* spare = spare_of(pool);
  if (spare == NULL) {
    if (has_more)
      close_unkept_soon(pool);
    return NULL;
  }
  const bool is_unused = get_cached_time() - spare->request_time > UNUSED_AFTER &&
                         sessions_of(pool) > pool_min_pool_size(pool);
  return has_more || is_unused ? spare : NULL;
}

static void make_room_for(PgPool* needy) {
  PgSocket* given = NULL;
  FOR_EACH (PgPool, pool, &pool_list) {
    if (pool == needy || sessions_of(pool) == 0)
      continue;
    if (role_is_full(needy) && role_of(pool) != role_of(needy))
      continue;
    PgSocket* offer = offer_of(pool, needy);
    if (offer != NULL && (given == NULL || offer->request_time < given->request_time))
      given = offer;
  }
  if (given != NULL)
    disconnect_server(given, true, "another pool needs a session");
}

// ---- 3. Within a pool ----

static bool must_take_back(PgPool* pool) {
  // The sessions that are being opened will probably fail, too.
  if (pool->last_login_failed)
    return !statlist_empty(&pool->waiting_client_list);
  return lacks_sessions(pool);
}

// PgBouncer gives a session that is released to the first waiting client.
static void take_back(PgPool* pool) {
  while (must_take_back(pool)) {
    PgSocket* spare = spare_of(pool);
    if (spare == NULL)
      return;
    const PgSocket* next = first_waiting(pool);
    if (next->replication || !session_is_shareable(spare, next->session.login != LOGIN_COMPLETE)) {
      disconnect_server(spare, true, "the next client needs a new session");
      return;
    }
    if (spare->state != SV_ACTIVE || !release_server(spare))
      return;
  }
}

// ---- 4. Sessions without a client ----

// Those that were released last come first in the list.
static void set_idle_free(PgPool* pool) {
  FOR_EACH (PgSocket, server, &pool->idle_server_list) {
    if (!set_session_free(server))
      return;
  }
}

void sessions_per_loop(void) {
  answer_needs();
  if (cf_max_sessions == 0 || cf_pause_mode != P_NONE)
    return;
  outdate_old_limit();
  look_at_all_sometimes();
  end_excess_state();

  PgPool* needy = neediest_pool();
  if (needy != NULL) {
    if (sessions_are_all_open())
      make_room_for(needy);
    open_sessions_for(needy);
  }

  const bool is_full = sessions_are_all_open();
  FOR_EACH (PgPool, pool, &pool_list) {
    if (wants_new_session(pool) && role_is_full(pool)) {
      make_room_for(pool);
      open_sessions_for(pool);
    }
    if (is_full || pool->last_login_failed || role_is_full(pool))
      take_back(pool);
    if (statlist_empty(&pool->waiting_client_list))
      set_idle_free(pool);
  }
}

// ---- SHOW SESSIONS ----

bool admin_show_sessions(PgSocket* admin, const char* arg) {
  int kept = 0;
  int pinned = 0;
  int quiet = 0;
  FOR_EACH (PgPool, pool, &pool_list) {
    FOR_EACH (PgSocket, server, &pool->active_server_list) {
      if (session_is_pinned(server))
        pinned++;
      else if (server->session.keeps)
        kept++;
      if (session_is_quiet(server))
        quiet++;
    }
  }
  PktBuf* answer = pktbuf_dynamic(256);
  if (answer == NULL)
    return admin_error(admin, "no mem");
  pktbuf_write_RowDescription(answer, "iiii", "kept", "pinned", "most_pinned",
                              "between_transactions");
  pktbuf_write_DataRow(answer, "iiii", kept, pinned, most_pinned(), quiet);
  return admin_flush(admin, answer, "SHOW");
}
