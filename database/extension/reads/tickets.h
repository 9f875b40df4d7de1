// Lets the router log in at its standby as a role that the pool has proved at the primary.
#pragma once

#include "libpq/libpq-be.h"

// On the primary: reports the ticket for the present client, unless the router has it.
void report_ticket(void);

// On the standby: false for a login without a ticket. Ends the session if the ticket is not valid.
// Otherwise the session goes on as the ticket's role.
bool admit_with_ticket(Port* port);
