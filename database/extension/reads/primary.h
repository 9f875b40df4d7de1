// Tells the router what a session of the primary has shown.
#pragma once

#include "access/xlogdefs.h"

#include "database/messages.h"

// After each transaction.
void primary_report(void);

// Before each message that the client gets.
void primary_report_position(char type);

// After each statement in a transaction.
void primary_report_statement(void);

// After the answer to a transaction, if its node reads locally.
void primary_flush_reported(void);

// Sends REPORT_READ. The standby uses it, too. `reason` may be NULL.
void report_read(ReadVerdict verdict, const char* reason, XLogRecPtr shown, uint64 digest);
