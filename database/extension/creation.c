// Keeps clients out of a database whose creation has not ended.
//
// Patroni deletes a database whose creation was interrupted, so no client may commit anything in it
// before. A file in the data directory marks that time.
#include <postgres.h>

#include <fluxpg/contract.h>
#include <unistd.h>

#include "database/extension/parts.h"

static bool was_unfinished_at_start;

// The server works in its data directory.
static bool is_unfinished(void) {
  return access(FLUXPG_UNFINISHED, F_OK) == 0;
}

void creation_start_server(void) {
  was_unfinished_at_start = is_unfinished();
}

void creation_begin_session(const Port* port) {
  // Patroni itself comes through the socket.
  const bool is_client = port->raddr.addr.ss_family != AF_UNIX;
  if (was_unfinished_at_start && is_client && is_unfinished())
    ereport(FATAL, errcode(ERRCODE_CANNOT_CONNECT_NOW),
            errmsg("the database system is starting up"));
}
