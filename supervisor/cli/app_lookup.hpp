// Finds the nodes of an app through the Flux API.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/expected.hpp"
#include "base/http/client.hpp"

namespace fluxpg::cli {

// Returns the gossip endpoints of all listed nodes. If `port` is 0, the port comes from the app's
// specification. The error is one sentence.
Expected<std::vector<Endpoint>, std::string> find_nodes(const std::string& app,
                                                        const std::string& api_url,
                                                        std::uint16_t port);

// The answer of /apps/appspecifications; empty if there is no intact one.
std::string ask_specification(const std::string& app, const std::string& api_url);

// Waits for the answer. Of its headers, the result has only the date.
http::Result http_get(const std::string& url, Duration deadline);

}  // namespace fluxpg::cli
