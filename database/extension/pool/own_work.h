// Runs the module's own work within the requests of a client.
#pragma once

// Any error in `work` ends the session, and no cancel disturbs it. What it allocates is freed
// afterwards. Calls may be nested.
void run_or_end_session(void (*work)(const void* argument), const void* argument);

// The same between two transactions of the client. Only such work may use the next two.
void between_transactions(void (*work)(const void* unused));

// Begins a transaction unless one is open.
void need_transaction(void);

// Commits the transaction if one is open.
void end_transaction(void);
