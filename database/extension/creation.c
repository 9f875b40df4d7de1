// Keeps clients out of a database whose creation or first set-up has not ended.
//
// Patroni deletes a database whose creation was interrupted, so no client may commit anything in it
// before. A file in the data directory marks that time.
//
// During the set-up, tables are half loaded, and the application's role is a superuser. A role
// marks that time, because it reaches the standbys and survives a crash together with the data.
// database/tools/bin/set-up-database makes it before the file goes, and drops it at the end.
#include <postgres.h>

#include <fluxpg/contract.h>
#include <unistd.h>

#include "miscadmin.h"
#include "utils/acl.h"

#include "database/extension/creation.h"
#include "database/extension/parts.h"

static bool was_unfinished_at_start;

// The server works in its data directory.
static bool is_unfinished(void) {
  return access(FLUXPG_UNFINISHED, F_OK) == 0;
}

// Only a superuser counts, so that a user with CREATEROLE cannot lock everybody out.
bool is_being_set_up(void) {
  const Oid marker = get_role_oid(FLUXPG_SETTING_UP_ROLE, true);
  return OidIsValid(marker) && superuser_arg(marker);
}

// Standbys, and fluxpgd's checks of the ports, use these. The role postgres may be an
// application's.
static bool is_role_of_cluster(const char* name) {
  return strcmp(name, "replicator") == 0 || strcmp(name, "rewind") == 0;
}

void creation_start_server(void) {
  was_unfinished_at_start = is_unfinished();
}

// This also runs after a wrong password, so a client whose role is still to be made is told to
// wait. The pools' sessions come over TCP, so a pool has none to give to its clients.
void creation_begin_session(const Port* port) {
  // Patroni itself, and the set-up, come through the socket.
  if (port->raddr.addr.ss_family == AF_UNIX)
    return;
  if (was_unfinished_at_start && is_unfinished())
    ereport(FATAL, errcode(ERRCODE_CANNOT_CONNECT_NOW),
            errmsg("the database system is starting up"));
  if (!is_role_of_cluster(port->user_name) && is_being_set_up())
    ereport(FATAL, errcode(ERRCODE_CANNOT_CONNECT_NOW),
            errmsg("the database system is starting up"),
            errdetail("The first set-up of the database has not ended."),
            errhint("fluxpgctl status shows how far it has come."));
}
