// Writes etcd's configuration file, for etcd 3.4 and 3.5.
#pragma once

#include <string>

#include "supervisor/core/interface/action.hpp"
#include "supervisor/daemon/config/own_node.hpp"

namespace fluxpg::render {

std::string etcd_yml(const daemon::Settings& settings, const daemon::Self& self,
                     const supervisor::RunEtcd& run);

}  // namespace fluxpg::render
