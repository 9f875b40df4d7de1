// Finds out why etcd or PostgreSQL on this node does not work. Every node shows that in `status`, and the agent learns of damage.
#pragma once

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

std::unique_ptr<Service> make_diagnosis(const Surroundings& surroundings);

}  // namespace fluxpg::runtime
