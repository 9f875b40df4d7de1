// Finds out which PostgreSQL has loaded the module.
//
// The linker checks nothing of that, unlike PostgreSQL's own way to load a library.
#include <postgres.h>

#include <unistd.h>

#include "database/extension/common/version.h"

// The program is asked in a process of its own, because nothing in this one is safe to touch until
// its version is known.
void check_server_version(void) {
  int major = 0;
  setenv("FLUXPG_SERVER", program_invocation_name, 1);
  FILE* answer = popen("exec \"$FLUXPG_SERVER\" --version", "r");
  unsetenv("FLUXPG_SERVER");
  const bool said = answer != NULL && fscanf(answer, "postgres (PostgreSQL) %d", &major) == 1;
  if (answer != NULL)
    pclose(answer);
  if (major == PG_MAJORVERSION_NUM)
    return;
  // Not with fprintf, for which PostgreSQL's headers put in a function of the server.
  if (said) {
    dprintf(STDERR_FILENO,
            "FATAL:  fluxpg's module was built for PostgreSQL %d, but this is PostgreSQL %d. Build "
            "the image again.\n",
            PG_MAJORVERSION_NUM, major);
  } else {
    dprintf(STDERR_FILENO,
            "FATAL:  fluxpg's module cannot be loaded, because \"%s --version\" gives no version "
            "of PostgreSQL.\n",
            program_invocation_name);
  }
  _exit(1);
}
