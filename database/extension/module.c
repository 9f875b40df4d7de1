// Starts the parts of fluxpg's module, which runs in each process of a node's PostgreSQL.
//
// The module is loaded with LD_PRELOAD, and not as an extension: see postgres-with-module. So it
// begins in three steps, and a part registers its hooks in the step that it needs:
//
//   load()           before main(), where nothing of PostgreSQL may be called
//   start_server()   in the postmaster, once it has its settings and its shared memory
//   begin_session()  in a new session, right after its authentication
//
// A file includes only files of its own layer or of those below, and never in a circle:
//
//   module.c
//   session.c        the connection of a pool's session
//   reads/           local reads
//   leases/          what all leases share, and the primary's own
//   pool/            a client's state
//   commits.c, ...   what each server does, with or without a pool
//   common/          hooks, shared memory and other tools
//
// docs/internals/postgres-internals.md lists where the module goes beyond PostgreSQL's hooks.
#include <postgres.h>

#include "libpq/auth.h"
#include "miscadmin.h"
#include "storage/ipc.h"

#include "database/extension/commits.h"
#include "database/extension/common/hooks.h"
#include "database/extension/common/version.h"
#include "database/extension/leases/former_primary.h"
#include "database/extension/leases/leadership.h"
#include "database/extension/leases/leases.h"
#include "database/extension/leases/own_lease.h"
#include "database/extension/parts.h"
#include "database/extension/pool/free_sessions.h"
#include "database/extension/pool/logins.h"
#include "database/extension/pool/slots.h"
#include "database/extension/pool/volatile_data.h"
#include "database/extension/pool_certificate.h"
#include "database/extension/reads/alterations.h"
#include "database/extension/reads/streams.h"
#include "database/extension/reads/waits.h"

// The hooks of a later part run first.
static void start_parts(void) {
  log_names_start_server();
  process_log_start_server();
  leases_start_server();
  own_lease_start_server();
  former_primary_start_server();
  streams_start_server();
  alterations_start_server();
  waits_start_server();
  commits_start_server();
  slots_start_server();
  logins_start_server();
  free_sessions_start_server();
  ddl_counter_start_server();
  drops_start_server();
  tablespaces_start_server();
  unsafe_ddl_start_server();
  importing_start_server();
  subscriptions_start_server();
  held_cursors_start_server();
  creation_start_server();
  following_start_server();
  traffic_start_server();
  precedence_start_server();
}

// After a crashed session, the postmaster ends all other processes and calls this again. The
// module's hooks and shared memory outlast that.
static void start_server(void) {
  static bool has_started;
  volatile_data_begin_run();
  if (has_started) {
    leases_reset_after_crash();
    own_lease_reset_after_crash();
    alterations_reset_after_crash();
    slots_reset_after_crash();
    return;
  }
  has_started = true;

  // `pg_ctl restart` runs the program that the postmaster is about to note in postmaster.opts. All
  // else uses only this path's folder.
  strlcat(my_exec_path, "-with-module", MAXPGPATH);
  start_parts();
}

static void begin_session(Port* port, int status) {
  pool_certificate_begin_session(port);
  creation_begin_session(port);
  superusers_begin_session(port);
  if (status != STATUS_OK)
    return;
  reserve_begin_session(port);
  commits_begin_session();
  ddl_counter_begin_session();
  held_cursors_begin_session(port);
  streams_begin_session(port);
  // Before session.c wraps the socket, so that the answers which that leaves out are not counted.
  traffic_begin_session(port);
  session_begin(port);
  // Last, so that no other part acts on a statement before this one.
  leadership_begin_session(port);
}

// No extension has been loaded yet, so all hooks are still free.
static void __attribute__((constructor)) load(void) {
  // Other programs, such as the archive's, could not load this library.
  unsetenv("LD_PRELOAD");
  check_server_version();
  shmem_startup_hook = start_server;
  ClientAuthentication_hook = begin_session;
  hooks_load();
  commits_load();
  own_lease_load();
  own_certificate_load();
  process_log_load();
}
