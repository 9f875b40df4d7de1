// The empty WAL record with which each lease begins.
#pragma once

#include "access/xlogreader.h"

#include "database/extension/leases/leases.h"

// Writes a record, and waits until a quorum has flushed it, and also the holder of this lease.
// Without a holder, the lease is the primary's own. False if that has not happened by the deadline.
bool confirm_lease(const Lease* holder, int64 deadline);

// A standby calls this before it replays any record of RM_XLOG_ID.
void note_replayed_lease(XLogReaderState* record);
