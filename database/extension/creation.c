// Patroni deletes a database whose creation was interrupted, so no client may commit anything before the creation has ended.
#include "module.h"

#include <unistd.h>

static bool began_unfinished;

static bool is_unfinished(void) { return access(FLUXPG_UNFINISHED, F_OK) == 0; }  // the server works in its data directory

void creation_start_server(void) { began_unfinished = is_unfinished(); }

// Patroni itself comes through the socket.
void creation_begin_session(const Port* port) {
  if (began_unfinished && port->raddr.addr.ss_family != AF_UNIX && is_unfinished())
    ereport(FATAL, errcode(ERRCODE_CANNOT_CONNECT_NOW), errmsg("the database system is starting up"));
}
