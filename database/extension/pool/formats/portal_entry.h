// Turns what Describe tells of a portal into bytes, and makes a portal without rows from them.
#pragma once

#include "lib/stringinfo.h"
#include "utils/portal.h"

void put_portal(StringInfo entry, Portal portal);

// Needs a transaction. If the portal has columns, it gets an empty store for its rows.
Portal take_portal(StringInfo entry);
