// Tells whether the first set-up of the database still runs.
#pragma once

// Needs a transaction.
bool is_being_set_up(void);
