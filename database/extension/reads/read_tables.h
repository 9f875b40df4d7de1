// Moves the locks of the tables that a transaction has read, or makes it fail if it is too late.
#pragma once

#include "lib/stringinfo.h"

// Only at the primary.
void read_tables_begin_session(void);

// Once for a transaction's record, ahead of its levels.
void put_read_position(StringInfo record);
void take_read_position(StringInfo record);

// For each level. The first returns true if there is any.
bool put_read_tables(StringInfo record);
void take_read_tables(StringInfo record);

// Replaces the body of an ErrorResponse if a migration has overtaken this transaction.
void explain_overtaking(const char** error, size_t* size);
