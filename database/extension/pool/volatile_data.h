// Ends a client instead of moving it if a crash or a switchover may have taken its data.
#pragma once

#include "lib/stringinfo.h"

// At the start of the server, and again after a crash.
void volatile_data_begin_run(void);
void volatile_data_begin_session(void);

// Reports the entry KEY_VOLATILE_DATA if it has changed.
void volatile_data_report(void);

// With NULL, the client relies on no such data.
void volatile_data_restore(StringInfo entry);

bool is_unlogged(Oid relation);
