// Runs the local reads of one session on a standby.
#pragma once

#include "lib/stringinfo.h"

// In each session: the setting fluxpg.server, which says who answers a statement.
void define_server_setting(void);

void standby_begin_session(void);

// For HANDOVER_READ. `message` is read up to the number of the WAL receiver.
void standby_take_read(StringInfo message);

// After each read.
void standby_report(void);
