// Finds the nodes of an app through the Flux API.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/expected.hpp"

namespace fluxpg::ctl {

// Returns the gossip endpoints of all listed nodes. If `port` is 0, the port comes from the app's
// specification. The error is one sentence.
Expected<std::vector<Endpoint>, std::string> find_nodes(const std::string& app, const std::string& api_url, std::uint16_t port);

// Finds the host's port that leads to `container_port`. `specification` is the answer of /apps/appspecifications.
std::optional<std::uint16_t> host_port(const std::string& specification, std::uint16_t container_port);

}  // namespace fluxpg::ctl
