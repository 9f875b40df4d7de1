#include "supervisor/core/view/nodes.hpp"

#include "supervisor/core/observation/last_known_voters.hpp"

namespace fluxpg::supervisor {

namespace {

NodeView view_of(const Observation& observed, const NodeId& id) {
  NodeView node{.id = id, .state = gossip::State::kDead};
  const gossip::NodeInfo* info = id ? observed.info(id) : nullptr;
  if (info == nullptr)
    return node;
  const gossip::MemberView* heard = observed.heard(id);
  node.name = info->name;
  node.endpoint = info->gossip_endpoint();
  node.incarnation = info->incarnation;
  node.state = heard == nullptr ? gossip::State::kAlive : heard->state;
  node.cluster = info->cluster;
  if (node.lives())
    node.patroni_role = postgres_role_from_text(info->postgres_role);
  const auto own_links = observed.gossip.links().find(observed.self());
  if (own_links != observed.gossip.links().end() && own_links->second.to.contains(id))
    node.link = own_links->second.to.at(id);
  return node;
}

}  // namespace

std::vector<Seat> seats_of(const Observation& observed) {
  std::vector<Seat> seats;
  const auto add = [&](MemberId member, EtcdRole role) {
    const NodeId bound = observed.node_of(member);
    // The keys cannot be read without a majority.
    const KnownVoter* known = bound ? nullptr : find(observed.state.voters(), member);
    seats.push_back({member, role, known == nullptr ? bound : known->node});
  };
  if (observed.view.has_list()) {
    for (const etcd::Member& member : observed.view.list().members)
      add(member.id, member.learner ? EtcdRole::kLearner : EtcdRole::kVoter);
  } else {
    for (const KnownVoter& voter : observed.state.voters())
      add(voter.member, EtcdRole::kVoter);
  }
  return seats;
}

std::vector<NodeView> nodes_of(const Observation& observed) {
  std::vector<NodeView> nodes;
  nodes.reserve(observed.gossip.members().size() + 1);
  nodes.push_back(view_of(observed, observed.self()));
  for (const auto& [id, member] : observed.gossip.members()) {
    if (!gossip::is_gone(member.state))
      nodes.push_back(view_of(observed, id));
  }
  for (const Seat& seat : seats_of(observed)) {
    auto node = std::ranges::find(nodes, seat.node, &NodeView::id);
    if (node == nodes.end() || !seat.node)
      node = nodes.insert(nodes.end(), view_of(observed, seat.node));
    node->role = seat.role;
    if (node->name.empty())
      node->name = observed.name_of(seat.member);
  }
  return nodes;
}

ClusterId cluster_of(const Observation& observed) {
  if (observed.state.cluster() || !observed.view.has_list())
    return observed.state.cluster();
  return observed.view.list().header.cluster;
}

std::set<std::string> node_slots(const record::PatroniCluster& patroni) {
  std::vector<std::string> names = patroni.slot_holders();
  for (const auto& [name, member] : patroni.members)
    names.push_back(name);
  for (std::string& name : names)
    std::ranges::replace(name, '-', '_');  // a slot's name cannot have a hyphen
  return {names.begin(), names.end()};
}

}  // namespace fluxpg::supervisor
