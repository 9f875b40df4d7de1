// Gives the parts of the module shared memory of their own.
//
// PostgreSQL makes its own shared memory anew after a session has crashed. This memory outlasts
// that, because a lease that the server has given must still hold. So each part must reset what it
// keeps about processes.
#include <postgres.h>

#include <sys/mman.h>

#include "miscadmin.h"
#include "storage/proc.h"

#include "database/extension/common/shared_memory.h"

void* map_shared(size_t size) {
  Assert(!IsUnderPostmaster);
  void* memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED)
    ereport(FATAL, errmsg("fluxpg's module gets no shared memory: %m"));
  return memory;
}

int own_process_index(void) {
  // Only the server's auxiliary processes come after MaxBackends, and they run no transactions.
  Assert(MyProcNumber >= 0 && MyProcNumber < MaxBackends);
  return MyProcNumber;
}

int pid_of_process(int index) {
  Assert(index >= 0 && index < MaxBackends);
  return ProcGlobal->allProcs[index].pid;
}
