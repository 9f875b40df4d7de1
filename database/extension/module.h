// What the parts of the module call of each other.
#pragma once

#include <postgres.h>  // before all others

#include "access/xact.h"
#include "catalog/objectaccess.h"
#include "fluxpg/contract.h"
#include "libpq/libpq-be.h"
#include "nodes/parsenodes.h"
#include "nodes/plannodes.h"
#include "port/atomics.h"

// What others need to know of a pool's session.
typedef struct {
  Oid pooled_role;   // for which it runs a transaction
  uint32 pinned_by;  // the pool whose client cannot leave it
  Oid free_in;       // its database, while it has no client
} Slot;

// The same memory in all processes of a server. It outlasts the restart after a crashed session.
typedef struct {
  volatile sig_atomic_t stopping;  // the postmaster has begun to end all sessions
  pg_atomic_uint64 changes;        // see changes.c
  volatile Oid vacated;            // see pool/vacating.c
  volatile time_t vacated_until;
  volatile Slot slots[];  // by process
} Shared;
extern Shared* shared;
volatile Slot* own_slot(void);
void* map_shared(size_t size);  // zeros, for all processes that the postmaster starts later

// commits.c
void commits_start_server(void);
void commits_begin_session(void);
void commits_follow_transaction(XactEvent event);
void hold_signals(void);
void release_signals(bool cancels);
void await_inherited_commits(void);

// changes.c
typedef enum { CHANGES_NOTHING, CHANGES_UNLESS_TEMPORARY, CHANGES_ALWAYS } Change;
void changes_begin_session(void);
void changes_follow_transaction(XactEvent event);
Change change_by(const Node* statement);
void changes_after_statement(Change change, bool touched_temporary);

// creation.c
void creation_start_server(void);
void creation_begin_session(const Port* port);

// definitions.c
bool is_definition(Node* statement);

// drops.c
void drops_access_object(ObjectAccessType access, Oid catalog, Oid object, int part);
void drops_follow_transaction(XactEvent event);
void drops_follow_subtransaction(SubXactEvent event, SubTransactionId id, SubTransactionId parent, void* unused);

// following.c
void following_start_server(void);

// habits.c
void habits_access_object(ObjectAccessType access, Oid catalog);
void habits_before_statement(const Node* statement);
bool habits_alters_system(const Node* statement);
void habits_warn_of_alter_system(void);

// importing.c
void importing_before_statement(void);
void importing_follow_transaction(void);

// own_certificate.c
void certificate_load(void);

// pool/logins.c
void logins_begin_session(const char* role, bool pooled);
void logins_follow_transaction(XactEvent event);
RoleSpec* logins_copy_locked_role(const Node* statement);
void logins_lock_role(const RoleSpec* name);
void check_pool_client(void);

// pool/session.c
bool kept_begin_session(Port* port);
void kept_before_function(Oid function);
void kept_before_statement(const Node* statement, bool defines);
void kept_after_statement(bool defines);

// pool/sequences.c
void sequences_follow_transaction(XactEvent event);

// pool/vacating.c
void vacate_before_statement(const Node* statement);

// reads/
void reads_start_server(void);
bool reads_begin_session(Port* port);  // true for a session of local reads
void reads_follow_transaction(XactEvent event);
void reads_before_commit(void);
void reads_after_commit(XLogRecPtr end);
void reads_after_vacuum(void);
void reads_before_query(const PlannedStmt* plan);
void reads_before_function(Oid function);

// testimony.c
void testimony_load(void);
void testimony_start_server(void);

// traffic.c
void traffic_start_server(void);
void traffic_begin_session(const Port* port);

// version.c
extern int server_minor_version;
void check_server_version(void);
