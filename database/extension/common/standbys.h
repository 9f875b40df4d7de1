// What a primary knows of its standbys.
#pragma once

#include "access/xlogdefs.h"

// True if commits wait for standbys.
bool has_quorum(void);

// True if commits wait for no standby. Right after the server's start, neither is true.
bool needs_no_standby(void);

// True if commits wait for standbys, and enough of those have flushed this position.
bool quorum_has_flushed(XLogRecPtr position);

// True if each standby with a replication slot has flushed this position, or if there is none.
bool all_slots_have_flushed(XLogRecPtr position);
