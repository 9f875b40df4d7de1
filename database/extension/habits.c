// Refuses the statements that would break the cluster in a way that fluxpgd cannot mend, and warns of ALTER SYSTEM.
#include "module.h"

#include <sys/stat.h>

#include "catalog/pg_authid.h"
#include "catalog/pg_database.h"
#include "catalog/pg_tablespace.h"
#include "commands/dbcommands.h"
#include "commands/defrem.h"
#include "common/relpath.h"
#include "miscadmin.h"
#include "storage/fd.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/acl.h"

#define ASK_ALL_NODES "exec /usr/bin/python3 -I -m fluxpg_patroni.tablespaces 2> /dev/null"
#if PG_VERSION_NUM < 160000
#define OWNS_DATABASE(database) pg_database_ownercheck(database, GetUserId())
#else
#define OWNS_DATABASE(database) object_ownercheck(DatabaseRelationId, database, GetUserId())
#endif

static bool turns_off(const List* options, const char* name) {
  ListCell* each;
  foreach (each, options) {
    DefElem* option = lfirst_node(DefElem, each);
    if (strcmp(option->defname, name) != 0) continue;
    if (option->arg != NULL && IsA(option->arg, Boolean) ? !boolVal(option->arg) : !defGetBoolean(option)) return true;
  }
  return false;
}

static void keep(const char* kind, const char* name) {
  if (name == NULL || strcmp(name, "postgres") != 0) return;
  ereport(ERROR, errcode(ERRCODE_OBJECT_IN_USE), errmsg("the cluster needs the %s \"postgres\" to manage PostgreSQL", kind));
}

static char new_location[MAXPGPATH];  // of the last CREATE TABLESPACE

static void note_location(const char* location) {
  char* folder = pstrdup(location);
  canonicalize_path(folder);
  strlcpy(new_location, folder, sizeof(new_location));
  pfree(folder);
}

// True only if PostgreSQL is sure to refuse the folder: it cannot set its mode, or cannot make a new folder in it.
static bool is_refused_here(const char* folder) {
  struct stat state;
  if (stat(folder, &state) != 0 || !S_ISDIR(state.st_mode) || chmod(folder, state.st_mode & ALLPERMS) != 0) return true;
  return stat(psprintf("%s/%s", folder, TABLESPACE_VERSION_DIRECTORY), &state) == 0;
}

static void check_location(const char* folder) {
  if (folder[0] == '\0' || is_refused_here(folder)) return;  // an empty location is in the data directory
  char why[300] = "";
  setenv("FLUXPG_LOCATION", folder, 1);
  FILE* answer = OpenPipeStream(ASK_ALL_NODES, "r");
  const bool said = answer != NULL && fgets(why, sizeof(why), answer) != NULL;
  if (answer != NULL && ClosePipeStream(answer) == 0 && !said) return;
  ereport(ERROR, errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
          errmsg("a tablespace in \"%s\" is refused: %s", folder, said ? why : "the other nodes cannot be asked"),
          errhint("Every node needs a volume there, and so does each node that joins later."));
}

// At this point PostgreSQL has checked all of a new tablespace but its folder, and has not yet told the standbys of it.
void habits_access_object(ObjectAccessType access, Oid catalog) {
  if (access == OAT_POST_CREATE && catalog == TableSpaceRelationId) check_location(new_location);
}

static bool superuser_is_in(Oid database) {
  for (int i = 0; i < MaxBackends; i++) {
    const volatile PGPROC* process = &ProcGlobal->allProcs[i];
    if (process->pid != 0 && process->databaseId == database && process->roleId == BOOTSTRAP_SUPERUSERID) return true;
  }
  return false;
}

// fluxpgd looks into each database for a moment, and DROP DATABASE WITH (FORCE) may not end a superuser's session.
static void await_visitor(const char* name) {
  const Oid database = get_database_oid(name, true);
  if (!OidIsValid(database) || superuser() || !OWNS_DATABASE(database)) return;
  LockSharedObject(DatabaseRelationId, database, 0, AccessExclusiveLock);  // keeps new sessions out
  for (int i = 0; i < 200 && superuser_is_in(database); i++) pg_usleep(10000);
}

static void keep_certificate(const VariableSetStmt* set) {
  if (set->kind != VAR_SET_VALUE || (pg_strcasecmp(set->name, "ssl_cert_file") != 0 && pg_strcasecmp(set->name, "ssl_key_file") != 0))
    return;
  ereport(ERROR, errcode(ERRCODE_OBJECT_IN_USE), errmsg("the other nodes need the cluster's own %s", set->name),
          errhint("POSTGRES_TLS_CERT and POSTGRES_TLS_KEY set the certificate that clients get."));
}

void habits_before_statement(const Node* statement) {
  if (IsA(statement, AlterSystemStmt)) {
    keep_certificate(((const AlterSystemStmt*)statement)->setstmt);
  } else if (IsA(statement, CreateTableSpaceStmt)) {
    note_location(((const CreateTableSpaceStmt*)statement)->location);
  } else if (IsA(statement, AlterRoleStmt)) {
    const AlterRoleStmt* alter = (const AlterRoleStmt*)statement;
    const bool locks_out = turns_off(alter->options, "canlogin") || turns_off(alter->options, "superuser");
    if (locks_out && get_rolespec_oid(alter->role, true) == BOOTSTRAP_SUPERUSERID) keep("role", "postgres");
  } else if (IsA(statement, RenameStmt)) {
    const RenameStmt* rename = (const RenameStmt*)statement;
    if (rename->renameType == OBJECT_ROLE) keep("role", rename->subname);
    if (rename->renameType == OBJECT_DATABASE) keep("database", rename->subname);
  } else if (IsA(statement, DropdbStmt)) {
    const DropdbStmt* drop = (const DropdbStmt*)statement;
    keep("database", drop->dbname);
    if (drop->options != NIL) await_visitor(drop->dbname);
  } else if (IsA(statement, AlterDatabaseStmt)) {
    const AlterDatabaseStmt* alter = (const AlterDatabaseStmt*)statement;
    if (turns_off(alter->options, "allow_connections")) keep("database", alter->dbname);
  }
}

bool habits_alters_system(const Node* statement) {
  return IsA(statement, AlterSystemStmt) && ((const AlterSystemStmt*)statement)->setstmt->kind == VAR_SET_VALUE;
}

void habits_warn_of_alter_system(void) {
  ereport(WARNING, errmsg("ALTER SYSTEM changes only this node, so the setting does not outlast a switchover or failover"),
          errhint("patronictl edit-config -p NAME=VALUE changes all nodes."));
}
