// Keeps the names that counters had in earlier releases, because dashboards and alerts use them.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace fluxpg::report {

using Counts = std::map<std::string, std::uint64_t>;

// Returns all counters, and each renamed one also under its earlier name.
Counts with_earlier_names(const Counts& counters);

}  // namespace fluxpg::report
