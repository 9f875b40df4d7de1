// Gives a standby a lease when its node's router asks.
#pragma once

#include "libpq/libpq-be.h"

// Does nothing unless the session is of the role with which the routers ask.
void grants_begin_session(const Port* port);
