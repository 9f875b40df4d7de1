// Keeps the clients of a former primary from its tables until it follows its successor.
#pragma once

#include "libpq/libpq-be.h"

void former_primary_start_server(void);
void former_primary_begin_session(const Port* port);
