// Knows whether a session may serve another client.
#pragma once

void reuse_begin_session(void);

// True if the session may hold something of its client that no handover resets.
bool is_spent(void);
