// Tells a client what has happened, with a code on which its driver can act.
//
// PgBouncer gives each of its errors the code 08P01, which blames the client for breaking the
// protocol, and often only the name of a setting as its text.
#include "bouncer.h"

#define CONNECTION_FAILURE "08006"
#define LOST "the pool has lost its connection to the primary, "

void end_client_of_lost_session(PgSocket* server, PgSocket* client) {
  // The client would take an error for the rest of a row.
  const SBuf* answers = &server->sbuf;
  const bool is_in_packet =
      answers->pkt_remain > 0 || (answers->io != NULL && iobuf_amount_pending(answers->io) > 0);
  const bool awaits_answer =
      !statlist_empty(&server->outstanding_requests) || session_is_sending(client);
  if (server->query_failed)
    disconnect_client(client, false, "the server has told why it ends the session");
  else if (is_in_packet)
    disconnect_client(client, false, "the session has ended within an answer");
  else if (client->wait_for_welcome)
    disconnect_client_sqlstate(client, true, CONNECTION_FAILURE, LOST "so this login has failed");
  else if (awaits_answer || !server->idle_tx)
    disconnect_client_sqlstate(
        client, true, CONNECTION_FAILURE,
        LOST "so the outcome of the running statement is unknown: it may have committed");
  else
    disconnect_client_sqlstate(client, true, CONNECTION_FAILURE,
                               LOST "so the open transaction is rolled back");
}

// Each text keeps PgBouncer's words, for which an operator or a program may search.
static const struct {
  const char* original;
  const char* sqlstate;
  const char* text;
} explanations[] = {
    {"query_wait_timeout", CONNECTION_FAILURE,
     "the pool has got no session of the primary in time, so nothing has run (query_wait_timeout)"},
    {"client_login_timeout", CONNECTION_FAILURE,
     "the login has taken too long (client_login_timeout)"},
    {"client_login_timeout (server down)", "57P03",
     "the pool reaches no primary: client_login_timeout (server down)"},
    {"server conn crashed?", CONNECTION_FAILURE,
     LOST "so this connection ends (server conn crashed?)"},
    {"bouncer config error", CONNECTION_FAILURE,
     "the pool could not look up this role at the primary (bouncer config error)"},
    {"login rejected", "28000", "login rejected"},
    {"server shutting down", "57P01", "this node's pool stops (server shutting down)"},
    {"no more connections allowed (max_client_conn)", "53300",
     "this node's pool has too many clients: no more connections allowed (max_client_conn)"},
    {"out of memory", "53200", "this node's pool is out of memory"},
};

void explain_pool_error(const char** sqlstate, const char** text) {
  if (!cf_keep_sessions || *sqlstate != NULL)
    return;
  for (size_t i = 0; i < ARRAY_NELEM(explanations); i++) {
    if (strcmp(*text, explanations[i].original) == 0) {
      *sqlstate = explanations[i].sqlstate;
      *text = explanations[i].text;
      return;
    }
  }
}
