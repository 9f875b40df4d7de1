// Writes the handovers that messages.h describes.
//
// A move goes right ahead of the client's next packet, and gets no answer. So it costs no round
// trip. If the session cannot restore the state, it ends before it reads that packet.
#include "bouncer.h"

#include "handover.h"
#include "state.h"

// The other sessions stay for clients that may hold what the pinned ones wait for.
int most_pinned(void) {
  return cf_max_sessions * 3 / 4;
}

// The module counts the pinned sessions of each pool by this number.
static uint32_t pool_id(void) {
  static uint32_t id;
  while (id == 0)
    get_random_bytes((uint8_t*)&id, sizeof(id));
  return id;
}

// The caller adds the entries, and finishes the packet.
static void begin_handover(PktBuf* to, PgSocket* server, HandoverKind kind) {
  Assert(server->session.keeps && server->session.status != SESSION_PINNED);
  const uint32_t muted_requests = kind == HANDOVER_LOGIN ? 0 : 1;
  pktbuf_write_generic(to, PqMsg_Query, "s", HANDOVER_QUERY);
  pktbuf_start_packet(to, MESSAGE_HANDOVER);
  pktbuf_put_char(to, (char)kind);
  pktbuf_put_uint32(to, muted_requests);
  pktbuf_put_uint32(to, pool_id());
  pktbuf_put_uint32(to, most_pinned());
  // Each query drops it.
  server->session.has_unnamed = false;
}

static void put_entry(PktBuf* to, const char* key, const void* value, size_t size) {
  pktbuf_put_string(to, key);
  pktbuf_put_uint32(to, size);
  pktbuf_put_bytes(to, value, (int)size);
}

static void give_entry(PktBuf* to, PgSocket* server, const char* key, struct Value* value) {
  put_entry(to, key, value->bytes, value->size);
  state_set(server, key, value);
}

static void take_entry_away(PktBuf* to, PgSocket* server, const char* key) {
  pktbuf_put_string(to, key);
  pktbuf_put_uint32(to, ENTRY_REMOVED);
  state_set(server, key, NULL);
}

void write_login(PktBuf* to, PgSocket* client) {
  PgSocket* server = client->link;
  begin_handover(to, server, HANDOVER_LOGIN);
  state_clear(server);
  struct Value* digest = state_get(client, KEY_LOGIN);
  if (digest != NULL)
    give_entry(to, server, KEY_LOGIN, digest);
  const struct MBuf* startup = &client->session.startup;
  put_entry(to, KEY_STARTUP, startup->data, mbuf_written(startup));
  pktbuf_finish_packet(to);
}

static bool has_same_state(PgSocket* server, PgSocket* client) {
  if (HASH_COUNT(server->session.entries) != HASH_COUNT(client->session.entries))
    return false;
  struct StateEntry* entry;
  struct StateEntry* next;
  HASH_ITER (hh, server->session.entries, entry, next) {
    if (state_get(client, entry->key) != entry->value)
      return false;
  }
  return true;
}

// Writes only what differs, and nothing at all between clients with the same state.
void write_move(PktBuf* to, PgSocket* client) {
  PgSocket* server = client->link;
  if (has_same_state(server, client))
    return;
  begin_handover(to, server, HANDOVER_MOVE);
  struct StateEntry* entry;
  struct StateEntry* next;
  HASH_ITER (hh, client->session.entries, entry, next) {
    if (state_get(server, entry->key) != entry->value)
      give_entry(to, server, entry->key, entry->value);
  }
  HASH_ITER (hh, server->session.entries, entry, next) {
    if (state_get(client, entry->key) == NULL)
      take_entry_away(to, server, entry->key);
  }
  pktbuf_finish_packet(to);
  Assert(has_same_state(server, client));
}

bool set_session_free(PgSocket* server) {
  Assert(server->link == NULL);
  if (server->session.entries == NULL)
    return false;
  PktBuf* message = pktbuf_temp();
  begin_handover(message, server, HANDOVER_FREE);
  pktbuf_finish_packet(message);
  state_clear(server);
  if (!pktbuf_send_immediate(message, server))
    disconnect_server(server, false, "server connection closed");
  return true;
}
