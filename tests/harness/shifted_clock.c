// Shifts the time of day in one container. tests/containers/ports/clocks.py loads it into each program of a cluster.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000

// The test changes this file while the programs run.
static const struct {
  int64_t nanoseconds;
  char host[64];
}* shift = MAP_FAILED;

static char own_host[64];

static void __attribute__((constructor)) map_shift(void) {
  const int file = open("/clocks/shift", O_RDONLY);
  gethostname(own_host, sizeof(own_host));
  shift = mmap(NULL, sizeof(*shift), PROT_READ, MAP_SHARED, file, 0);
  close(file);
}

int clock_gettime(clockid_t clock, struct timespec* time) {
  // Another library's constructor may ask before ours has run.
  static int (*read_clock)(clockid_t, struct timespec*);
  if (read_clock == NULL) read_clock = dlsym(RTLD_NEXT, "clock_gettime");
  const int result = read_clock(clock, time);
  if (clock != CLOCK_REALTIME || shift == MAP_FAILED || strcmp(shift->host, own_host) != 0) return result;
  const int64_t shifted = time->tv_sec * SECOND + time->tv_nsec + shift->nanoseconds;
  *time = (struct timespec){shifted / SECOND, shifted % SECOND};
  return result;
}

int gettimeofday(struct timeval* time, void* zone) {
  struct timespec now;
  const int result = clock_gettime(CLOCK_REALTIME, &now);
  TIMESPEC_TO_TIMEVAL(time, &now);
  return result;
}
