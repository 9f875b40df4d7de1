// Makes changed variables take effect in a running cluster, or says in `status` why they do not.
#pragma once

#include "supervisor/daemon/service/service.hpp"

namespace fluxpg::runtime {

// `replicate_with` hands a replication password to Patroni.
std::unique_ptr<Service> make_variables(const Surroundings& surroundings, const ClusterKeys& keys,
                                        std::function<void(const std::string&)> replicate_with);

}  // namespace fluxpg::runtime
