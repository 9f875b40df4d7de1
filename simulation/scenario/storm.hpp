// Draws the rounds of a storm: three faults or planned actions that overlap, each on another node.
#pragma once

#include <cstdint>
#include <string>

namespace fluxpg::scenario {

// A scenario file for containers. The same numbers always give the same text.
std::string storm_round(std::uint64_t seed, std::size_t round, std::size_t nodes);

}  // namespace fluxpg::scenario
