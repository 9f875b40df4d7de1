// Refuses the statements that would break the cluster in a way that fluxpgd cannot mend, and warns of ALTER SYSTEM.
#include "module.h"

#include "catalog/pg_authid.h"
#include "catalog/pg_database.h"
#include "commands/dbcommands.h"
#include "commands/defrem.h"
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

static void check_location(const char* folder) {
  if (folder[0] != '/' || !superuser()) return;  // in the data directory, or PostgreSQL refuses it
  char why[300] = "";
  setenv("FLUXPG_LOCATION", folder, 1);
  FILE* answer = OpenPipeStream(ASK_ALL_NODES, "r");
  const bool said = answer != NULL && fgets(why, sizeof(why), answer) != NULL;
  if (answer != NULL && ClosePipeStream(answer) == 0 && !said) return;
  ereport(ERROR, errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
          errmsg("a tablespace in \"%s\" is refused: %s", folder, said ? why : "the other nodes cannot be asked"),
          errhint("Every node needs a volume there, and so does each node that joins later."));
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
    check_location(((const CreateTableSpaceStmt*)statement)->location);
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
