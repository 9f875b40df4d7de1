// Writes etcd's configuration.
#pragma once

#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

// Returns true if the file has changed.
Expected<bool, std::string> write_etcd_config(const Settings& settings, const Self& self,
                                              const supervisor::RunEtcd& run);
// True if etcd's current configuration lets it listen on this address.
bool etcd_listens_on(const Settings& settings, const std::string& interface_address);

}  // namespace fluxpg::daemon
