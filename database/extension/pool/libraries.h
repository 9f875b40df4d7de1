// Knows which libraries this session has loaded.
#pragma once

#include "nodes/pg_list.h"

void libraries_begin_session(void);

// Changes whenever a library has been loaded.
size_t libraries_version(void);

// The paths of those that the session has loaded itself, and has not inherited from the postmaster.
List* own_libraries(void);

// Those among them that define settings, in an order that is the same in each session.
List* libraries_with_settings(void);
