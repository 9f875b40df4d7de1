// Sends the cluster's alerts to ALERT_WEBHOOK, and answers `fluxpgctl alert test`.
#pragma once

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

std::unique_ptr<Service> make_alerts(const Surroundings& around);

}  // namespace fluxpg::runtime
