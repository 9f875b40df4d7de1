// Writes the deliveries that messages.h describes.
//
// The pool does not know whether PostgreSQL will skip a delivery, because an earlier message of
// that unit may fail. So a session counts as having a statement only once it has reported it. Until
// then, each further unit that names the statement gets it again.
#include "bouncer.h"

#include <usual/err.h>

#include "deliveries.h"
#include "each.h"
#include "handover.h"
#include "state.h"

// PostgreSQL looks only at so many bytes of a name.
#define LONGEST_NAME 63

static bool may_have_needs;

static bool session_lacks(PgSocket* client, const struct StateEntry* entry) {
  return entry != NULL && state_get(client->link, entry->key) != entry->value;
}

// A session has no statement that its client lacks.
static bool session_has_all(const PgSocket* client) {
  return client->session.state.statement_bytes == client->link->session.state.statement_bytes;
}

static void write_statement(PktBuf* to, const struct StateEntry* entry) {
  write_entry(to, entry->key, entry->value->bytes, entry->value->size);
}

// ---- Unasked ----

// The keys are in the server's encoding, and the name is in the client's.
static bool is_known_name(const char* name) {
  for (int i = 0; name != NULL && i < LONGEST_NAME && name[i] != '\0'; i++) {
    if ((unsigned char)name[i] > 127)
      return false;
  }
  return name != NULL;
}

static struct StateEntry* find_statement(PgSocket* client, const char* name) {
  char key[sizeof(KEY_STATEMENT) + LONGEST_NAME];
  snprintf(key, sizeof(key), KEY_STATEMENT "%.*s", LONGEST_NAME, name);
  return state_find(client, key);
}

static bool is_due(PgSocket* client, const struct StateEntry* entry) {
  return session_lacks(client, entry) && entry->delivered_in != client->session.unit;
}

bool needs_delivery(PgSocket* client, const char* name) {
  Assert(!client->session.is_arriving);
  if (session_has_all(client))
    return false;
  return !is_known_name(name) || is_due(client, find_statement(client, name));
}

static void deliver(PktBuf* to, PgSocket* client, struct StateEntry* entry) {
  if (!is_due(client, entry))
    return;
  write_statement(to, entry);
  entry->delivered_in = client->session.unit;
}

void write_delivery(PktBuf* to, PgSocket* client, const char* name) {
  const int parameters = 0;
  pktbuf_write_generic(to, PqMsg_Parse, "ssh", DELIVERY_NAME, DELIVERY_TEXT, parameters);
  pktbuf_start_packet(to, PqMsg_CopyData);
  pktbuf_put_uint32(to, pool_id());
  if (is_known_name(name)) {
    deliver(to, client, find_statement(client, name));
  } else {
    struct StateEntry* entry = client->session.state.statements;
    for (; entry != NULL; entry = entry->hh.next)
      deliver(to, client, entry);
  }
  pktbuf_finish_packet(to);
}

// ---- Asked for ----

void note_need(PgSocket* server, const char* key) {
  // The session waits, so it cannot ask twice.
  Assert(server->session.needed == NULL);
  server->session.needed = xstrdup(key);
  may_have_needs = true;
}

void write_needed(PktBuf* to, PgSocket* client) {
  struct Session* of_server = &client->link->session;
  const bool needs_all = of_server->needed[0] == '\0';
  pktbuf_start_packet(to, MESSAGE_STATEMENTS);
  if (needs_all) {
    const struct StateEntry* entry = client->session.state.statements;
    for (; entry != NULL; entry = entry->hh.next) {
      if (session_lacks(client, entry))
        write_statement(to, entry);
    }
  } else {
    const struct StateEntry* entry = state_find(client, of_server->needed);
    if (session_lacks(client, entry))
      write_statement(to, entry);
  }
  pktbuf_finish_packet(to);
  free(of_server->needed);
  of_server->needed = NULL;
}

// The answer takes the way of the client's own packets, which may have to wait for room.
static void answer_need(PgSocket* client) {
  PktBuf* answer = pktbuf_temp();
  write_needed(answer, client);
  if (sbuf_queue_packet(&client->sbuf, &client->link->sbuf, answer))
    event_active(&client->sbuf.ev, EV_READ, 0);
  else
    disconnect_client(client, true, "out of memory");
}

void answer_needs(void) {
  if (!may_have_needs)
    return;
  may_have_needs = false;
  FOR_EACH (PgPool, pool, &pool_list) {
    FOR_EACH (PgSocket, server, &pool->active_server_list) {
      if (server->session.needed == NULL || server->link == NULL)
        continue;
      if (session_is_sending(server->link))
        may_have_needs = true;
      else
        answer_need(server->link);
    }
  }
}
