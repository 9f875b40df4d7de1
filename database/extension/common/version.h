// Finds out which PostgreSQL has loaded the module.
#pragma once

// Ends the process unless the module was built for this major version.
void check_server_version(void);
