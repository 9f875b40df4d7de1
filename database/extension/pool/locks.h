// Lists the relations that this transaction has used.
#pragma once

#include "nodes/pg_list.h"
#include "storage/lockdefs.h"

#define ANY_LOCK (~0)

// Appends the relations on which this session holds a lock of these modes, in no order, and perhaps
// more than once. It reads no catalog, so it also works while a transaction is aborted.
List* append_locked_relations(List* relations, LOCKMASK modes);
