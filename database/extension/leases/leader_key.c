// The module's end of database/patroni/fluxpg_patroni/leader_key.py.
//
// To connect is to ask. Patroni sends one byte for "yes", and closes the connection in any case.
#include <postgres.h>

#include <fluxpg/contract.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "database/extension/leases/leader_key.h"

pgsocket ask_for_leader_key(void) {
  const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = FLUXPG_LEADER_KEY_SOCKET};
  const pgsocket question = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (question == PGINVALID_SOCKET)
    return PGINVALID_SOCKET;
  if (connect(question, (const struct sockaddr*)&address, sizeof(address)) == 0)
    return question;
  close(question);
  return PGINVALID_SOCKET;
}

bool has_leader_key(pgsocket question) {
  char yes;
  return read(question, &yes, sizeof(yes)) == sizeof(yes);
}
