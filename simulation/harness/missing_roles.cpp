#include "simulation/harness/missing_roles.hpp"

#include <algorithm>

namespace fluxpg::harness {

std::string missing_roles(const Machines& machines, const Observer& observer, const FluxApi& flux) {
  constexpr std::size_t kMostVoters = 5;
  std::vector<std::size_t> present;
  for (std::size_t node = 0; node < machines.size(); ++node) {
    if (machines[node].init != 0 || flux.lists(machines[node].address()))
      present.push_back(node);
  }
  const std::size_t seats = std::min({present.size(), flux.instances(), kMostVoters});
  if (seats == 0)
    return "a node";

  const auto cluster = observer.cluster();
  const std::size_t wanted = seats % 2 == 0 ? seats - 1 : seats;
  std::size_t voters = 0;
  for (const std::size_t node : present) {
    const auto etcd = observer.view(node).etcd;
    const EtcdMember* const member =
        cluster && etcd && etcd->leader != 0 ? cluster->find(etcd->self) : nullptr;
    voters += member != nullptr && !member->learner ? 1U : 0U;
  }
  if (voters != wanted)
    return std::to_string(wanted) + " working etcd voters; there are " + std::to_string(voters);

  for (const std::size_t node : present) {
    const NodeView view = observer.view(node);
    if (view.patroni && view.postgres_runs && !view.postgres)
      return "a prompt answer from Patroni on " + machines[node].name;
    if (!view.postgres || !view.postgres->running)
      return "PostgreSQL on " + machines[node].name;
  }

  // Further nodes may stream without confirming commits.
  const std::size_t standbys = seats - 1;
  if (!cluster->synchronous || cluster->synchronous->size() >= standbys)
    return "";
  return std::to_string(standbys) + " standbys in Patroni's sync key; there are " +
         std::to_string(cluster->synchronous->size());
}

}  // namespace fluxpg::harness
