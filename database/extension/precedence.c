// Lets the work of clients yield the processor to the programs that keep the cluster together.
//
// All programs of a node may share one core. With a hundred sessions that compute, each would get a
// hundredth of it, and the other nodes would take this one for dead. A container may not raise a
// priority, so each process that works for clients lowers its own. Among themselves they stay
// equal, as on a plain server. Under a quota it also moves to the cores of the clients, for the
// reason that database/tools/fluxpg/cores.py gives.
//
// PostgreSQL has no hook for the start of every kind of process. But each of these commits a
// transaction when it has started. Until then it keeps its priority, so a login is quick. So does
// a refused one, which would otherwise hold its place among the sessions while it ends slowly.
#include <postgres.h>

#include <fluxpg/contract.h>
#include <sched.h>
#include <stdio.h>
#include <sys/resource.h>

#include "access/xact.h"
#include "miscadmin.h"
#include "replication/walsender.h"

#include "database/extension/creation.h"
#include "database/extension/parts.h"

static bool name_begins_with(const Port* port, const char* text) {
  return port->application_name != NULL && strncmp(port->application_name, text, strlen(text)) == 0;
}

// Any client can choose its application's name, so that alone proves nothing.
static bool is_session_of_cluster(const Port* port) {
  if (strcmp(port->user_name, "fluxpg_pool") == 0 || strcmp(port->user_name, "rewind") == 0)
    return true;
  if (strcmp(port->user_name, "postgres") != 0)
    return false;
  return name_begins_with(port, FLUXPG_DAEMON_SESSION) || name_begins_with(port, "Patroni");
}

static bool works_for_clients(void) {
  switch (MyBackendType) {
    case B_BACKEND:
      return !is_session_of_cluster(MyProcPort);
    case B_WAL_SENDER:
      // Logical replication and clones can work for hours, and no commit waits for them.
      return am_db_walsender || name_begins_with(MyProcPort, "pg_basebackup");
    case B_AUTOVAC_WORKER:
    case B_BG_WORKER:  // of parallel queries, subscriptions and extensions
      return true;
    default:
      return false;
  }
}

// Without a quota, there is no such file.
static void move_to_cores_of_clients(void) {
  FILE* file = fopen(FLUXPG_CORES, "r");
  if (file == NULL)
    return;
  cpu_set_t cores;
  CPU_ZERO(&cores);
  unsigned core;
  while (fscanf(file, "%u", &core) == 1)
    CPU_SET(core, &cores);
  fclose(file);
  (void)sched_setaffinity(0, sizeof(cores), &cores);
}

// After a failure, the process runs as on a plain server.
static void yield_once(XactEvent event, void* unused) {
  static bool has_decided;
  if (has_decided || event != XACT_EVENT_PRE_COMMIT)
    return;
  // Clients that wait for the set-up log in again and again. It would starve behind their logins.
  // The process decides at its next commit instead. A clone has none, so it keeps its priority.
  if (works_for_clients() && is_being_set_up())
    return;
  has_decided = true;
  if (!works_for_clients())
    return;
  (void)setpriority(PRIO_PROCESS, 0, FLUXPG_PRIORITY_OF_CLIENTS);
  move_to_cores_of_clients();
}

void precedence_start_server(void) {
  RegisterXactCallback(yield_once, NULL);
}
