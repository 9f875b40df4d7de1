// Moves what the last statement of a transaction has left of its portal.
#pragma once

#include "lib/stringinfo.h"

// True if the transaction has a cursor or a portal that cannot move.
bool has_open_portal(void);

// The unnamed portal, or that there is none.
void put_finished_portal(StringInfo record);
void take_finished_portal(StringInfo record);
