// Remembers where in the WAL each table was last locked against readers.
#pragma once

#include "access/xlogdefs.h"

void alterations_start_server(void);
void alterations_reset_after_crash(void);

// A number that changes whenever this server forgets all alterations.
uint64 alterations_run(void);

// For a table of this database, which the caller has locked. The primary counts only transactions
// that have committed, and a standby all.
bool is_altered_after(Oid table, XLogRecPtr position);
