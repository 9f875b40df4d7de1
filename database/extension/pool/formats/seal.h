// Keeps the pool and the router from making up a value that a client's role may not set.
#pragma once

#include "lib/stringinfo.h"

// A seal of one kind is void for the others.
typedef enum {
  SEAL_OF_SETTINGS,
  SEAL_OF_TRANSACTION,
  SEAL_OF_CURSORS,
} SealKind;

void append_seal(SealKind kind, StringInfo state);

// Raises an error unless a session of this role and database has sealed the state.
void remove_seal(SealKind kind, StringInfo state);
