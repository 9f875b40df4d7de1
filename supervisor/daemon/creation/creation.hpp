// Shows on every node how far an import has come, and why a new cluster has no database yet.
#pragma once

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

std::unique_ptr<Service> make_creation(const Surroundings& surroundings);

}  // namespace fluxpg::runtime
