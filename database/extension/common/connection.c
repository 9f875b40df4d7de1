// Lets the parts of the module see what a session sends, and what its client has asked for.
#include <postgres.h>

#include <arpa/inet.h>
#include <fluxpg/contract.h>

#include "utils/memutils.h"

#include "database/extension/common/connection.h"

PQcommMethods* wrap_socket(const PQcommMethods** below) {
  PQcommMethods* copy = MemoryContextAlloc(TopMemoryContext, sizeof(PQcommMethods));
  *copy = *PqCommMethods;
  *below = PqCommMethods;
  PqCommMethods = copy;
  return copy;
}

bool is_from(const Port* port, const char* address) {
  const struct sockaddr_in* peer = (const struct sockaddr_in*)&port->raddr.addr;
  return peer->sin_family == AF_INET && peer->sin_addr.s_addr == inet_addr(address);
}

bool is_from_pool(const Port* port) {
  return is_from(port, FLUXPG_FROM_POOLS);
}

const char* take_startup_parameter(Port* port, const char* name) {
  // The list has a name, its value, the next name, and so on.
  Assert(list_length(port->guc_options) % 2 == 0);
  for (int i = 0; i < list_length(port->guc_options); i += 2) {
    if (strcmp(list_nth(port->guc_options, i), name) != 0)
      continue;
    const char* value = list_nth(port->guc_options, i + 1);
    port->guc_options = list_delete_nth_cell(port->guc_options, i + 1);
    port->guc_options = list_delete_nth_cell(port->guc_options, i);
    return value;
  }
  return NULL;
}

void put_text(StringInfo to, const char* text) {
  appendBinaryStringInfo(to, text, (int)strlen(text) + 1);
}
