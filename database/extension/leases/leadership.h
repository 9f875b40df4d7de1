// Keeps a primary that may have been replaced from answering its clients.
#pragma once

#include "libpq/libpq-be.h"

// Does nothing in the sessions of the cluster's own programs.
void leadership_begin_session(const Port* port);
