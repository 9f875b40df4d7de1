// The lease with which the primary answers its own clients.
#pragma once

#include "storage/condition_variable.h"

// No other primary can have committed before this time of boot_time(). The call also keeps the
// lease renewed for a minute from `now`.
int64 own_lease_end(int64 now);

// It is signalled after each renewal.
ConditionVariable* own_lease_renewals(void);

void own_lease_load(void);
void own_lease_start_server(void);
void own_lease_reset_after_crash(void);
