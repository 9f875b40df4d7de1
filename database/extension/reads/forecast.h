// Forecasts which round trips of a session would remain if its node ran a standby.
#pragma once

// For routed sessions. It must follow session.c's wrap_socket(), so that the forecast also sees
// where the pool's muted requests end, and does not take them for the client's.
void forecast_begin_session(void);
