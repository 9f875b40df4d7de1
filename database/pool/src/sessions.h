// What PgBouncer's own files call of ours. docs/internals/protocols/pool.md describes the design and the messages.
#pragma once

#define PqMsg_Report 'k'  // from fluxpg's module

struct StateEntry;

// Part of each PgSocket.
struct Session {
  bool keeps;                  // client: it keeps its session. Server: it has fluxpg's module, and reports its client's state
  struct StateEntry* entries;  // client: its state. Server: the state that it has now
  struct MBuf startup;         // client: the parameters of its login
  struct MBuf unnamed;         // client: the Parse message of its unnamed statement
  bool has_unnamed;            // server: it may have an unnamed statement. Client: its session has the client's own
  bool is_arriving;            // client: its session does not have its state yet
  bool is_greeted;             // client: it has been told that its password was right
  bool is_welcomed;            // client: its session has answered the login
  bool is_pinned;              // server: its client has state that cannot move
  bool is_spent;               // server: it serves no other client
};

extern int cf_keep_sessions;
extern int cf_max_sessions;

// handover.c
void state_put(PgSocket* socket, const char* key, const void* value, size_t size);
void session_free(PgSocket* socket);
bool session_take_report(PgSocket* server, PktHdr* pkt);
void session_write_login(PktBuf* to, PgSocket* client);
void session_write_move(PktBuf* to, PgSocket* client);
bool session_set_free(PgSocket* server);
int most_pinned(void);

// keeping.c
bool session_take_startup(PgSocket* client, PktHdr* pkt);
bool session_log_in(PgSocket* client);
bool session_take_client(PgSocket* server, PgSocket* client);
bool session_ignores(PgSocket* client, PktHdr* pkt);
PreparedStatementAction session_inspect(PktHdr* pkt);
bool session_before_packet(PgSocket* client, PktHdr* pkt);
void session_cancel_wait(PgSocket* client);
bool session_greet(PgSocket* client);
bool session_end_copy(PgSocket* server, const char types[]);
void session_forget_copy(PgSocket* server);
bool session_is_sending(PgSocket* client);
void session_after_answer(PgSocket* server);
bool session_is_quiet(PgSocket* server);
bool session_unlinked(PgSocket* server, PgSocket* client);

// sharing.c
extern bool sessions_are_outdated;
bool sessions_are_all_open(void);
bool sessions_may_open_another(PgPool* pool);
bool login_may_work_soon(PgPool* pool, const char* sqlstate);
void sessions_per_loop(void);
bool admin_show_sessions(PgSocket* admin, const char* arg);

// logins.c
PgCredentials* unproved_credentials(const PgCredentials* found);
bool prove_credentials(PgSocket* client);
void refuse_password(PgSocket* client);
