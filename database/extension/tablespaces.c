// Refuses a tablespace unless each node has its folder.
//
// A standby that replays CREATE TABLESPACE without the folder stops, and so would all of them. The
// check runs at the last moment: PostgreSQL has then checked all of the statement but the folder,
// and has not yet told the standbys of it.
#include <postgres.h>

#include <sys/stat.h>

#include "catalog/pg_tablespace.h"
#include "common/relpath.h"
#include "storage/fd.h"

#include "database/extension/common/hooks.h"
#include "database/extension/parts.h"

// Prints why the folder in FLUXPG_LOCATION cannot be used, or nothing.
#define ASK_ALL_NODES "exec /usr/bin/python3 -I -m fluxpg_patroni.tablespaces 2> /dev/null"

// Of the last CREATE TABLESPACE.
static char new_location[MAXPGPATH];

static void around_utility(Utility* utility) {
  if (utility->defines && IsA(utility->statement, CreateTableSpaceStmt)) {
    char* folder = pstrdup(((const CreateTableSpaceStmt*)utility->statement)->location);
    canonicalize_path(folder);
    strlcpy(new_location, folder, sizeof(new_location));
    pfree(folder);
  }
  run_utility(utility);
}

// True only if PostgreSQL is sure to refuse the folder itself: it cannot set its mode, or cannot
// make a new folder in it.
static bool is_refused_here(const char* folder) {
  struct stat state;
  if (stat(folder, &state) != 0 || !S_ISDIR(state.st_mode))
    return true;
  if (chmod(folder, state.st_mode & ALLPERMS) != 0)
    return true;
  return stat(psprintf("%s/%s", folder, TABLESPACE_VERSION_DIRECTORY), &state) == 0;
}

// Returns why the folder cannot be used, or NULL if all nodes have it.
static const char* ask_all_nodes(const char* folder) {
  const char* unknown = "the other nodes cannot be asked";
  setenv("FLUXPG_LOCATION", folder, 1);
  FILE* answer = OpenPipeStream(ASK_ALL_NODES, "r");
  if (answer == NULL)
    return unknown;
  char reason[300];
  const bool has_reason = fgets(reason, sizeof(reason), answer) != NULL;
  const int exit_code = ClosePipeStream(answer);
  if (has_reason)
    return pstrdup(reason);
  return exit_code == 0 ? NULL : unknown;
}

static void access_object(ObjectAccessType access, Oid catalog, Oid object, int part) {
  if (access != OAT_POST_CREATE || catalog != TableSpaceRelationId)
    return;
  const bool is_in_data_directory = new_location[0] == '\0';
  if (is_in_data_directory || is_refused_here(new_location))
    return;
  const char* reason = ask_all_nodes(new_location);
  if (reason != NULL)
    ereport(ERROR, errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
            errmsg("a tablespace in \"%s\" is refused: %s", new_location, reason),
            errhint("Every node needs a volume there, and so does each node that joins later."));
}

void tablespaces_start_server(void) {
  add_hooks((Hooks){.around_utility = around_utility, .access_object = access_object});
}
