// Tells whether a statement is DDL.
#pragma once

#include "nodes/nodes.h"

// Raises an error for prepared statements that execute each other without an end.
bool is_definition(Node* statement);

// Returns the name of the prepared statement that this one executes or explains, or NULL.
const char* name_executed_by(const Node* statement);
