// Gives the primary's session what its client has done at the standby.
#pragma once

#include "lib/stringinfo.h"

#include "database/messages.h"

// For HANDOVER_AWAIT and HANDOVER_CATCH_UP. `message` is read up to the position.
void take_catch_up(HandoverKind kind, StringInfo message);

// True while the session must send nothing. After a login, the pool may have another client by the
// time that it arrives. After a discard, the client's newer entries have yet to come.
bool is_silent(void);

// After each ReadyForQuery, also one that was left out. `ends_transaction` is true if the client
// has got it, and has no transaction now.
void catch_up_after_ready(bool ends_transaction);
