// Lets a session of the standby tell the primary's time of day.
#pragma once

// The time of day in microseconds since 1970, as the private messages have it.
int64 time_for_router(void);

// The primary's clock had reached `time` by `heard_at`, which is a boot_time(). Returns false if
// PostgreSQL does not follow.
bool follow_primary_clock(int64 time, int64 heard_at);
