// Knows whether a session may serve another client.
#pragma once

void reuse_begin_session(void);

// True if the session may hold something of its client that no handover resets.
bool is_spent(void);
// True if a client that logs in could tell it from a new session.
bool is_aged(void);
