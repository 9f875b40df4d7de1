// Reads NODES, the operator's own list of nodes.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/expected.hpp"

namespace fluxpg::discovery {

constexpr std::size_t kMostNodes = 32;  // HAProxy has room for so many

// Returns addresses and host names in lower case. Commas, semicolons, blanks and lines separate
// them. Quotes, brackets, dashes of a list and comments are dropped. The error is a clause that
// names the entry, such as "db1 is listed twice".
Expected<std::vector<std::string>, std::string> parse_nodes(const std::string& text);
// With commas between them.
std::string nodes_text(const std::vector<std::string>& entries);

}  // namespace fluxpg::discovery
