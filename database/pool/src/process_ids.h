// Keeps the process id that a client was told from naming another client's session.
#pragma once

// Makes the key of a client that has its first session.
void choose_cancel_key(PgSocket* client);

// True if a client was told the process id of this new session, for one that has ended.
bool has_id_of_a_client(const PgSocket* server);
