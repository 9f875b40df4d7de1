// What PgBouncer's own files call of ours. docs/internals/protocols/pool.md describes the design.
//
// In PgBouncer's words, a "server" is one connection to PostgreSQL, which we call a session.
// PgBouncer takes a server back after each transaction. With keep_sessions, a client keeps it until
// another client needs it, and its state then moves to its next one.
#pragma once

// The build puts a copy of database/messages.h beside this file.
#include "messages.h"

struct StateEntry;

// Only state.c changes it.
struct State {
  struct StateEntry* statements;
  struct StateEntry* others;
  size_t statement_bytes;
  size_t bytes;  // of all entries, and what is reserved beside them
  int unkept;    // the number of entries whose value was too large to be kept
};

// How far a client's login has come.
enum LoginStep {
  LOGIN_UNANSWERED,  // it has not been told that its password was right
  LOGIN_GREETED,     // it has, and its session is answering the login
  LOGIN_COMPLETE,
};

// What a session has reported of itself.
enum SessionStatus {
  SESSION_CLEAN,   // it may serve any client
  SESSION_AGED,    // it may serve any client that has logged in before
  SESSION_SPENT,   // it serves no other client
  SESSION_PINNED,  // the same, and its client's state cannot move
};

// Part of each PgSocket. It begins as zeros.
struct Session {
  // A client: it keeps its session. A server: it has the module, and reports its client's state.
  bool keeps;
  // A client: its state. A server: the state that it has now.
  struct State state;
  // A client: its session has its unnamed statement. A server: it may have one of any client.
  bool has_unnamed;

  // Only of a client.
  enum LoginStep login;
  struct MBuf startup;  // the parameters of its login
  bool is_arriving;     // its session does not have its state yet
  usec_t turn_from;     // its wait for one of its role's sessions counts from this time on
  uint64_t unit;        // changes with each Sync and each move
  struct MBuf unnamed;  // the Parse message of its unnamed statement
  size_t reserved;      // for a large one
  // That statement was too large to be kept, and has not run yet.
  bool awaits_bind;
  // The number of Parses from the last one of that statement on, and whether the pool has sent it.
  uint64_t parses_since;
  bool was_parsed_again;
  uint64_t parsed_again_in;  // the unit in which the pool has sent it

  // Only of a server.
  struct Direct* direct;  // NULL if HAProxy or the router carries it
  enum SessionStatus status;
  bool has_caches;      // it has sent REPORT_CACHES since its last handover
  bool is_named;        // its present client was told its process id
  bool may_owe_answer;  // a COPY has failed: see copy.c
  bool has_pool_pin;    // its client's state is too large to be kept, and a pin was left for that
  char* needed;         // the text of a REPORT_NEED that has no answer yet
};

extern int cf_keep_sessions;
extern int cf_max_sessions;
extern char* cf_control_socket;

// Rows of PgBouncer's table of settings.
#define SESSION_SETTINGS                                         \
  CF_ABS("control_socket", CF_STR, cf_control_socket, 0, ""),    \
      CF_ABS("keep_sessions", CF_INT, cf_keep_sessions, 0, "0"), \
      CF_ABS("max_sessions", CF_INT, cf_max_sessions, 0, "0")

// True if a session may have to be closed. sharing.c then looks at all of them.
extern bool sessions_are_outdated;

// ---- state.c ----

void state_put(PgSocket* socket, const char* key, const void* value, size_t size);
void session_free(PgSocket* socket);

// ---- reports.c ----

// Returns false if the packet is incomplete, or if the server was closed.
bool session_take_report(PgSocket* server, PktHdr* pkt);

// ---- greeting.c ----

// Returns false if the client was ended, as do the next three.
bool session_take_startup(PgSocket* client, PktHdr* pkt);
// Before a packet of a login is collected.
bool session_takes_login_packet(PgSocket* client, const PktHdr* pkt);
// Before each answer of a session.
bool session_greet(PgSocket* client);
// Is called until it returns true. Meanwhile the client's last packet stays unread.
bool session_log_in(PgSocket* client);

// ---- requests.c ----

// Says how much of a client's packet must have arrived.
PreparedStatementAction session_inspect(PgSocket* client, PktHdr* pkt);
// Sends what must go before the packet. Returns false if that must wait, or has ended the client.
bool session_before_packet(PgSocket* client, PktHdr* pkt);
// At a ReadyForQuery, while the requests that an error has left without an answer are still listed.
void session_after_unit(PgSocket* server);

// ---- copy.c ----

// Returns true if the packet is skipped.
bool session_ignores(PgSocket* client, PktHdr* pkt);
// Instead of clear_outstanding_requests_until(), at the end of a COPY.
bool session_end_copy(PgSocket* server, const char types[]);
// Before each answer of a session, and after a ReadyForQuery.
void session_forget_copy(PgSocket* server);

// ---- keeping.c ----

// The client is about to get this session. Returns false if it was ended instead.
bool session_take_client(PgSocket* server, PgSocket* client);
// True if a part of the client's packets has not reached its session.
bool session_is_sending(PgSocket* client);
// True if the session's client has state that cannot move.
bool session_is_pinned(const PgSocket* server);
// True if nothing of its present client would reach the next one, which may be a new one.
bool session_is_shareable(const PgSocket* server, bool for_login);
// Before a session is released whose client has left.
void session_client_left(PgSocket* server, PgSocket* client);
// True between two transactions, once the client has got all its answers.
bool session_is_quiet(PgSocket* server);
void session_after_answer(PgSocket* server);
// A session has ended. Returns false if PgBouncer shall end its client, as it always does.
bool session_unlinked(PgSocket* server, PgSocket* client);
// A request to cancel has come for a client without a session.
void session_cancel_wait(PgSocket* client);

// ---- direct.c ----

// Returns false if PgBouncer shall connect, as it always does.
bool session_connects_directly(PgSocket* server);
// Ends the session whose connection is OWN_PORT-ADDRESS:PORT, because fluxpgd has found it dead.
bool admin_cmd_abandon(PgSocket* admin, const char* connection);

// ---- errors.c ----

// Ends a client whose session has ended while it was not quiet.
void end_client_of_lost_session(PgSocket* server, PgSocket* client);
// Gives one of PgBouncer's own errors its SQLSTATE, and a sentence.
void explain_pool_error(const char** sqlstate, const char** text);

// ---- sharing.c ----

bool sessions_are_all_open(void);
// For a pool that is opening a session already.
bool sessions_may_open_another(PgPool* pool);
// True if the pool's clients shall go on waiting after this error of a new session.
bool login_may_work_soon(PgPool* pool, const char* sqlstate);
// Once in each turn of PgBouncer's loop.
void sessions_per_loop(void);
bool admin_show_sessions(PgSocket* admin, const char* arg);

// ---- passwords.c ----

// Returns a copy that belongs to one client, and ends with it.
PgCredentials* unproved_credentials(const PgCredentials* found);
// The client's password was right. Returns false if it was ended all the same.
bool prove_credentials(PgSocket* client);
void refuse_password(PgSocket* client);
// Returns false if the client was ended, because it is untrusted and uses no TLS.
bool may_begin_login(PgSocket* client);
// Returns false if the client was ended, because its address has had too many wrong passwords.
bool may_try_password(PgSocket* client);
// Reads the third column of the query that looks up a secret.
void take_connection_limit(PgCredentials* found, struct MBuf* row);
