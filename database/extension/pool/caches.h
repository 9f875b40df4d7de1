// Keeps a client from meeting what a session has cached for another.
#pragma once

#include "catalog/pg_proc.h"

void caches_begin_session(void);

// Must be told of each function of a user before it is called or inlined.
void caches_note_function(const FormData_pg_proc* function);

// Between two transactions. Afterwards no cache holds anything of a user's function.
void forget_caches(void);
// False if that would leave something.
bool can_forget_caches(void);

// After each transaction.
void caches_report(void);
