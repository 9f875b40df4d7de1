// Lets a higher layer tell which round trips a standby could have answered.
#pragma once

// Holds for the next ReadyForQuery. In a session that never calls this, all round trips remain.
void traffic_forecast(bool would_remain);
