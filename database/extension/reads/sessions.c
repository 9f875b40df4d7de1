// Gives each new session its part in local reads, and tells the router what the primary's session has shown.
#include "reads.h"

#include "access/xlog.h"
#include "libpq/pqformat.h"
#include "storage/proc.h"

static const char* show_server(void) { return RecoveryInProgress() ? "standby" : "primary"; }

bool reads_begin_session(Port* port) {
  static char* unused;
  DefineCustomStringVariable(SERVER_SETTING, "Whether the primary or a standby answers this statement.", NULL, &unused, "", PGC_INTERNAL,
                             GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE, NULL, NULL, show_server);
  note_progress_of_standby(port);
  if (strcmp(port->user_name, "fluxpg_pool") == 0) grants_begin_session();
  if (tickets_admit(port)) standby_begin_session();
  return is_local;
}

void report_read(char verdict, XLogRecPtr shown, uint64 digest) {
  StringInfoData value;
  initStringInfo(&value);
  pq_sendbyte(&value, verdict);
  pq_sendint64(&value, shown);
  pq_sendint64(&value, digest);
  report('r', "", &value);
  pfree(value.data);
}

// This session would seem idle while its client reads elsewhere.
void primary_report(bool has_new_settings) {
  if (!gives_leases || RecoveryInProgress()) return;
  tickets_report();
  report_read(is_pinned() || IdleSessionTimeout > 0 ? 'n' : 'y', shown_position(), digest_of_settings(has_new_settings));
}

void primary_report_notification(void) {
  if (gives_leases) report_read('n', shown_position(), 0);
}

// Nothing flushes the WAL record of an exclusive lock before the commit. This node's reads wait for it, and so for the lock.
void primary_report_locks(void) {
  const int flags = MyXactFlags & (XACT_FLAGS_ACQUIREDACCESSEXCLUSIVELOCK | XACT_FLAGS_ACCESSEDTEMPNAMESPACE);
  if (gives_leases && flags == XACT_FLAGS_ACQUIREDACCESSEXCLUSIVELOCK) report_read('n', GetXLogInsertEndRecPtr(), 0);
}
