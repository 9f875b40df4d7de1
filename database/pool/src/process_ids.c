// Chooses the process id with which a client is greeted.
//
// Some drivers cancel a statement with pg_cancel_backend() and that id. If the client has moved,
// this must not hit the next client of its first session. So a session whose id was told is
// "named", and is closed instead of being taken from its client.
//
// With more clients than sessions, that would cost a new session for each login. So those later
// clients get an id that no process has. A request to cancel still works with it, because the pool
// answers that itself.
#include "bouncer.h"

#include "each.h"
#include "process_ids.h"

// A key is the id, in network byte order, and then a secret.
#define ID_SIZE 4

static int count_clients(void) {
  int count = 0;
  FOR_EACH (PgPool, pool, &pool_list) {
    if (!pool->db->admin)
      count +=
          statlist_count(&pool->active_client_list) + statlist_count(&pool->waiting_client_list);
  }
  return count;
}

void choose_cancel_key(PgSocket* client) {
  PgSocket* server = client->link;
  get_random_bytes(client->cancel_key, BACKENDKEY_LEN);
  // One session looks up the passwords.
  if (count_clients() < cf_max_sessions || cf_max_sessions == 0) {
    memcpy(client->cancel_key, server->cancel_key, ID_SIZE);
    server->session.is_named = true;
    return;
  }
  // Linux gives no process an id above 2^22. This one lies between 2^30 and 2^31.
  client->cancel_key[0] = 0x40 | (client->cancel_key[0] & 0x3f);
}

static bool list_has_id(struct StatList* clients, const uint8_t* id) {
  FOR_EACH (PgSocket, client, clients) {
    if (client->session.login != LOGIN_UNANSWERED && memcmp(client->cancel_key, id, ID_SIZE) == 0)
      return true;
  }
  return false;
}

// Each primary has its own process ids, and uses them again after a while.
bool has_id_of_a_client(const PgSocket* server) {
  FOR_EACH (PgPool, pool, &pool_list) {
    if (list_has_id(&pool->active_client_list, server->cancel_key) ||
        list_has_id(&pool->waiting_client_list, server->cancel_key))
      return true;
  }
  return false;
}
