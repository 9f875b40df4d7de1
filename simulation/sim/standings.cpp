// What the simulated Patroni makes of each node's tag `standing`.
#include <algorithm>

#include "simulation/sim/replication.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::simulation {

namespace {

using supervisor::Standing;

Standing standing_in(const std::string& tag) {
  if (tag.empty() || tag == record::kNoVoteTag) return Standing::kEligible;
  return tag == to_text(Standing::kUnreachable) ? Standing::kUnreachable : Standing::kSurplus;
}

}  // namespace

void Replication::configure(std::size_t host, const supervisor::RunPatroni& run) {
  nodes_[host].keeps_data = run.keeps_data;
  nodes_[host].standing = run.standing;
}

// All eligible voters, and others of the best standing to fill up. Worse standbys stay until /sync has a better one.
HostSet Replication::wanted_standbys(std::size_t host, const SyncKey& sync) const {
  std::vector<std::size_t> streaming;
  for (const auto& [standby, sender] : nodes_[host].senders) streaming.push_back(standby);
  const auto standing = [this](std::size_t i) { return standing_in(nodes_[i].standing); };
  const auto rank = [&](std::size_t i) { return std::tuple(standing(i), !nodes_[i].standing.empty(), !sync.standbys.contains(i), i); };
  std::ranges::sort(streaming, {}, rank);
  HostSet wanted;
  for (const std::size_t i : streaming) {
    const bool fills_up = standing(i) == standing(streaming.front()) && wanted.size() < 2 * wanted_confirmations();
    if (nodes_[i].standing.empty() || fills_up) wanted.insert(i);
  }
  if (std::ranges::includes(sync.standbys, wanted)) return wanted;
  for (const std::size_t i : streaming) {
    if (sync.standbys.contains(i)) wanted.insert(i);
  }
  return wanted;
}

// True if this node is unreachable, and /sync names a better one. It then neither stands nor commits alone.
bool Replication::must_yield(std::size_t host, const PatroniKeys& keys) const {
  const auto is_unreachable = [this](std::size_t i) { return standing_in(nodes_[i].standing) == Standing::kUnreachable; };
  const auto is_better = [&](std::size_t i) { return keys.members.contains(i) && !is_unreachable(i); };
  return is_unreachable(host) && std::ranges::any_of(keys.sync.voters(), is_better);
}

}  // namespace fluxpg::simulation
