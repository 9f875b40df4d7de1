// Ends the clients that hold more than the pool can give, where nothing has refused it before.
#pragma once

// The number of sessions that have been given a pin, by the module or by the pool.
int count_pinned(void);

// A few times a second.
void end_excess_pins(void);
// Before each request. Returns false if the client was ended.
bool may_add_request(PgSocket* client);
// Once in each turn of the loop.
void end_excess_state(void);
