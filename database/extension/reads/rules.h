// Says what only the primary can run. functions.h does that for functions.
//
// Each result is NULL if a standby may run it, and otherwise the reason, as "code: sentence".
#pragma once

#include "nodes/plannodes.h"

#define REASON_UNLOGGED "relation: it reads an unlogged table"
#define REASON_CURSOR "cursor: it leaves a cursor or unread rows in a transaction"
#define REASON_LIMIT "connection-limit: the role or the database has a CONNECTION LIMIT"
#define REASON_ISOLATION "isolation: its transaction is REPEATABLE READ or SERIALIZABLE"

// Between two transactions.
const char* why_not_client(void);

const char* why_not_plan(const PlannedStmt* plan);
const char* why_not_utility(const Node* statement);
