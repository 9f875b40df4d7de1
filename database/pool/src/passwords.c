// Keeps nothing of a login until its password is proved.
//
// PgBouncer would make a user and a pool for each name that it looks up, and keep them. So guessed
// names would cost memory, and time in each turn of its loop.
#include "bouncer.h"

PgCredentials* unproved_credentials(const PgCredentials* found) {
  PgCredentials* own = malloc(sizeof(*own));
  if (own == NULL)
    return NULL;
  *own = *found;
  own->unproved = true;
  own->global_user = find_global_user(found->name);
  return own;
}

bool prove_credentials(PgSocket* client) {
  PgCredentials* own = client->login_user_credentials;
  if (!own->unproved)
    return true;
  PgCredentials* shared = add_dynamic_credentials(client->db, own->name, own->passwd);
  PgCredentials* forced = client->db->forced_user_credentials;
  PgPool* pool = get_pool(client->db, forced != NULL ? forced : shared);
  if (shared == NULL || pool == NULL) {
    disconnect_client(client, true, "no memory for pool");
    return false;
  }
  free(own);
  client->login_user_credentials = shared;
  client->pool = pool;
  return check_user_connection_count(client);
}

// In PostgreSQL's words, which drivers know.
void refuse_password(PgSocket* client) {
  if (cf_max_sessions == 0) {
    disconnect_client(client, true, "SASL authentication failed");
    return;
  }
  char message[MAX_USERNAME + 64];
  snprintf(message, sizeof(message), "password authentication failed for user \"%s\"",
           client->login_user_credentials->name);
  disconnect_client_sqlstate(client, true, "28P01", message);
}
