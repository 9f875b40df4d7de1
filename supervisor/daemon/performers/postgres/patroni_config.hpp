// Writes the configuration of Patroni and PostgreSQL, and says why they cannot work with it.
#pragma once

#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

// Returns true if the file has changed.
Expected<bool, std::string> write_patroni_config(const Settings& settings, const Self& self,
                                                 const supervisor::RunPatroni& run);
// True if that file tells the other nodes to reach this one's PostgreSQL by the name, and not by
// the address.
bool is_reached_by_name(const Settings& settings, const std::string& name);

// What make-database needs to know. Empty if plain initdb can make the data.
std::map<std::string, std::string> creation_settings(const Settings& settings);

}  // namespace fluxpg::daemon
