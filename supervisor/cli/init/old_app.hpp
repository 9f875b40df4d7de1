// Reads the specification of a Flux app that runs Flux's own PostgreSQL image. Each error is one
// sentence without a secret.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::init {

struct OldComponent {
  std::string name;
  daemon::Variables variables;
  std::map<std::string, std::string> published;  // the host's port for each port of the container
  std::map<std::string, double> resources;       // cpu, ram and hdd

  // Empty if the variable is not set.
  std::string value(const std::string& variable) const;
};

struct OldApp {
  std::string name;
  OldComponent server;  // it has the image flux-pg-cluster
  std::vector<OldComponent> clients;
  bool is_public = true;  // without Enterprise, the Flux API shows all its variables
};

// The path "-" is standard input. The file has the bare specification, or the answer of the Flux
// API.
Expected<OldApp, std::string> read_old_app(const std::string& path);

}  // namespace fluxpg::init
