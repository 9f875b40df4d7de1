// Ends the sessions that have no client when a statement needs their database for itself.
#pragma once

void free_sessions_start_server(void);

void mark_session_free(bool is_free);

// For a session that has just marked itself as free: true if it must end.
bool is_database_needed(void);
