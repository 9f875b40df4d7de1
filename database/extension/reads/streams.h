// Knows whose each stream of WAL is, and how far its standby has flushed it.
#pragma once

#include "libpq/libpq-be.h"

void streams_start_server(void);

// Does nothing unless the session is the WAL sender of a standby.
void streams_begin_session(const Port* port);
