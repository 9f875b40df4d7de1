// Gives the session to the client that a handover names.
#pragma once

#include "lib/stringinfo.h"

#include "database/messages.h"

// False from the start of the session until its first handover, and after its client has left.
bool has_client(void);

// For a handover from the pool. `message` is read up to the pool's id.
void take_pool_handover(HandoverKind kind, StringInfo message);

// Restores the entries in the rest of the message, as a move does.
void take_entries(StringInfo message);
// The same for entries that the present client has changed at another server.
void take_newer_entries(StringInfo message);
// The same for a new client, whose login another server has answered.
void take_finished_login(StringInfo message);

// Forgets the present client's state.
void clear_state(void);

bool has_login_triggers(void);
