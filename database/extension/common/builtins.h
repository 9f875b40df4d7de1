// Calls and replaces PostgreSQL's built-in functions.
#pragma once

#include "fmgr.h"
#include "nodes/pg_list.h"

// From now on, this session calls `ours` instead. Code from the JIT compiler does not.
void replace_builtin(Oid function, PGFunction ours);

// Calls a function without arguments, and returns the texts in its first column. No hook, statistic
// or privilege applies, as they would to a query.
List* texts_from_builtin(Oid function);
