// Keeps the last sessions of the server for the cluster's own programs, and for its operator.
//
// PostgreSQL keeps its reserve for superusers. That is not enough here: many applications log in as
// postgres, and the pools and the dumps use roles that are no superusers.
#include <postgres.h>

#include <fluxpg/contract.h>

#include "access/xact.h"
#include "miscadmin.h"
#include "postmaster/postmaster.h"
#include "replication/walsender.h"
#include "storage/proc.h"

#include "database/extension/parts.h"

static int reserved_for_superusers;
static int reserved_for_roles;

// A superuser can borrow such a name, but no application does so by accident.
static bool has_name_of_program(const Port* port) {
  const char* name = port->application_name != NULL ? port->application_name : "";
  return strcmp(name, FLUXPG_COMMAND_SESSION) == 0 || strstr(name, FLUXPG_DAEMON_SESSION) == name ||
         strstr(name, "Patroni") == name;
}

static bool is_own_superuser(const Port* port) {
  return strcmp(port->user_name, "postgres") == 0 &&
         (port->raddr.addr.ss_family == AF_UNIX || has_name_of_program(port));
}

static bool is_own_role(const Port* port) {
  return strcmp(port->user_name, "fluxpg_pool") == 0 || strcmp(port->user_name, "rewind") == 0 ||
         strcmp(port->user_name, "replicator") == 0;
}

// The first transaction of a session is its login. The callback stays, and repeats this harmlessly.
static void restore_reserve(XactEvent event, void* unused) {
  SuperuserReservedConnections = reserved_for_superusers;
  ReservedConnections = reserved_for_roles;
}

// PostgreSQL checks its reserve right after the password, with this process's copy of the settings.
static void open_reserve(void) {
  reserved_for_superusers = SuperuserReservedConnections;
  reserved_for_roles = ReservedConnections;
  SuperuserReservedConnections = 0;
  ReservedConnections = 0;
  RegisterXactCallback(restore_reserve, NULL);
}

void reserve_begin_session(const Port* port) {
  // Replication has slots of its own.
  if (am_walsender || is_own_superuser(port))
    return;
  if (is_own_role(port)) {
    open_reserve();
    return;
  }
  int free_sessions;
  if (!HaveNFreeProcs(FLUXPG_KEPT_SESSIONS, &free_sessions))
    ereport(FATAL, errcode(ERRCODE_TOO_MANY_CONNECTIONS),
            errmsg("remaining connection slots are reserved for the cluster's own programs"),
            errhint("fluxpgctl top shows who holds the sessions, and fluxpgctl psql gets in."));
}
