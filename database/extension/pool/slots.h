// What each session of a pool tells the other sessions of the server about itself.
#pragma once

// Only its own session writes to a slot. All fields are 0 in that of any other process.
typedef struct {
  Oid active_role;   // the role for which it runs a transaction now
  uint32 pinned_by;  // the id of the pool whose client cannot leave it
  Oid free_in;       // its database, while it has no client
} Slot;

void slots_start_server(void);
void slots_reset_after_crash(void);
void slots_begin_session(void);

// `index` is below MaxBackends.
volatile Slot* slot_of(int index);
volatile Slot* own_slot(void);

// Sends SIGTERM to the process with that slot, if there is one.
void terminate_slot(int index);
