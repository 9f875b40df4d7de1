// The entries of a client's state, and of the session that has them.
#pragma once

// Equal values are the same object, so comparing two pointers compares them.
struct Value {
  UT_hash_handle hh;
  size_t users;
  size_t size;
  char bytes[];
};

struct StateEntry {
  UT_hash_handle hh;
  struct Value* value;
  uint64_t delivered_in;  // of a client's statement: the last unit before which it was sent
  char key[];
};

// Both return NULL if the socket has no such entry.
struct StateEntry* state_find(PgSocket* socket, const char* key);
struct Value* state_get(PgSocket* socket, const char* key);

// With NULL, it removes the entry.
void state_set(PgSocket* socket, const char* key, struct Value* value);

// Notes that the entry exists, but not its value.
void state_put_unkept(PgSocket* socket, const char* key);

void state_clear(PgSocket* socket);

// What the entry counts for its socket.
size_t bytes_of_entry(const struct StateEntry* entry);

// True if the client's state stays within its limit with so many more bytes.
bool state_has_room(const PgSocket* client, size_t size);

// Lets so many bytes beside its entries count for the client, instead of the last number.
void state_reserve(PgSocket* client, size_t size);

// The memory that the state of all sockets takes.
size_t all_state_bytes(void);

// The client's part of that, with each value divided among its users. Looks at all its entries.
size_t share_of_state(const PgSocket* client);
