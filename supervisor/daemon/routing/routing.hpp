// Makes the services that lead applications to the right server.
#pragma once

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

// Tells HAProxy the primary and the reader, runs the pool, and holds new transactions while the primary stops on purpose.
std::unique_ptr<Service> make_routing(const Surroundings& around);
// Answers `switchover [NODE]` and `restart [--pending]` with kUnderWay. The same verb with `--progress` tells the result.
std::unique_ptr<Service> make_planned_changes(const Surroundings& around);

}  // namespace fluxpg::runtime
