// Sends the reports of the primary to the router.
//
// The primary may show a commit before the holders of leases have it. A client that has seen it
// must not lose it again with its next local read, and neither must another client of its node. So
// each answer comes with a position, and the router lets the standby replay that far.
#include <postgres.h>

#include "access/xact.h"
#include "access/xlog.h"
#include "libpq/pqformat.h"
#include "storage/proc.h"

#include "database/extension/pool/pins.h"
#include "database/extension/pool/reports.h"
#include "database/extension/reads/leases.h"
#include "database/extension/reads/primary.h"
#include "database/extension/reads/settings_digest.h"
#include "database/extension/reads/tickets.h"

void report_read(ReadVerdict verdict, XLogRecPtr shown, uint64 digest) {
  StringInfoData value;
  initStringInfo(&value);
  pq_sendbyte(&value, verdict);
  pq_sendint64(&value, shown);
  pq_sendint64(&value, digest);
  report(REPORT_READ, "", &value);
  pfree(value.data);
}

void primary_report(void) {
  if (!gives_leases || RecoveryInProgress())
    return;
  report_ticket();
  // This session would seem idle while its client reads elsewhere.
  const bool may_time_out = IdleSessionTimeout > 0;
  const ReadVerdict verdict = is_pinned() || may_time_out ? READ_REFUSED : READ_ALLOWED;
  report_read(verdict, shown_position(), digest_of_settings());
}

void primary_report_notification(void) {
  if (gives_leases)
    report_read(READ_REFUSED, shown_position(), 0);
}

// Nothing flushes the WAL record of an exclusive lock before the commit. With this position, the
// node's reads wait for that record, and so for the lock. A lock on a temporary table has none.
void primary_report_locks(void) {
  const bool has_exclusive_lock = (MyXactFlags & XACT_FLAGS_ACQUIREDACCESSEXCLUSIVELOCK) != 0;
  const bool may_be_temporary = (MyXactFlags & XACT_FLAGS_ACCESSEDTEMPNAMESPACE) != 0;
  if (gives_leases && has_exclusive_lock && !may_be_temporary)
    report_read(READ_REFUSED, GetXLogInsertEndRecPtr(), 0);
}
