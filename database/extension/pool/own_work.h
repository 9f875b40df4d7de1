// Runs the module's own work between two transactions of a client.
#pragma once

// Any error in `work` ends the session. What it allocates is freed afterwards.
void between_transactions(void (*work)(void));

// Only for such work: begins a transaction unless one is open.
void need_transaction(void);

// Only for such work: commits the transaction if one is open.
void end_transaction(void);
