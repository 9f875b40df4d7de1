// Keeps one slot of shared memory for each process that can be a session.
//
// No lock protects them. Where two sessions must not miss each other, each writes first, passes a
// memory barrier, and then reads.
#include <postgres.h>

#include <signal.h>

#include "miscadmin.h"
#include "storage/ipc.h"

#include "database/extension/common/shared_memory.h"
#include "database/extension/pool/slots.h"

static Slot* slots;

void slots_start_server(void) {
  slots = map_shared(sizeof(Slot) * MaxBackends);
}

void slots_reset_after_crash(void) {
  memset(slots, 0, sizeof(Slot) * MaxBackends);
}

static void leave_slot(int code, Datum unused) {
  *own_slot() = (Slot){0};
}

void slots_begin_session(void) {
  Assert(own_slot()->pinned_by == 0 && own_slot()->free_in == InvalidOid);
  before_shmem_exit(leave_slot, 0);
}

volatile Slot* slot_of(int index) {
  Assert(index >= 0 && index < MaxBackends);
  return &slots[index];
}

volatile Slot* own_slot(void) {
  return slot_of(own_process_index());
}

void terminate_slot(int index) {
  const int pid = pid_of_process(index);
  if (pid > 0)
    kill(pid, SIGTERM);
}
