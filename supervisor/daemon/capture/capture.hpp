// Shows on every node whether change data capture would survive a failover. Patroni has the slots copied.
#pragma once

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

std::unique_ptr<Service> make_capture(const Surroundings& surroundings);

}  // namespace fluxpg::runtime
