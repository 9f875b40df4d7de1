// Lists the statements that this node's router has sent to the primary.
//
// fluxpgctl asks the router itself. The daemon never has the statements, so neither gossip nor the
// metrics can give them away.
#pragma once

#include <fluxpg/contract.h>

#include "supervisor/cli/verbs.hpp"

namespace fluxpg::cli {

struct RouterPaths {
  std::string mark = FLUXPG_LOCAL_READS_MARK;
  std::string console = FLUXPG_ROUTER_CONSOLE;
};

// Returns what to print. `ask` must lead to the daemon of this container.
Expected<std::string, Failure> list_round_trips(const Ask& ask,
                                                const daemon::StatusRequest& request,
                                                const RouterPaths& paths = {});

}  // namespace fluxpg::cli
