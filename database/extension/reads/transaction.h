// Moves a transaction that has only read.
#pragma once

#include "datatype/timestamp.h"
#include "lib/stringinfo.h"

// Only on the standby.
void transaction_begin_session(void);

// There, after a unit: sends REPORT_TRANSACTION, or notes why this transaction cannot move.
void report_transaction(void);

// On either server, between two transactions. With an empty record, it begins none. Returns when
// the client's last statement ended.
TimestampTz resume_transaction(StringInfo record);
