// Ends the sessions that the pools keep for future clients, when a statement needs their database for itself.
#include "pool.h"

#include <signal.h>

#include "commands/dbcommands.h"
#include "commands/defrem.h"
#include "miscadmin.h"
#include "storage/ipc.h"
#include "storage/proc.h"

#define POSTGRES_WAITS_S 6  // a little longer than such a statement does

static void leave_slot(int code, Datum unused) { memset((void*)own_slot(), 0, sizeof(Slot)); }

void mark_session_free(bool is_free) {
  static bool leaves;
  if (!leaves) before_shmem_exit(leave_slot, 0);
  leaves = true;
  own_slot()->free_in = is_free ? MyDatabaseId : InvalidOid;
  pg_memory_barrier();
}

// A client may leave while the statement waits.
bool must_vacate(void) { return shared->vacated == MyDatabaseId && time(NULL) <= shared->vacated_until; }

static const char* database_needed_by(const Node* statement) {
  if (IsA(statement, DropdbStmt)) return ((const DropdbStmt*)statement)->dbname;
  if (IsA(statement, RenameStmt) && ((const RenameStmt*)statement)->renameType == OBJECT_DATABASE)
    return ((const RenameStmt*)statement)->subname;
  if (IsA(statement, AlterDatabaseStmt)) {
    const AlterDatabaseStmt* change = (const AlterDatabaseStmt*)statement;
    return change->options != NIL && strcmp(linitial_node(DefElem, change->options)->defname, "tablespace") == 0 ? change->dbname : NULL;
  }
  if (!IsA(statement, CreatedbStmt)) return NULL;
  ListCell* each;
  foreach (each, ((const CreatedbStmt*)statement)->options) {
    DefElem* option = lfirst(each);
    if (strcmp(option->defname, "template") == 0 && option->arg != NULL) return defGetString(option);
  }
  return "template1";
}

void vacate_before_statement(const Node* statement) {
  const char* name = database_needed_by(statement);
  const Oid database = name == NULL ? InvalidOid : get_database_oid(name, true);
  if (database == InvalidOid) return;
  shared->vacated = database;
  shared->vacated_until = time(NULL) + POSTGRES_WAITS_S;
  pg_memory_barrier();
  for (int i = 0; i < MaxBackends; ++i) {
    const int process = ProcGlobal->allProcs[i].pid;
    if (process > 0 && shared->slots[i].free_in == database) kill(process, SIGTERM);
  }
}
