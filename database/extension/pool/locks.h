// Lists the relations that this transaction has used.
#pragma once

#include "nodes/pg_list.h"
#include "storage/lockdefs.h"

// Appends the relations on which this session holds a lock of that mode, in no order, and perhaps
// more than once. It reads no catalog, so it also works while a transaction is aborted.
List* append_locked_relations(List* relations, LOCKMODE mode);
