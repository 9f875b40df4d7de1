// Tells whether a statement is DDL.
#pragma once

#include "nodes/nodes.h"

// Raises an error for prepared statements that execute each other without an end.
bool is_definition(Node* statement);
