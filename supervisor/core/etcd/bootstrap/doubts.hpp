// Decides whether a cluster may be created. A second cluster beside existing data could not be
// undone, so every doubt blocks it.
//
// A node has no doubt if all of this holds:
// - It knows which nodes there are.
// - None of them can hold a cluster's data, and more than half of them are here.
// - It is clear which database the new cluster keeps, restores or creates.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "supervisor/core/interface/reasons/bootstrap.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// The addresses of which an operator has said that they do not hold the only copy of the data.
using Excluded = std::set<std::string>;
using Candidates = std::vector<const gossip::NodeInfo*>;

// Live nodes without etcd data, this node included, by standing and id. A node whose database an
// operator gave up is left out.
Candidates bootstrap_candidates(const Observation& observed, const Excluded& without);
// How many nodes there are, as far as this node knows. It errs towards too many.
std::uint32_t count_nodes(const Now& now, const Observation& observed, const Excluded& without);

// The first two conditions.
std::vector<Doubt> doubts_about_nodes(const Now& now, const Observation& observed,
                                      const Excluded& without);
// True if they hold, and no node has a database. Then choose_database() decides the third.
bool founders_lack_database(const Now& now, const Observation& observed, const Excluded& without);
// All three. Empty: a cluster may be created.
std::vector<Doubt> bootstrap_doubts(const Now& now, const Observation& observed,
                                    const Excluded& without);

}  // namespace fluxpg::supervisor
