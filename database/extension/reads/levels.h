// Moves one level of a transaction: what it has done since its start, or since a savepoint.
#pragma once

#include "lib/stringinfo.h"

// Appends the innermost level. Returns true if the transaction has locked a table.
bool put_level(StringInfo record, bool may_have_settings);

// Repeats it in the innermost level of this session's transaction.
void take_level(StringInfo record);
