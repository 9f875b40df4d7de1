// What Flux makes of docker/flux-app.json: ports, volumes, variables and limits of a container.
#pragma once

#include <cstdint>
#include <map>

#include "simulation/harness/containers/command.hpp"

namespace fluxpg::harness {

struct FluxApp {
  std::string name;
  std::map<int, int> ports;  // of the container -> of the host
  Words volumes;             // paths in the container
  Words environment;         // NAME=VALUE
  Words limits;              // options of `docker create`
  double processors = 0;
  std::uint64_t disk_megabytes = 0;
};

const FluxApp& flux_app();

}  // namespace fluxpg::harness
