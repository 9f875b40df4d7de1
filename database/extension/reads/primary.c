// Sends the reports of the primary to the router.
//
// The primary may show a commit before the holders of leases have it. A client that has seen it
// must not lose it again with its next local read, and neither must another client of its node. So
// each answer comes with a position, and the router lets the standby replay that far.
#include <postgres.h>

#include "access/xact.h"
#include "access/xlog.h"
#include "libpq/pqformat.h"
#include "libpq/protocol.h"

#include "database/extension/leases/leases.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/statements.h"
#include "database/extension/reads/clock.h"
#include "database/extension/reads/primary.h"
#include "database/extension/reads/rules.h"
#include "database/extension/reads/settings_digest.h"
#include "database/extension/reads/tickets.h"

void report_read(ReadVerdict verdict, const char* reason, XLogRecPtr shown, uint64 digest) {
  StringInfoData value;
  initStringInfo(&value);
  pq_sendbyte(&value, verdict);
  pq_sendint64(&value, shown);
  pq_sendint64(&value, digest);
  pq_sendbyte(&value, 1);  // for a router of 0.6.0: see REPORT_READ
  pq_sendbyte(&value, has_all_statements());
  pq_sendint64(&value, time_for_router());
  report(REPORT_READ, reason == NULL ? "" : reason, &value);
  pfree(value.data);
}

static XLogRecPtr reported_position;

static bool has_readers(void) {
  return gives_leases && !RecoveryInProgress();
}

void primary_report(void) {
  if (!has_readers())
    return;
  report_ticket();
  const char* reason = why_not_client();
  const ReadVerdict verdict = reason == NULL ? READ_ALLOWED : READ_REFUSED;
  reported_position = shown_position();
  report_read(verdict, reason, reported_position, digest_of_settings());
}

// Any message may be the first to tell of a commit: a row, a notification, a procedure's notice, or
// the answer to COMMIT AND CHAIN. Only further rows come from the same snapshot as the first.
void primary_report_position(char type) {
  static char last_type;
  const bool is_further_row =
      type == last_type && (type == PqMsg_DataRow || type == PqMsg_CopyData);
  last_type = type;
  if (is_further_row || !has_readers())
    return;
  const XLogRecPtr position = shown_position();
  if (position <= reported_position)
    return;
  reported_position = position;
  // The end of the transaction brings the next verdict.
  report_read(READ_REFUSED, NULL, position, 0);
}

// Nothing flushes the WAL record of an exclusive lock before the commit. With this position, the
// node's reads wait for that record, and so for the lock. A lock on a temporary table has none.
// Any other statement needs the report for the time that it may have shown.
void primary_report_statement(void) {
  if (!has_readers())
    return;
  const bool has_exclusive_lock = (MyXactFlags & XACT_FLAGS_ACQUIREDACCESSEXCLUSIVELOCK) != 0;
  const bool may_be_temporary = (MyXactFlags & XACT_FLAGS_ACCESSEDTEMPNAMESPACE) != 0;
  const bool blocks_reads = has_exclusive_lock && !may_be_temporary;
  report_read(READ_REFUSED, NULL, blocks_reads ? GetXLogInsertEndRecPtr() : reported_position, 0);
}

// After an asynchronous commit, the node's reads would be late until the WAL writer's next round.
void primary_flush_reported(void) {
  if (!has_readers() || reported_position <= GetFlushRecPtr(NULL))
    return;
  // The client does not wait for the disk.
  pq_flush();
  XLogFlush(reported_position);
}
