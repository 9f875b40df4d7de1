// Finds out which PostgreSQL has loaded the module.
#pragma once

extern int server_minor_version;

// Ends the process unless the module was built for this major version.
void check_server_version(void);
