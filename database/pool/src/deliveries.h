// Sends a session the prepared statements that a partial move has left out.
#pragma once

// For a packet that names this statement. With NULL, it may name any.
bool needs_delivery(PgSocket* client, const char* name);
void write_delivery(PktBuf* to, PgSocket* client, const char* name);

// For REPORT_NEED.
void note_need(PgSocket* server, const char* key);
// Between two packets of the client, if its session waits for that.
void write_needed(PktBuf* to, PgSocket* client);
// Once in each turn of the loop, for the clients that send nothing more.
void answer_needs(void);
