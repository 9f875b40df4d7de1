// Sends the module's reports to the pool and to the router.
#pragma once

#include "lib/stringinfo.h"
#include "libpq/libpq.h"

#include "database/messages.h"

// `socket` sends a message past the caller's own wrapper.
void reports_begin_session(const PQcommMethods* socket);

// Must be told of each message that PostgreSQL sends.
void reports_follow_message(char type);

// `value` may be NULL. A report is sent with the next answer.
void report(ReportKind kind, const char* text, const StringInfoData* value);

// With NULL, the client no longer has that entry.
void report_entry(const char* key, const StringInfoData* value);

// `status` is one of the texts STATUS_*. Only a change is reported.
void report_status(const char* status);

// Sends the reports now, unless that would also send the client a result early.
void flush_reports(void);

// Says that the session ends through no fault of its client. It is safe in a signal handler.
void report_end(void);

// Ends the session in that way, so that the pool gives its client another one.
_Noreturn void end_session_quietly(void);
