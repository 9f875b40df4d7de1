// Writes the logins of the pool's clients to the server's log.
#pragma once

// If log_connections is on. The client's settings must be applied.
void log_login(void);
