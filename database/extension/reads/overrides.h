// Lets a session on the standby show the settings that one on the primary would have.
#pragma once

void overrides_begin_session(void);

// What transaction_read_only would be on the primary.
bool would_be_read_only(void);
