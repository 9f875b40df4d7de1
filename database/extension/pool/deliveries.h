// Reads the prepared statements that the pool sends after a partial move.
#pragma once

#include "lib/stringinfo.h"

// True while PostgreSQL answers the Parse that announces a delivery.
bool announces_delivery(void);

// Both return a message whose rest is entries. The session ends if there is none.
StringInfo read_delivery(uint32 pool);
// `key` is that of a statement, or empty for all that the session lacks. Takes a round trip.
StringInfo ask_for_statements(const char* key);
