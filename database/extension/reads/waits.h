// Lets the primary's commits wait for the leases, and its statements for what a standby has shown.
#pragma once

#include "access/xlogdefs.h"

void waits_start_server(void);

// Waits until the commits up to this position are visible here, but for at most a second.
void await_visible(XLogRecPtr shown);
