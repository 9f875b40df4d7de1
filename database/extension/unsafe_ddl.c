// Refuses the statements that would break the cluster in a way that fluxpgd cannot mend.
//
// Patroni and fluxpgd log in as the role postgres, to the database postgres, and other nodes check
// the server's certificate. Without one of these, no tool could get in to undo the statement.
#include <postgres.h>

#include "catalog/pg_authid.h"
#include "catalog/pg_database.h"
#include "commands/dbcommands.h"
#include "commands/defrem.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/acl.h"

#include "database/extension/common/hooks.h"
#include "database/extension/parts.h"

#define LOOK_EVERY_MS 10
#define VISIT_ENDS_WITHIN_MS 2000

static bool is_on(DefElem* option) {
  // The options of ALTER ROLE are of a kind that defGetBoolean() does not know.
  if (option->arg != NULL && IsA(option->arg, Boolean))
    return boolVal(option->arg);
  return defGetBoolean(option);
}

static bool turns_off(const List* options, const char* name) {
  foreach_node (DefElem, option, options) {
    if (strcmp(option->defname, name) == 0 && !is_on(option))
      return true;
  }
  return false;
}

static void refuse_if_postgres(const char* kind, const char* name) {
  if (name != NULL && strcmp(name, "postgres") == 0)
    ereport(ERROR, errcode(ERRCODE_OBJECT_IN_USE),
            errmsg("the cluster needs the %s \"postgres\" to manage PostgreSQL", kind));
}

static void check_role_change(const AlterRoleStmt* alter) {
  const bool locks_out =
      turns_off(alter->options, "canlogin") || turns_off(alter->options, "superuser");
  if (locks_out && get_rolespec_oid(alter->role, true) == BOOTSTRAP_SUPERUSERID)
    refuse_if_postgres("role", "postgres");
}

static void check_database_change(const AlterDatabaseStmt* alter) {
  if (turns_off(alter->options, "allow_connections"))
    refuse_if_postgres("database", alter->dbname);
}

static void check_rename(const RenameStmt* rename) {
  if (rename->renameType == OBJECT_ROLE)
    refuse_if_postgres("role", rename->subname);
  if (rename->renameType == OBJECT_DATABASE)
    refuse_if_postgres("database", rename->subname);
}

static bool superuser_is_in(Oid database) {
  for (int i = 0; i < MaxBackends; i++) {
    const volatile PGPROC* process = &ProcGlobal->allProcs[i];
    const bool is_superuser = process->pid != 0 && process->roleId == BOOTSTRAP_SUPERUSERID;
    if (is_superuser && process->databaseId == database)
      return true;
  }
  return false;
}

// fluxpgd looks into each database for a moment. An owner's DROP DATABASE WITH (FORCE) would fail
// then, because it may not end a superuser's session.
static void await_end_of_visit(const char* name) {
  const Oid database = get_database_oid(name, true);
  if (!OidIsValid(database) || superuser())
    return;
  if (!object_ownercheck(DatabaseRelationId, database, GetUserId()))
    return;
  // This keeps new sessions out.
  LockSharedObject(DatabaseRelationId, database, 0, AccessExclusiveLock);
  for (int waited = 0; waited < VISIT_ENDS_WITHIN_MS; waited += LOOK_EVERY_MS) {
    if (!superuser_is_in(database))
      return;
    pg_usleep(LOOK_EVERY_MS * 1000L);
  }
}

static void check_database_drop(const DropdbStmt* drop) {
  refuse_if_postgres("database", drop->dbname);
  const bool forces = drop->options != NIL;
  if (forces)
    await_end_of_visit(drop->dbname);
}

static void alter_system(Utility* utility) {
  const VariableSetStmt* set = ((const AlterSystemStmt*)utility->statement)->setstmt;
  if (set->kind != VAR_SET_VALUE) {
    run_utility(utility);
    return;
  }
  if (pg_strcasecmp(set->name, "ssl_cert_file") == 0 ||
      pg_strcasecmp(set->name, "ssl_key_file") == 0)
    ereport(
        ERROR, errcode(ERRCODE_OBJECT_IN_USE),
        errmsg("the other nodes need the cluster's own %s", set->name),
        errhint("POSTGRES_TLS_CERT and POSTGRES_TLS_KEY set the certificate that clients get."));
  run_utility(utility);
  ereport(WARNING,
          errmsg("ALTER SYSTEM changes only this node, so the setting does not outlast a "
                 "switchover or failover"),
          errhint("patronictl edit-config -p NAME=VALUE changes all nodes."));
}

static void around_utility(Utility* utility) {
  const Node* statement = utility->statement;
  if (!utility->defines) {
    run_utility(utility);
    return;
  }
  switch (nodeTag(statement)) {
    case T_AlterSystemStmt:
      alter_system(utility);
      return;
    case T_AlterRoleStmt:
      check_role_change((const AlterRoleStmt*)statement);
      break;
    case T_AlterDatabaseStmt:
      check_database_change((const AlterDatabaseStmt*)statement);
      break;
    case T_RenameStmt:
      check_rename((const RenameStmt*)statement);
      break;
    case T_DropdbStmt:
      check_database_drop((const DropdbStmt*)statement);
      break;
    default:
      break;
  }
  run_utility(utility);
}

void unsafe_ddl_start_server(void) {
  add_hooks((Hooks){.around_utility = around_utility});
}
