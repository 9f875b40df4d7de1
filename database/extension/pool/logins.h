// Repeats PostgreSQL's checks of a login for the clients of a pool.
#pragma once

#define DIGEST_SIZE 33  // of a role's secret, with the zero byte

void logins_start_server(void);

// For a session of a pool, or of local reads.
void logins_begin_pooled_session(void);
// For each other session. One of them looks up secrets for the pools.
void logins_begin_other_session(void);

// The digest of the secret that the present client has proved.
void set_client_digest(const char* digest);
const char* client_digest(void);

// False if there is no such role, or if it has no secret.
bool digest_of_role(const char* role, char digest[DIGEST_SIZE]);

// Ends the session unless its client could log in now. May wait for a CONNECTION LIMIT.
void check_client(void);
// True if the last check has found such a limit.
bool has_connection_limit(void);

// Between two transactions: lets the session count for a CONNECTION LIMIT if it is pinned.
void count_if_pinned(void);
