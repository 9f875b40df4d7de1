// Moves the small cursors WITH HOLD that a client has declared on a standby.
#pragma once

#include "lib/stringinfo.h"
#include "nodes/pg_list.h"

// The session's other cursors and portals. It needs a transaction.
List* portals_outside_entry(void);

// The rest is for the time between two transactions.

// Takes those other cursors into the entry. False if one cannot move, which is then closed.
bool cursors_adopt(void);

// Reports KEY_CURSORS and KEY_CURSOR_POSITIONS if they have changed.
void cursors_report(void);

// With NULL, the client has no such entry.
void cursors_restore(StringInfo entry);
void cursors_restore_positions(StringInfo entry);
