// Asks Patroni whether etcd has this node's leader key.
#pragma once

// Begins a question. Returns a socket that becomes readable with the answer, or PGINVALID_SOCKET.
pgsocket ask_for_leader_key(void);

// Reads the answer. True if the key was this node's at some moment since the question.
bool has_leader_key(pgsocket question);
