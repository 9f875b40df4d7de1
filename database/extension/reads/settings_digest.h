// Tells whether two sessions on different servers give a query the same meaning.
#pragma once

#include "database/extension/pool/defaults.h"

// True if the setting is part of the digest.
bool is_compared(const Setting* setting);

uint64 digest_of_settings(void);
