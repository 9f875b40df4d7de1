// Hides the differences between PostgreSQL's majors. No other file asks for the version.
#pragma once

#include "access/tupdesc.h"

// The length of fpRelId in a PGPROC.
int count_fast_lock_slots(void);

// Sets the mark in this session's PGPROC that tells it from a background worker.
void mark_as_regular_session(bool is_regular);

// Must follow each change to how a column is stored.
void finish_column(TupleDesc columns, int index);

// PL/pgSQL then compiles it again at its next call, as after CREATE OR REPLACE.
struct PLpgSQL_function;
void mark_as_replaced(struct PLpgSQL_function* function);

// True if a session parses the text of a function in SQL only once.
bool sql_functions_stay_parsed(void);

// Whether log_connections asks for "connection authorized": this session's value, or the given one.
bool session_logs_logins(void);
bool value_logs_logins(char* value);
