// The arithmetic of majorities: how many voters there should be, and how many failures they
// survive.
#pragma once

#include <cstddef>
#include <cstdint>

namespace fluxpg::supervisor {

// How many voters there should be: the smaller of both numbers, rounded down to an odd one.
std::size_t wanted_voters(std::uint32_t target_voters, std::uint32_t instances);
// True if one more node keeps a copy of etcd's data as a learner. This is so only with a single
// voter. With more voters a majority has the data, and the only learner slot stays free for joining
// nodes.
bool wants_standby_learner(std::size_t wanted, std::uint32_t instances);
// How many more voters may fail before writes stop. Negative: the majority is lost.
int failures_survivable(std::size_t voters, std::size_t live);
// True if the cluster survives more failures once the dead voters are evicted.
bool eviction_raises_tolerance(std::size_t voters, std::size_t dead);

}  // namespace fluxpg::supervisor
