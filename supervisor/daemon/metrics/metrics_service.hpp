// Measures sessions, pool and backups, and serves all metrics to `fluxpgctl metrics` and on METRICS_PORT.
#pragma once

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

std::unique_ptr<Service> make_metrics(const Surroundings& surroundings);

}  // namespace fluxpg::runtime
