// Turns a prepared statement into an entry of a client's state, and back.
#pragma once

#include "commands/prepare.h"
#include "lib/stringinfo.h"

// `has_conforming_strings` says how the statement's text was read.
StringInfo entry_of_statement(const PreparedStatement* statement, bool has_conforming_strings);

// No statement may have that name yet. Opens no table, so it neither waits for a lock nor fails
// because a table is gone. It also works in a transaction that has failed. An error must end the
// session.
void prepare_from_entry(const char* name, StringInfo entry);

// The part of an entry that describes the columns. NULL stands for a statement without rows.
void put_columns(StringInfo entry, TupleDesc columns);
TupleDesc take_columns(StringInfo entry);
