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
  char key[];
};

// NULL if the socket has no such entry.
struct Value* state_get(PgSocket* socket, const char* key);

// With NULL, it removes the entry.
void state_set(PgSocket* socket, const char* key, struct Value* value);

void state_clear(PgSocket* socket);
