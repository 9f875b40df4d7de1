// Keeps the state of each client, as the module has reported it.
//
// The values mean nothing to the pool. It only notes which ones each session has, so that a
// handover can leave these out. The clients of one application have mostly equal values, which are
// stored once.
//
// A value that would take a client beyond its limit is not kept. Only its session has it then, so
// the client is pinned until that entry is dropped or replaced.
#include "bouncer.h"

#include <usual/err.h>

#include "state.h"

#define MOST_BYTES_OF_CLIENT ((size_t)4 << 20)

// All values, by their bytes.
static struct Value* values;
// Stands for each value that is not kept. Its own use keeps it from being freed.
static struct Value unkept = {.users = 1};
static size_t all_bytes;

size_t all_state_bytes(void) {
  return all_bytes;
}

// ---- Values ----

static struct Value* shared_value(const void* bytes, size_t size) {
  struct Value* value;
  HASH_FIND(hh, values, bytes, size, value);
  if (value != NULL)
    return value;
  value = xmalloc(sizeof(*value) + size);
  value->users = 0;
  value->size = size;
  memcpy(value->bytes, bytes, size);
  HASH_ADD(hh, values, bytes, size, value);
  all_bytes += sizeof(*value) + size;
  return value;
}

static void release_value(struct Value* value) {
  Assert(value->users > 0);
  value->users--;
  if (value->users > 0)
    return;
  all_bytes -= sizeof(*value) + value->size;
  HASH_DEL(values, value);
  free(value);
}

// ---- Entries ----

static bool is_statement(const char* key) {
  return strncmp(key, KEY_STATEMENT, strlen(KEY_STATEMENT)) == 0;
}

// A move looks at all other entries, but not at all statements.
static struct StateEntry** table_for(struct State* state, const char* key) {
  return is_statement(key) ? &state->statements : &state->others;
}

static size_t size_with_key(const char* key) {
  return sizeof(struct StateEntry) + strlen(key) + 1;
}

size_t bytes_of_entry(const struct StateEntry* entry) {
  return size_with_key(entry->key) + entry->value->size;
}

static void count_in(struct State* state, const struct StateEntry* entry) {
  state->bytes += bytes_of_entry(entry);
  if (is_statement(entry->key))
    state->statement_bytes += bytes_of_entry(entry);
  if (entry->value == &unkept)
    state->unkept++;
}

static void count_out(struct State* state, const struct StateEntry* entry) {
  Assert(state->bytes >= bytes_of_entry(entry));
  state->bytes -= bytes_of_entry(entry);
  if (is_statement(entry->key))
    state->statement_bytes -= bytes_of_entry(entry);
  if (entry->value == &unkept)
    state->unkept--;
}

static void add_entry(struct State* state, const char* key, struct Value* value) {
  struct StateEntry* entry = xmalloc(size_with_key(key));
  memcpy(entry->key, key, strlen(key) + 1);
  entry->value = value;
  entry->delivered_in = 0;
  struct StateEntry** table = table_for(state, key);
  HASH_ADD_STR(*table, key, entry);
  count_in(state, entry);
  all_bytes += size_with_key(key);
}

static void remove_entry(struct State* state, struct StateEntry* entry) {
  count_out(state, entry);
  all_bytes -= size_with_key(entry->key);
  struct StateEntry** table = table_for(state, entry->key);
  HASH_DEL(*table, entry);
  release_value(entry->value);
  free(entry);
}

struct StateEntry* state_find(PgSocket* socket, const char* key) {
  struct StateEntry* table = *table_for(&socket->session.state, key);
  struct StateEntry* entry;
  HASH_FIND_STR(table, key, entry);
  return entry;
}

struct Value* state_get(PgSocket* socket, const char* key) {
  const struct StateEntry* entry = state_find(socket, key);
  return entry == NULL ? NULL : entry->value;
}

// An entry keeps its place, because a handover must name the login before the others.
void state_set(PgSocket* socket, const char* key, struct Value* value) {
  struct State* state = &socket->session.state;
  struct StateEntry* entry = state_find(socket, key);
  if (value == NULL) {
    if (entry != NULL)
      remove_entry(state, entry);
    return;
  }
  // First, because the entry may have this very value.
  value->users++;
  if (entry == NULL) {
    add_entry(state, key, value);
    return;
  }
  count_out(state, entry);
  release_value(entry->value);
  entry->value = value;
  count_in(state, entry);
}

void state_put(PgSocket* socket, const char* key, const void* value, size_t size) {
  state_set(socket, key, shared_value(value, size));
}

void state_put_unkept(PgSocket* socket, const char* key) {
  state_set(socket, key, &unkept);
}

void state_clear(PgSocket* socket) {
  struct State* state = &socket->session.state;
  while (state->statements != NULL)
    remove_entry(state, state->statements);
  while (state->others != NULL)
    remove_entry(state, state->others);
  Assert(state->statement_bytes == 0 && state->unkept == 0);
}

// ---- The limit ----

bool state_has_room(const PgSocket* client, size_t size) {
  return client->session.state.bytes + size <= MOST_BYTES_OF_CLIENT;
}

void state_reserve(PgSocket* client, size_t size) {
  struct Session* own = &client->session;
  own->state.bytes = own->state.bytes - own->reserved + size;
  all_bytes = all_bytes - own->reserved + size;
  own->reserved = size;
}

static size_t share_of_table(const struct StateEntry* table) {
  size_t bytes = 0;
  for (const struct StateEntry* entry = table; entry != NULL; entry = entry->hh.next)
    bytes += size_with_key(entry->key) + entry->value->size / entry->value->users;
  return bytes;
}

size_t share_of_state(const PgSocket* client) {
  const struct Session* own = &client->session;
  return share_of_table(own->state.statements) + share_of_table(own->state.others) + own->reserved;
}

void session_free(PgSocket* socket) {
  free(socket->session.direct);
  state_clear(socket);
  state_reserve(socket, 0);
  mbuf_free(&socket->session.startup);
  mbuf_free(&socket->session.unnamed);
  free(socket->session.needed);
  socket->session.needed = NULL;
}
