// Refuses the statements that would break the cluster in a way that fluxpgd cannot mend.
//
// Patroni and fluxpgd log in as the role postgres, to the database postgres. Without one of these,
// no tool could get in to undo the statement.
//
// ALTER SYSTEM changes only one node, so a query could give another result after a switchover.
#include <postgres.h>

#include "access/xlog.h"
#include "catalog/pg_authid.h"
#include "catalog/pg_database.h"
#include "commands/dbcommands.h"
#include "commands/defrem.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "utils/acl.h"
#include "utils/guc.h"
#include "utils/json.h"

#include "database/extension/common/hooks.h"
#include "database/extension/creation.h"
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

static const char* quoted_for_shell(const char* text) {
  StringInfo quoted = makeStringInfo();
  appendStringInfoChar(quoted, '\'');
  for (; *text != '\0'; text++) {
    if (*text == '\'')
      appendStringInfoString(quoted, "'\\''");
    else
      appendStringInfoChar(quoted, *text);
  }
  appendStringInfoChar(quoted, '\'');
  return quoted->data;
}

// The argument of patronictl that makes the same change.
static const char* as_argument(VariableSetStmt* set) {
  if (set->kind == VAR_RESET_ALL)
    return "NAME=null";
  StringInfo argument = makeStringInfo();
  appendStringInfo(argument, "%s=", set->name);
  // patronictl reads the value as YAML, which would turn a bare `on` or `010` into something else.
  if (set->kind == VAR_SET_VALUE)
    escape_json(argument, ExtractSetVariableArgs(set));
  else
    appendStringInfoString(argument, "null");
  return quoted_for_shell(argument->data);
}

// Files for the official image's first set-up often use the statement. Their values go to all nodes
// afterwards: see database/patroni/fluxpg_patroni/auto_conf.py.
static void check_alter_system(const AlterSystemStmt* alter) {
  if (is_being_set_up() && !RecoveryInProgress())
    return;
  ereport(ERROR, errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
          errmsg("ALTER SYSTEM would change only one node, so use patronictl edit-config instead"),
          errhint("Run this in any node's container: patronictl edit-config --force -q -p %s\n"
                  "If patronictl list then shows a pending restart, run: fluxpgctl restart "
                  "--pending",
                  as_argument(alter->setstmt)));
}

static void around_utility(Utility* utility) {
  const Node* statement = utility->statement;
  if (!utility->defines) {
    run_utility(utility);
    return;
  }
  switch (nodeTag(statement)) {
    case T_AlterSystemStmt:
      check_alter_system((const AlterSystemStmt*)statement);
      break;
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
