// Limits what guessing passwords can cost, and how an untrusted client may log in.
//
// PgBouncer would make a user and a pool for each name that it looks up, and keep them. So guessed
// names would cost memory, and time in each turn of its loop. Here nothing of a login is kept until
// its password is proved.
#include "bouncer.h"

// As HAProxy allows at the other ports: see database/proxy/node.cfg.
#define MOST_GUESSES 100
#define GUESSES_COUNT_FOR (10 * USEC)
// Addresses that share a counter share the limit. So no number of addresses needs more memory.
#define COUNTERS 4093

struct Guesses {
  usec_t since;
  int count;
};

// ---- TLS ----

// PgBouncer would apply the same rules only after it has looked the role up, and give no reason.
// database/proxy/route.lua has the same sentence for the other ports.
bool may_begin_login(PgSocket* client) {
  if (cf_max_sessions == 0 || parsed_hba == NULL || pga_family(&client->remote_addr) != AF_INET)
    return true;
  const struct HBARule* rule = hba_eval(parsed_hba, &client->remote_addr, client->sbuf.tls != NULL,
                                        REPLICATION_NONE, "any", "any");
  if (rule != NULL && rule->rule_method != AUTH_TYPE_REJECT)
    return true;
  disconnect_client_sqlstate(client, true, "28000",
                             "an untrusted client must use TLS: connect with sslmode=require, or "
                             "add the client's network to TRUSTED_NETWORKS");
  return false;
}

// ---- Wrong passwords ----

// fluxpgd writes who is trusted as the rules for the superuser.
static bool is_untrusted(PgSocket* client) {
  if (cf_max_sessions == 0 || parsed_hba == NULL || pga_family(&client->remote_addr) != AF_INET)
    return false;
  const struct HBARule* rule = hba_eval(parsed_hba, &client->remote_addr, client->sbuf.tls != NULL,
                                        REPLICATION_NONE, "postgres", "postgres");
  return rule == NULL || rule->rule_method == AUTH_TYPE_REJECT;
}

// NULL for a trusted client.
static struct Guesses* guesses_of(PgSocket* client) {
  static struct Guesses counters[COUNTERS];
  if (!is_untrusted(client))
    return NULL;
  struct Guesses* guesses = &counters[ntohl(client->remote_addr.sin.sin_addr.s_addr) % COUNTERS];
  if (get_cached_time() - guesses->since >= GUESSES_COUNT_FOR)
    *guesses = (struct Guesses){.since = get_cached_time()};
  return guesses;
}

// The right password is refused, too. Otherwise the answer would still tell it from the others.
bool may_try_password(PgSocket* client) {
  const struct Guesses* guesses = guesses_of(client);
  if (guesses == NULL || guesses->count < MOST_GUESSES)
    return true;
  disconnect_client_sqlstate(
      client, true, "08004",
      "too many wrong passwords from this address; try again in ten seconds");
  return false;
}

// In PostgreSQL's words, which drivers know.
void refuse_password(PgSocket* client) {
  if (cf_max_sessions == 0) {
    disconnect_client(client, true, "SASL authentication failed");
    return;
  }
  struct Guesses* guesses = guesses_of(client);
  if (guesses != NULL)
    guesses->count++;
  char message[MAX_USERNAME + 64];
  snprintf(message, sizeof(message), "password authentication failed for user \"%s\"",
           client->login_user_credentials->name);
  disconnect_client_sqlstate(client, true, "28P01", message);
}

// ---- What the look-up has found ----

// The column is a number as text. None, or a negative one, is no limit.
void take_connection_limit(PgCredentials* found, struct MBuf* row) {
  uint32_t size;
  const char* digits;
  char text[16] = "";
  if (mbuf_get_uint32be(row, &size) && size < sizeof(text) && mbuf_get_chars(row, size, &digits))
    memcpy(text, digits, size);
  found->connection_limit = (int)strtol(text, NULL, 10);
}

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
  // PgBouncer opens no more sessions for the role than this, and sharing.c lets its clients share.
  shared->global_user->max_user_connections = own->connection_limit;
  free(own);
  client->login_user_credentials = shared;
  client->pool = pool;
  return check_user_connection_count(client);
}
