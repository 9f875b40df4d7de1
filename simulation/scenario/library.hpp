// Finds the scenarios that come with the programs, in share/fluxpg/scenarios beside their folder
// bin.
#pragma once

#include <set>
#include <string>

namespace fluxpg::scenario {

// Returns the file of a name such as "evict/dead-unlisted". A file that exists, and a name that is
// unknown, stay as they are.
std::string file_of(const std::string& name);
std::set<std::string> library_names();

}  // namespace fluxpg::scenario
