// Lets DROP DATABASE and its like succeed although the pools keep sessions for future clients.
//
// Such a statement waits five seconds for the other sessions of its database to end. Before it
// runs, it ends those that have no client. A client may also leave during the wait. So the
// statement names its database in shared memory, and each session that becomes free looks there.
#include <postgres.h>

#include <time.h>

#include "access/htup_details.h"
#include "catalog/pg_database.h"
#include "commands/dbcommands.h"
#include "commands/defrem.h"
#include "miscadmin.h"
#include "port/atomics.h"
#include "utils/acl.h"
#include "utils/syscache.h"

#include "database/extension/common/hooks.h"
#include "database/extension/common/shared_memory.h"
#include "database/extension/pool/free_sessions.h"
#include "database/extension/pool/slots.h"

// A little longer than such a statement waits.
#define NEEDED_FOR_S 6

typedef struct {
  Oid database;
  time_t until;
  int pid;  // of the statement's session
} Need;

static volatile Need* need;  // the latest, in shared memory

void mark_session_free(bool is_free) {
  own_slot()->free_in = is_free ? MyDatabaseId : InvalidOid;
  pg_memory_barrier();
}

bool is_database_needed(void) {
  Assert(own_slot()->free_in == MyDatabaseId);
  return need->database == MyDatabaseId && time(NULL) <= need->until;
}

static const char* template_of(const CreatedbStmt* create) {
  foreach_node (DefElem, option, create->options) {
    if (strcmp(option->defname, "template") == 0 && option->arg != NULL)
      return defGetString(option);
  }
  return "template1";
}

static bool moves_database(const AlterDatabaseStmt* alter) {
  return alter->options != NIL &&
         strcmp(linitial_node(DefElem, alter->options)->defname, "tablespace") == 0;
}

// Returns the name of the database in which the statement allows no other session, or NULL.
static const char* database_needed_by(const Node* statement) {
  switch (nodeTag(statement)) {
    case T_DropdbStmt:
      return ((const DropdbStmt*)statement)->dbname;
    case T_CreatedbStmt:
      return template_of((const CreatedbStmt*)statement);
    case T_RenameStmt: {
      const RenameStmt* rename = (const RenameStmt*)statement;
      return rename->renameType == OBJECT_DATABASE ? rename->subname : NULL;
    }
    case T_AlterDatabaseStmt: {
      const AlterDatabaseStmt* alter = (const AlterDatabaseStmt*)statement;
      return moves_database(alter) ? alter->dbname : NULL;
    }
    default:
      return NULL;
  }
}

static bool is_template(Oid database) {
  HeapTuple row = SearchSysCache1(DATABASEOID, ObjectIdGetDatum(database));
  if (!HeapTupleIsValid(row))
    return false;
  const bool is_template = ((Form_pg_database)GETSTRUCT(row))->datistemplate;
  ReleaseSysCache(row);
  return is_template;
}

// PostgreSQL checks this only later. Without it, any role could end the sessions of all databases.
static bool is_permitted(const Node* statement, Oid database) {
  const bool is_owner = object_ownercheck(DatabaseRelationId, database, GetUserId());
  if (IsA(statement, CreatedbStmt))
    return have_createdb_privilege() && (is_owner || is_template(database));
  // Only a rename may be part of a transaction.
  const bool is_refused_here = IsTransactionBlock() && !IsA(statement, RenameStmt);
  return is_owner && database != MyDatabaseId && !is_refused_here;
}

static void end_free_sessions(Oid database) {
  need->pid = MyProcPid;
  need->database = database;
  need->until = time(NULL) + NEEDED_FOR_S;
  pg_memory_barrier();
  for (int i = 0; i < MaxBackends; i++) {
    if (slot_of(i)->free_in == database)
      terminate_slot(i);
  }
}

// A client that logs in at a standby learns too late that its session has ended. So none may end
// needlessly.
static void end_need(void) {
  if (need->pid == MyProcPid)
    need->until = 0;
}

static void around_utility(Utility* utility) {
  const char* name = utility->defines ? database_needed_by(utility->statement) : NULL;
  const Oid database = name == NULL ? InvalidOid : get_database_oid(name, true);
  const bool needs_it = OidIsValid(database) && is_permitted(utility->statement, database);
  if (!needs_it) {
    run_utility(utility);
    return;
  }
  end_free_sessions(database);
  PG_TRY();
  { run_utility(utility); }
  PG_FINALLY();
  { end_need(); }
  PG_END_TRY();
}

void free_sessions_start_server(void) {
  need = map_shared(sizeof(Need));
  add_hooks((Hooks){.around_utility = around_utility});
}
