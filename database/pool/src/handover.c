// Writes the handovers that messages.h describes.
//
// A move goes right ahead of the client's next packet, and gets no answer. So it costs no round
// trip. If the session cannot restore the state, it ends before it reads that packet.
#include "bouncer.h"

#include "handover.h"
#include "state.h"

// A session gets the statements that it lacks with the move, if they have at most so many bytes.
// That saves a round trip if SQL uses them, and lets local reads use them at once.
#define MOST_BYTES_AHEAD 4096

// The other sessions stay for clients that may hold what the pinned ones wait for.
int most_pinned(void) {
  return cf_max_sessions * 3 / 4;
}

uint32_t pool_id(void) {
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
  server->session.has_caches = false;
}

void write_entry(PktBuf* to, const char* key, const void* value, size_t size) {
  pktbuf_put_string(to, key);
  pktbuf_put_uint32(to, size);
  pktbuf_put_bytes(to, value, (int)size);
}

static void give_entry(PktBuf* to, PgSocket* server, const char* key, struct Value* value) {
  write_entry(to, key, value->bytes, value->size);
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
  write_entry(to, KEY_STARTUP, startup->data, mbuf_written(startup));
  pktbuf_finish_packet(to);
}

// How the entries of a session's table compare with those of a client.
struct Overlap {
  size_t same_bytes;
  bool has_others;  // the client lacks one, or has another value
};

static struct Overlap overlap_of(struct StateEntry* table, PgSocket* client) {
  struct Overlap overlap = {0};
  for (const struct StateEntry* entry = table; entry != NULL; entry = entry->hh.next) {
    if (state_get(client, entry->key) == entry->value)
      overlap.same_bytes += bytes_of_entry(entry);
    else
      overlap.has_others = true;
  }
  return overlap;
}

static void give_missing(PktBuf* to, PgSocket* server, struct StateEntry* table) {
  for (const struct StateEntry* entry = table; entry != NULL; entry = entry->hh.next) {
    if (state_get(server, entry->key) != entry->value)
      give_entry(to, server, entry->key, entry->value);
  }
}

static void take_others_away(PktBuf* to, PgSocket* client, struct StateEntry* table) {
  struct StateEntry* next;
  for (struct StateEntry* entry = table; entry != NULL; entry = next) {
    next = entry->hh.next;
    if (state_get(client, entry->key) != entry->value)
      take_entry_away(to, client->link, entry->key);
  }
}

// Writes only what differs, and usually nothing between clients with the same state. A partial move
// takes no longer for a client with many statements.
void write_move(PktBuf* to, PgSocket* client) {
  PgSocket* server = client->link;
  const struct State* wanted = &client->session.state;
  const struct State* there = &server->session.state;
  Assert(wanted->unkept == 0 && there->unkept == 0);

  const struct Overlap statements = overlap_of(there->statements, client);
  const size_t missing_bytes = wanted->statement_bytes - statements.same_bytes;
  const bool has_same_others = HASH_COUNT(there->others) == HASH_COUNT(wanted->others) &&
                               !overlap_of(there->others, client).has_others;
  const bool has_same_state = has_same_others && !statements.has_others && missing_bytes == 0;
  if (has_same_state && !server->session.has_caches)
    return;

  const bool is_partial = missing_bytes > MOST_BYTES_AHEAD;
  begin_handover(to, server, is_partial ? HANDOVER_PARTIAL_MOVE : HANDOVER_MOVE);
  give_missing(to, server, wanted->others);
  take_others_away(to, client, there->others);
  if (!is_partial && missing_bytes > 0)
    give_missing(to, server, wanted->statements);
  take_others_away(to, client, there->statements);
  pktbuf_finish_packet(to);
  Assert(is_partial || there->statement_bytes == wanted->statement_bytes);
}

bool set_session_free(PgSocket* server) {
  Assert(server->link == NULL);
  if (server->session.state.bytes == 0)
    return false;
  PktBuf* message = pktbuf_temp();
  begin_handover(message, server, HANDOVER_FREE);
  pktbuf_finish_packet(message);
  state_clear(server);
  if (!pktbuf_send_immediate(message, server))
    disconnect_server(server, false, "server connection closed");
  return true;
}
