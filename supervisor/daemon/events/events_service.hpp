// Keeps this node's journal, and answers `fluxpgctl events`.
#pragma once

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

// Each witness of a failover posts its event for a minute, so that any node can send the alert.
constexpr const char* kFailoverTopic = "failover";

std::unique_ptr<Service> make_events(const Surroundings& around);

}  // namespace fluxpg::runtime
