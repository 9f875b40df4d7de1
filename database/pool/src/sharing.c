// Divides max_sessions among all pools, and takes a session back from its client only when another one must have it.
#include "bouncer.h"

#define MOST_LOGINS 8  // at once, because each takes several round trips to the primary
#define UNUSED_AFTER USEC
#define SESSION_ENDS_WITHIN (2 * USEC)
#define LOOK_EVERY (USEC / 3)

#define FOR_EACH(type, each, list)                                                                                          \
  for (struct List* each##_item = (list)->head.next, *each##_next; each##_item != &(list)->head; each##_item = each##_next) \
    for (type* each = (each##_next = each##_item->next, container_of(each##_item, type, head)); each != NULL; each = NULL)

int cf_max_sessions;
bool sessions_are_outdated;

static int sessions_of(PgPool* pool) { return pool_connected_server_count(pool) + statlist_count(&pool->new_server_list); }

static int open_sessions(void) {
  int open = 0;
  FOR_EACH(PgPool, pool, &pool_list) open += sessions_of(pool);
  return open;
}

static int pinned_of(PgPool* pool) {
  int pinned = 0;
  FOR_EACH(PgSocket, server, &pool->active_server_list) pinned += server->session.is_pinned;
  return pinned;
}

static int shared_of(PgPool* pool) { return sessions_of(pool) - pinned_of(pool); }

bool sessions_are_all_open(void) { return cf_max_sessions > 0 && open_sessions() >= cf_max_sessions; }

static bool lacks_sessions(PgPool* pool) {
  return statlist_count(&pool->waiting_client_list) > statlist_count(&pool->new_server_list) && statlist_empty(&pool->idle_server_list);
}

// While it is opening one already.
bool sessions_may_open_another(PgPool* pool) {
  if (cf_max_sessions == 0) return false;
  if (!statlist_empty(&pool->waiting_cancel_req_list)) return true;
  return lacks_sessions(pool) && !pool->last_connect_failed && statlist_count(&pool->new_server_list) < MOST_LOGINS &&
         !first_socket(&pool->waiting_client_list)->replication;
}

// The server starts or stops. Or it is full, but may still count a session that has just been closed.
bool login_may_work_soon(PgPool* pool, const char* sqlstate) {
  if (cf_max_sessions == 0 || sqlstate == NULL) return false;
  const PgSocket* first = first_socket(&pool->waiting_client_list);
  return strncmp(sqlstate, "57P", 3) == 0 ||
         (strcmp(sqlstate, "53300") == 0 && first != NULL && get_cached_time() - first->wait_start < SESSION_ENDS_WITHIN);
}

static bool can_be_taken(PgSocket* server) {
  return session_is_quiet(server) && !server->session.is_pinned && sbuf_is_empty(&server->sbuf) &&
         statlist_empty(&server->canceling_clients) && !server->link->wait_for_welcome;
}

// The session that is missed least, or NULL.
static PgSocket* spare_of(PgPool* pool) {
  PgSocket* spare = last_socket(&pool->used_server_list);
  if (spare == NULL) spare = last_socket(&pool->idle_server_list);
  if (spare != NULL) return spare;
  FOR_EACH(PgSocket, server, &pool->active_server_list) {
    if ((spare == NULL || server->request_time < spare->request_time) && can_be_taken(server)) spare = server;
  }
  return spare;
}

static bool waits_after_failure(PgPool* pool) {
  return pool->last_connect_failed &&
         (!statlist_empty(&pool->new_server_list) || get_cached_time() - pool->last_connect_time < cf_server_login_retry);
}

// The pool with waiting clients that has the fewest sessions, or else has waited longest.
static PgPool* neediest(void) {
  PgPool* found = NULL;
  FOR_EACH(PgPool, pool, &pool_list) {
    if (!lacks_sessions(pool) || waits_after_failure(pool) || sessions_of(pool) >= pool_pool_size(pool)) continue;
    const int more = found == NULL ? -1 : shared_of(pool) - shared_of(found);
    if (more < 0 ||
        (more == 0 && first_socket(&pool->waiting_client_list)->wait_start < first_socket(&found->waiting_client_list)->wait_start))
      found = pool;
  }
  return found;
}

static void make_room_for(PgPool* needy) {
  PgSocket* given = NULL;
  int own = -1;
  FOR_EACH(PgPool, pool, &pool_list) {
    if (pool == needy || sessions_of(pool) == 0) continue;
    if (own < 0) own = shared_of(needy);
    PgSocket* spare = spare_of(pool);
    const bool has_more = own == 0 || shared_of(pool) > own + 1;
    // A session that no client keeps goes to the next client of its own pool at once.
    PgSocket* oldest = first_socket(&pool->active_server_list);
    if (spare == NULL && has_more && oldest != NULL && !oldest->session.keeps && !oldest->replication) oldest->close_needed = true;
    if (spare == NULL) continue;
    const bool is_unused = get_cached_time() - spare->request_time > UNUSED_AFTER && sessions_of(pool) > pool_min_pool_size(pool);
    if ((has_more || is_unused) && (given == NULL || spare->request_time < given->request_time)) given = spare;
  }
  disconnect_server(given, true, "another pool needs a session");
}

static void open_sessions_for(PgPool* pool) {
  for (int before = -1; before < statlist_count(&pool->new_server_list) && lacks_sessions(pool);) {
    before = statlist_count(&pool->new_server_list);
    launch_new_connection(pool, true);
  }
}

static void take_back(PgPool* pool) {
  while (lacks_sessions(pool) || (pool->last_login_failed && !statlist_empty(&pool->waiting_client_list))) {
    PgSocket* spare = spare_of(pool);
    if (spare == NULL) return;
    if (first_socket(&pool->waiting_client_list)->replication || spare->session.is_spent)
      return disconnect_server(spare, true, "the next client needs a new session");
    if (spare->state != SV_ACTIVE || !release_server(spare)) return;
  }
}

static void close_outdated(PgPool* pool) {
  FOR_EACH(PgSocket, server, &pool->idle_server_list) {
    if (server->close_needed) disconnect_server(server, true, "close_needed");
  }
  FOR_EACH(PgSocket, server, &pool->active_server_list) {
    if (server->close_needed && session_is_quiet(server) && !server->link->wait_for_welcome) session_after_answer(server);
  }
  for (PgSocket* spare; open_sessions() > cf_max_sessions && (spare = spare_of(pool)) != NULL;)
    disconnect_server(spare, true, "too many sessions");
}

static void set_idle_free(PgPool* pool) {
  FOR_EACH(PgSocket, server, &pool->idle_server_list) {
    if (!session_set_free(server)) return;  // those released last come first
  }
}

void sessions_per_loop(void) {
  static int limit_before = -1;  // sessions learn it in a handover
  static usec_t looked_at;
  if (cf_max_sessions == 0 || cf_pause_mode != P_NONE) return;
  if (cf_keep_sessions && limit_before != most_pinned()) FOR_EACH(PgPool, pool, &pool_list) tag_pool_dirty(pool);
  limit_before = cf_keep_sessions ? most_pinned() : -1;
  if (sessions_are_outdated || get_cached_time() - looked_at > LOOK_EVERY) {
    sessions_are_outdated = false;
    looked_at = get_cached_time();
    FOR_EACH(PgPool, pool, &pool_list) close_outdated(pool);
  }
  PgPool* needy = neediest();
  if (needy != NULL && sessions_are_all_open()) make_room_for(needy);
  if (needy != NULL) open_sessions_for(needy);
  const bool is_full = sessions_are_all_open();
  FOR_EACH(PgPool, pool, &pool_list) {
    if (is_full || pool->last_login_failed) take_back(pool);
    if (statlist_empty(&pool->waiting_client_list)) set_idle_free(pool);
  }
}

bool admin_show_sessions(PgSocket* admin, const char* arg) {
  int kept = 0, pinned = 0, quiet = 0;
  FOR_EACH(PgPool, pool, &pool_list) {
    pinned += pinned_of(pool);
    FOR_EACH(PgSocket, server, &pool->active_server_list) {
      kept += server->session.keeps && !server->session.is_pinned;
      quiet += session_is_quiet(server);
    }
  }
  PktBuf* answer = pktbuf_dynamic(256);
  if (answer == NULL) return admin_error(admin, "no mem");
  pktbuf_write_RowDescription(answer, "iiii", "kept", "pinned", "most_pinned", "between_transactions");
  pktbuf_write_DataRow(answer, "iiii", kept, pinned, most_pinned(), quiet);
  return admin_flush(admin, answer, "SHOW");
}
