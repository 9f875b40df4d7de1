// Moves a client's prepared statements.
#pragma once

#include "lib/stringinfo.h"

void statements_begin_session(void);

// Must be told of each message that PostgreSQL sends.
void statements_follow_message(char type);

// Reports an entry KEY_STATEMENT for each statement that is new or gone.
void statements_report(void);

void statements_clear(void);

// With NULL, the client has no statement of that name.
void statements_restore(const char* name, StringInfo entry);

// After the entries of a move. After a partial one, the client has more statements.
void statements_end_move(bool is_partial);
// False from a partial move until the session has asked for the rest.
bool has_all_statements(void);

// Once PostgreSQL has run the Parse that announces a delivery.
void statements_take_delivery(void);
