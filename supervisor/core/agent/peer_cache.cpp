#include "supervisor/core/agent/peer_cache.hpp"

#include <algorithm>
#include <utility>

#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kSavePeersEvery = seconds(5);
constexpr std::size_t kMaxPeers = 64;

bool is_voter_or_founder(const NodeState& state, const NodeId& node) {
  const auto is_it = [&node](const auto& one) { return one.node == node; };
  if (std::ranges::any_of(state.voters(), is_it))
    return true;
  return state.plan() != nullptr && std::ranges::any_of(state.plan()->founders, is_it);
}

}  // namespace

gossip::Seeds PeerCache::seeds(const Now& now, const Observation& observed) {
  const AgentConfig& config = observed.config;
  gossip::Seeds seeds;
  for (const std::string& address : observed.listing.listed(now)) {
    // Every instance of an app has the same host ports, because the Flux specification fixes them.
    if (address != config.address)
      seeds.endpoints.push_back({address, config.ports.gossip});
  }
  for (const Peer& peer : observed.state.peers) {
    const Endpoint endpoint{peer.address, peer.gossip_port};
    const bool known = contains(seeds.endpoints, endpoint);
    if (!known && peer.address != config.address)
      seeds.endpoints.push_back(endpoint);
  }
  // This volume may be a copy. Then the original still answers where this volume was used last, and
  // this node must not start etcd.
  for (const KnownVoter& voter : observed.state.voters()) {
    const bool elsewhere =
        voter.node == observed.self() && !voter.address.empty() && voter.address != config.address;
    const Endpoint endpoint{voter.address, config.ports.gossip};
    if (elsewhere && !contains(seeds.endpoints, endpoint))
      seeds.endpoints.push_back(endpoint);
  }
  return seeds;
}

// Once a node is heard, the nodes that gossip knows replace the saved ones. Voters and founders
// stay: their etcd may hold the only notice that the cluster was recovered elsewhere. All stay
// while the cluster is out of reach, because they may have better copies of the database.
void PeerCache::tick(const Now& now, const Observation& observed, Effects& out) {
  if (now.boot < saved_at_ + kSavePeersEvery)
    return;
  const auto& members = observed.gossip.members();
  std::vector<Peer> peers;
  bool heard = false;
  for (const auto& [id, member] : members) {
    heard = heard || member.state == gossip::State::kAlive;
    if (members.size() > kMaxPeers && gossip::is_gone(member.state) &&
        !is_voter_or_founder(observed.state, id))
      continue;
    if (peers.size() < kMaxPeers)
      peers.push_back({id, member.info.address, member.info.ports.gossip});
  }
  for (const Peer& peer : observed.state.peers) {
    const bool is_stranded = observed.state.has_met_database && !observed.view.list_is_current(now);
    const bool stays = is_stranded || is_voter_or_founder(observed.state, peer.id);
    if (!members.contains(peer.id) && stays && peers.size() < kMaxPeers)
      peers.push_back(peer);
  }
  if (!heard || peers == observed.state.peers)
    return;
  saved_at_ = now.boot;
  NodeState next = observed.state;
  next.peers = std::move(peers);
  out.become(std::move(next));
}

}  // namespace fluxpg::supervisor
