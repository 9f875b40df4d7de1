// Gives its own session to a client that logged in while a node of 0.3.0 ran. Until then, PgBouncer has tracked its state.
#include "bouncer.h"

struct Requests {
  PktBuf* text;
  int count;
};

static void write_setting(void* context, const char* name, const char* value) {
  struct Requests* requests = context;
  const bool is_read_only = strcmp(name, "fluxpg.read_only") == 0;
  if (strcmp(name, "fluxpg.login") == 0 || (is_read_only && strcmp(value, "default") == 0)) return;
  ++requests->count;
  if (strcmp(name, "search_path") == 0 && strstr(value, "U&\"") != NULL) {  // how the module writes capital letters
    char statement[1024];
    snprintf(statement, sizeof(statement), "SET search_path = %s", value);
    pktbuf_write_ExtQuery(requests->text, statement, 0);
  } else {
    pktbuf_write_ExtQuery(requests->text, "SELECT pg_catalog.set_config($1, $2, false)", 2,
                          is_read_only ? "default_transaction_read_only" : name, value);
  }
}

// One request for each statement, so that one which fails by now takes no other with it.
void session_write_adoption(PktBuf* to, PgSocket* client) {
  struct Requests requests = {pktbuf_dynamic(4096), 0};
  if (requests.text == NULL) die("out of memory");
  pktbuf_write_generic(requests.text, PqMsg_Query, "s", "SET exit_on_error = on");  // no client may go on without its role
  varcache_for_each(&client->vars, write_setting, &requests);
  pktbuf_write_generic(requests.text, PqMsg_Query, "s", "RESET exit_on_error");
  requests.count += 2;
  for (const PgClientPreparedStatement* each = client->client_prepared_statements; each != NULL; each = each->hh.next) {
    pktbuf_write_generic(requests.text, PqMsg_Parse, "sb", each->stmt_name, each->ps->query_and_parameters,
                         (int)each->ps->query_and_parameters_len);
    pktbuf_write_generic(requests.text, PqMsg_Sync, "");
    ++requests.count;
  }
  free_client_prepared_statements(client);
  session_write_login(to, client, 'a', 1 + requests.count);
  pktbuf_put_bytes(to, requests.text->buf, requests.text->write_pos);
  to->failed = to->failed || requests.text->failed;
  pktbuf_free(requests.text);
  client->session.keeps = client->session.is_greeted = client->link->session.has_unnamed = true;
}
