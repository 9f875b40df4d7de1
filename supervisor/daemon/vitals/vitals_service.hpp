// Measures whether the database works, tells the other nodes, and reports a sick primary to the agent.
#pragma once

#include <memory>

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

std::unique_ptr<Service> make_vitals(const Surroundings& around);

}  // namespace fluxpg::runtime
