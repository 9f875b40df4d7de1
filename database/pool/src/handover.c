// Keeps each client's state as the module reports it, and writes the messages that give it to another session. The values are opaque.
#include "bouncer.h"
#include "usual/err.h"

#define HANDOVER "-- fluxpg: next client"  // a query without statements, after which the module reads the next message itself
#define PqMsg_Handover 'h'

// Equal values are the same object, so many clients of one application cost little.
struct Value {
  UT_hash_handle hh;
  size_t users, size;
  char bytes[];
};

struct StateEntry {
  UT_hash_handle hh;
  struct Value* value;
  char key[];
};

static struct Value* values;

static struct StateEntry* find_entry(PgSocket* socket, const char* key) {
  struct StateEntry* entry;
  HASH_FIND_STR(socket->session.entries, key, entry);
  return entry;
}

// NULL removes the entry.
static void set_entry(PgSocket* socket, const char* key, struct Value* value) {
  struct StateEntry* entry = find_entry(socket, key);
  if (entry == NULL && value == NULL) return;
  if (entry == NULL) {
    entry = xmalloc(sizeof(*entry) + strlen(key) + 1);
    entry->value = NULL;
    strcpy(entry->key, key);
    HASH_ADD_STR(socket->session.entries, key, entry);
  }
  if (value != NULL) ++value->users;
  if (entry->value != NULL && --entry->value->users == 0) {
    HASH_DEL(values, entry->value);
    free(entry->value);
  }
  entry->value = value;
  if (value != NULL) return;
  HASH_DEL(socket->session.entries, entry);
  free(entry);
}

void state_put(PgSocket* socket, const char* key, const void* value, size_t size) {
  struct Value* shared;
  HASH_FIND(hh, values, value, size, shared);
  if (shared == NULL) {
    shared = xmalloc(sizeof(*shared) + size);
    shared->users = 0;
    shared->size = size;
    memcpy(shared->bytes, value, size);
    HASH_ADD(hh, values, bytes, size, shared);
  }
  set_entry(socket, key, shared);
}

static void clear_state(PgSocket* socket) {
  while (socket->session.entries != NULL) set_entry(socket, socket->session.entries->key, NULL);
}

void session_free(PgSocket* socket) {
  clear_state(socket);
  mbuf_free(&socket->session.startup);
  mbuf_free(&socket->session.unnamed);
}

// Returns false if the packet is incomplete, or the server was closed.
bool session_take_report(PgSocket* server, PktHdr* pkt) {
  if (incomplete_pkt(pkt)) {
    if (pkt->len <= (unsigned)cf_sbuf_len) return false;
    server->packet_cb_state.flag = CB_WANT_COMPLETE_PACKET;
    sbuf_prepare_fetch(&server->sbuf, pkt->len);
    return true;
  }
  char kind;
  const char* key;
  if (!mbuf_get_char(&pkt->data, &kind) || !mbuf_get_string(&pkt->data, &key)) {
    disconnect_server(server, true, "broken report of a session");
    return false;
  }
  if (kind == 'x') {  // the session ends, through no fault of its client
    if (!sbuf_flush(&server->sbuf)) return false;
    if (server->link == NULL || session_is_quiet(server) || !server->link->session.is_greeted) {
      disconnect_server(server, false, "the server stops");
      return false;
    }
  } else if (kind == 's') {
    server->session.keeps = true;
    server->session.is_pinned = strcmp(key, "pinned") == 0;
    server->session.is_spent = strcmp(key, "clean") != 0;
    server->close_needed = server->close_needed || strcmp(key, "worn") == 0;
  } else if (server->link != NULL) {
    set_entry(server, key, NULL);
    if (kind == 'p') state_put(server, key, pkt->data.data + pkt->data.read_pos, mbuf_avail_for_read(&pkt->data));
    set_entry(server->link, key, kind == 'p' ? find_entry(server, key)->value : NULL);
  }
  if (server->packet_cb_state.flag != CB_HANDLE_COMPLETE_PACKET) sbuf_prepare_skip(&server->sbuf, pkt->len);
  return true;
}

// The rest of the sessions stay for clients that may hold what the pinned ones wait for.
int most_pinned(void) { return cf_max_sessions * 3 / 4; }

// The module gives no answer to the next `muted` requests, of which this is the first.
static void begin_handover(PktBuf* to, PgSocket* server, char kind, int muted) {
  static uint32_t id;  // the module counts the pinned sessions of each pool
  while (id == 0) get_random_bytes((uint8_t*)&id, sizeof(id));
  pktbuf_write_generic(to, PqMsg_Query, "s", HANDOVER);
  pktbuf_start_packet(to, PqMsg_Handover);
  pktbuf_put_char(to, kind);
  pktbuf_put_uint32(to, muted);
  pktbuf_put_uint32(to, id);
  pktbuf_put_uint32(to, most_pinned());
  server->session.has_unnamed = false;  // each query drops it
}

// NULL removes the entry.
static void put_entry(PktBuf* to, const char* key, const void* value, size_t size) {
  pktbuf_put_string(to, key);
  pktbuf_put_uint32(to, value == NULL ? UINT32_MAX : size);
  if (value != NULL) pktbuf_put_bytes(to, value, (int)size);
}

static void give_entry(PktBuf* to, PgSocket* server, const struct StateEntry* entry) {
  put_entry(to, entry->key, entry->value->bytes, entry->value->size);
  set_entry(server, entry->key, entry->value);
}

void session_write_login(PktBuf* to, PgSocket* client) {
  const struct StateEntry* login = find_entry(client, "login");
  begin_handover(to, client->link, 'l', 0);
  clear_state(client->link);
  if (login != NULL) give_entry(to, client->link, login);
  put_entry(to, "startup", client->session.startup.data, mbuf_written(&client->session.startup));
  pktbuf_finish_packet(to);
}

// Writes only what differs, and nothing at all between clients with the same state.
void session_write_move(PktBuf* to, PgSocket* client) {
  PgSocket* server = client->link;
  struct StateEntry *entry, *next;
  const int before = to->write_pos;
  for (entry = client->session.entries; entry != NULL; entry = entry->hh.next) {
    const struct StateEntry* there = find_entry(server, entry->key);
    if (there != NULL && there->value == entry->value) continue;
    if (to->write_pos == before) begin_handover(to, server, 'm', 1);
    give_entry(to, server, entry);
  }
  HASH_ITER(hh, server->session.entries, entry, next) {
    if (HASH_COUNT(server->session.entries) == HASH_COUNT(client->session.entries)) break;
    if (find_entry(client, entry->key) != NULL) continue;
    if (to->write_pos == before) begin_handover(to, server, 'm', 1);
    put_entry(to, entry->key, NULL, 0);
    set_entry(server, entry->key, NULL);
  }
  if (to->write_pos != before) pktbuf_finish_packet(to);
}

// Tells an idle session that its client has left. False if it knew that.
bool session_set_free(PgSocket* server) {
  if (server->session.entries == NULL) return false;
  PktBuf* message = pktbuf_temp();
  begin_handover(message, server, 'f', 1);
  pktbuf_finish_packet(message);
  clear_state(server);
  if (!pktbuf_send_immediate(message, server)) disconnect_server(server, false, "server connection closed");
  return true;
}
