// Carries the timeline number of the last promotion from one value of /sync to the next, so that no
// number is used twice.
#pragma once

#include <string>

namespace fluxpg::record {

// `old_sync` may be empty or malformed. `sync` is a JSON object.
std::string with_timeline_of(const std::string& old_sync, const std::string& sync);

}  // namespace fluxpg::record
