// Reads the entries of a client's state from a message of the pool.
#pragma once

#include "lib/stringinfo.h"
#include "libpq/pqformat.h"

#include "database/messages.h"

typedef struct {
  const char* key;
  StringInfo value;  // NULL: the client does not have this entry
} Entry;

// The results of these two point into the message.
static inline StringInfo read_part(StringInfo message, uint32 size) {
  StringInfo part = palloc(sizeof(StringInfoData));
  initReadOnlyStringInfo(part, (char*)pq_getmsgbytes(message, (int)size), (int)size);
  return part;
}

static inline Entry read_entry(StringInfo message) {
  Entry entry = {.key = pq_getmsgrawstring(message)};
  const uint32 size = pq_getmsgint(message, 4);
  if (size != ENTRY_REMOVED)
    entry.value = read_part(message, size);
  return entry;
}

// Returns what follows the prefix in the key, or NULL if it has another one.
static inline const char* key_after(const char* prefix, const char* key) {
  return strncmp(key, prefix, strlen(prefix)) == 0 ? key + strlen(prefix) : NULL;
}
