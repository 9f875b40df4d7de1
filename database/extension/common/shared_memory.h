// Memory that all processes of a server share.
#pragma once

// Returns zeros, which all processes see that the postmaster starts later.
void* map_shared(size_t size);

// This session's index in an array with one element for each of MaxBackends processes.
int own_process_index(void);

// The process id of the session with that index, or 0 if there is none.
int pid_of_process(int index);
