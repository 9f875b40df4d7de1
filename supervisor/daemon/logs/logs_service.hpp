// Repeats the warnings and errors of the other programs on standard output, which is the container's log.
#pragma once

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

std::unique_ptr<Service> make_logs(const Surroundings& surroundings);

}  // namespace fluxpg::runtime
