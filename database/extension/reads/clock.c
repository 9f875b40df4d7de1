// With two clocks, a client could miss its own row in `WHERE created <= now()`. So a local read
// uses the router's estimate of the primary's clock, which is never ahead of that, and never behind
// an answer that the pool has passed on: see database/router/core/primary_clock.hpp.
//
// PostgreSQL reads the clock before any hook runs. But it always does so with gettimeofday(), and
// the module is loaded ahead of the C library.
#include <postgres.h>

#include <dlfcn.h>
#include <sys/time.h>

#include "utils/timestamp.h"

#include "database/extension/leases/leases.h"
#include "database/extension/reads/clock.h"
#include "database/messages.h"

// What follow_primary_clock() adds to the slowed boot_time(); 0 in all other sessions. It is one
// word, because the handlers of signals read it.
static volatile int64 distance;

static int64 slowed(int64 time) {
  return time - time / CLOCK_LOSES_ONE_IN;
}

static int64 estimate(void) {
  return slowed(boot_time()) + distance;
}

PGDLLEXPORT int gettimeofday(struct timeval* time, void* zone) {
  static int (*of_library)(struct timeval*, void*);
  if (of_library == NULL)
    of_library = dlsym(RTLD_NEXT, "gettimeofday");
  if (distance == 0)
    return of_library(time, zone);
  const int64 now = estimate();
  time->tv_sec = now / USECS_PER_SEC;
  time->tv_usec = now % USECS_PER_SEC;
  return 0;
}

int64 time_for_router(void) {
  return GetCurrentTimestamp() + (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY;
}

bool follow_primary_clock(int64 time, int64 heard_at) {
  distance = time - slowed(heard_at);
  const int64 earliest = estimate();
  const int64 of_server = time_for_router();
  return earliest <= of_server && of_server <= estimate();
}
