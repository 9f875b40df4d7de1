// Tells from Patroni's keys what happens to a commit, for `status`.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/postgres/database/standby_wait.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::supervisor {

// One sentence if PostgreSQL has no primary; otherwise empty.
std::string missing_primary(const record::PatroniCluster& cluster, const Observation& observed);
Commits commits(const Now& now, const record::PatroniCluster& cluster, const Observation& observed);
// What an operator must know about this state. Empty: it is as intended, or not known.
std::string commits_problem(const Now& now, const Observation& observed, Commits state,
                            const record::PatroniCluster& cluster, const StandbyWait& wait);
// Live nodes whose PostgreSQL does not confirm commits yet. It takes some seconds after a start.
std::vector<std::string> nodes_that_confirm_nothing(const record::PatroniCluster& cluster,
                                                    const Observation& observed);

}  // namespace fluxpg::supervisor
