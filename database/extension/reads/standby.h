// Runs the local reads of one session on a standby.
#pragma once

#include "lib/stringinfo.h"

// In each session: the setting fluxpg.server, which says who answers a statement.
void define_server_setting(void);

void standby_begin_session(void);

// For HANDOVER_READ. `message` is read up to the number of the WAL receiver.
void standby_take_read(StringInfo message);

// The same in a session that looks up secrets, and so has no client.
void standby_take_lookup(StringInfo message);

// After each unit, in this order. The first is only for a unit that has left a transaction open.
void standby_leave_transaction(const void* unused);
void standby_report_state(void);
void standby_report_verdict(void);
