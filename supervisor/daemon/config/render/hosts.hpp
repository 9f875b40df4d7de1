// Writes fluxpg's block in /etc/hosts, with the names and current addresses of the nodes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "supervisor/core/interface/action.hpp"

namespace fluxpg::render {

// Returns `old` with a new block for `entries`. All other lines stay as they are, and a second call
// changes nothing.
// Leaves out entries without a valid IPv4 address and host name. They come from gossip, and a line
// break in one could add any line to the file.
// With `keep_nodes`, the old block's lines for names that begin with "node-" stay too.
std::string with_our_hosts(std::string_view old, const std::vector<supervisor::Host>& entries,
                           bool keep_nodes = false);

}  // namespace fluxpg::render
