// Writes the reports that database/messages.h describes.
//
// A report lies in the same stream as the answers to the client. So the pool has read it before it
// passes on the ReadyForQuery behind it, which is the earliest moment at which the client can move.
#include <postgres.h>

#include "storage/ipc.h"

#include "database/extension/common/connection.h"
#include "database/extension/pool/reports.h"

static const PQcommMethods* socket_below;

// True if the result of an earlier statement of this query waits in PostgreSQL's buffer.
static bool holds_result;

void reports_begin_session(const PQcommMethods* socket) {
  socket_below = socket;
}

void reports_follow_message(char type) {
  if (type == PqMsg_CommandComplete)
    holds_result = true;
  if (type == PqMsg_ReadyForQuery)
    holds_result = false;
}

void report(ReportKind kind, const char* text, const StringInfoData* value) {
  Assert(socket_below != NULL);
  StringInfoData message;
  initStringInfo(&message);
  appendStringInfoChar(&message, (char)kind);
  put_text(&message, text);
  if (value != NULL)
    appendBinaryStringInfo(&message, value->data, value->len);
  socket_below->putmessage(MESSAGE_REPORT, message.data, message.len);
  pfree(message.data);
}

void report_entry(const char* key, const StringInfoData* value) {
  report(value != NULL ? REPORT_PUT : REPORT_DROP, key, value);
}

void report_status(const char* status) {
  static const char* reported = "";
  if (strcmp(reported, status) == 0)
    return;
  reported = status;
  report(REPORT_STATUS, status, NULL);
}

// A client that gets one result of a query may block until it has the others.
void flush_reports(void) {
  if (!holds_result)
    pq_flush();
}

void report_end(void) {
  const char message[] = {REPORT_END, '\0'};
  socket_below->putmessage(MESSAGE_REPORT, message, sizeof(message));
}

void end_session_quietly(void) {
  report_end();
  pq_flush();
  proc_exit(0);
}
