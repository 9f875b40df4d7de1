// Looks for what the cluster still has of a node that has left for good.
#pragma once

#include "simulation/harness/containers/observer.hpp"

namespace fluxpg::harness {

// The places that mention the node, or that cannot be read, with commas between them. Empty: it is
// forgotten.
std::string traces_of(const Machines& machines, const Observer& observer, std::size_t node);

}  // namespace fluxpg::harness
