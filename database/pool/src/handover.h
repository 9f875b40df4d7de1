// Writes the handovers, which give a client's state to a session.
#pragma once

// How many clients of this PgBouncer may be pinned.
int most_pinned(void);

// The module counts the pinned sessions of each pool by this number. No client knows it.
uint32_t pool_id(void);

void write_entry(PktBuf* to, const char* key, const void* value, size_t size);

// Both are for the client's present session, and note what that has afterwards.
void write_login(PktBuf* to, PgSocket* client);
void write_move(PktBuf* to, PgSocket* client);

// Tells an idle session that its client has left. Returns false if it knew that.
bool set_session_free(PgSocket* server);
