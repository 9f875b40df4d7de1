// Keeps the state of each client, as the module has reported it.
//
// The values mean nothing to the pool. It only notes which ones each session has, so that a
// handover can leave these out. The clients of one application have mostly equal values, which are
// stored once.
#include "bouncer.h"

#include <usual/err.h>

#include "state.h"

// All values, by their bytes.
static struct Value* values;

static struct StateEntry* find_entry(PgSocket* socket, const char* key) {
  struct StateEntry* entry;
  HASH_FIND_STR(socket->session.entries, key, entry);
  return entry;
}

static void release_value(struct Value* value) {
  Assert(value->users > 0);
  value->users--;
  if (value->users > 0)
    return;
  HASH_DEL(values, value);
  free(value);
}

static void add_entry(PgSocket* socket, const char* key, struct Value* value) {
  const size_t key_size = strlen(key) + 1;
  struct StateEntry* entry = xmalloc(sizeof(*entry) + key_size);
  memcpy(entry->key, key, key_size);
  entry->value = value;
  HASH_ADD_STR(socket->session.entries, key, entry);
}

static void remove_entry(PgSocket* socket, struct StateEntry* entry) {
  HASH_DEL(socket->session.entries, entry);
  release_value(entry->value);
  free(entry);
}

struct Value* state_get(PgSocket* socket, const char* key) {
  const struct StateEntry* entry = find_entry(socket, key);
  return entry == NULL ? NULL : entry->value;
}

void state_set(PgSocket* socket, const char* key, struct Value* value) {
  struct StateEntry* entry = find_entry(socket, key);
  if (value == NULL) {
    if (entry != NULL)
      remove_entry(socket, entry);
    return;
  }
  // First, because the entry may have this very value.
  value->users++;
  if (entry == NULL) {
    add_entry(socket, key, value);
    return;
  }
  release_value(entry->value);
  entry->value = value;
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
  state_set(socket, key, shared);
}

void state_clear(PgSocket* socket) {
  while (socket->session.entries != NULL)
    remove_entry(socket, socket->session.entries);
}

void session_free(PgSocket* socket) {
  state_clear(socket);
  mbuf_free(&socket->session.startup);
  mbuf_free(&socket->session.unnamed);
}
