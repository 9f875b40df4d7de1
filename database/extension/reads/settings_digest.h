// Tells whether two sessions on different servers give a query the same meaning.
#pragma once

#include "database/extension/pool/defaults.h"

// Of the present values.
uint64 digest_of_settings(void);
// True if the setting is part of that digest.
bool is_compared(const Setting* setting);

// At the start of a session, before it has any value of its own.
void note_digest_of_defaults(void);
// Of the server's own values and its version. It is 0 once this session has reloaded them.
uint64 digest_of_defaults(void);
// True if the setting is part of that digest.
bool is_default_compared(const Setting* setting);
