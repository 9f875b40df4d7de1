#include "supervisor/core/observation/observation.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

using gossip::State;

namespace {
// Gossip may skip the pings to a live member for some seconds.
constexpr Duration kAnswersNow = seconds(15);
constexpr Duration kEtcdAnswersNow = seconds(12);  // asked every 2 s, and some may go wrong
}  // namespace

bool Observation::has_no_etcd_data() const {
  if (!host_known || state.member() || state.restore_order() != nullptr)
    return false;
  if (!host.unreadable.empty())
    return false;
  return !host.etcd_data || state.started_plan() != nullptr;
}

const gossip::MemberView* Observation::heard(const NodeId& node) const {
  const auto found = gossip.members().find(node);
  return found == gossip.members().end() ? nullptr : &found->second;
}

const gossip::NodeInfo* Observation::info(const NodeId& node) const {
  if (node == self())
    return &gossip.self();
  const auto* other = heard(node);
  return other == nullptr ? nullptr : &other->info;
}

bool Observation::alive(const NodeId& node) const {
  if (node == self())
    return true;
  const auto* other = heard(node);
  return other != nullptr && !gossip::is_gone(other->state);
}

Standing Observation::standing(const NodeId& node) const {
  const gossip::NodeInfo* known = info(node);
  return known == nullptr ? Standing::kEligible : standing_of(*known);
}

bool Observation::votes(const NodeId& node) const {
  const auto is_its_seat = [&](const etcd::Member& member) {
    return !member.learner && node_of(member.id) == node;
  };
  return view.has_list() && std::ranges::any_of(view.list().members, is_its_seat);
}

bool Observation::is_our_primary(const gossip::NodeInfo& node) const {
  const bool is_foreign = node.cluster && state.cluster() && node.cluster != state.cluster();
  return !is_foreign && node.postgres_role == to_text(PostgresRole::kPrimary);
}

bool Observation::cluster_has_primary() const {
  const auto leads = [this](const auto& other) {
    return alive(other.first) && is_our_primary(other.second.info);
  };
  return postgres.role == PostgresRole::kPrimary || std::ranges::any_of(gossip.members(), leads);
}

bool Observation::reachable_only_through_etcd(const Now& now, const NodeId& node) const {
  if (alive(node))
    return false;
  const gossip::MemberView* other = heard(node);
  const TimePoint answered = liveness.last_answer(node);
  return answered != TimePoint{} && now.boot - answered < kEtcdAnswersNow &&
         (other == nullptr || answered > other->since);
}

bool Observation::hears_majority(const Now& now) const {
  const verdict::Electorate electorate = view.electorate();
  const auto heard = std::ranges::count_if(electorate.voters, [&](MemberId voter) {
    const NodeId node = node_of(voter);
    return alive(node) || reachable_only_through_etcd(now, node);
  });
  return static_cast<std::size_t>(heard) >= electorate.majority();
}

NodeId Observation::node_of(MemberId member) const {
  const auto found = view.bindings().find(member);
  return found == view.bindings().end() ? NodeId{} : found->second.node;
}

MemberId Observation::own_member() const {
  if (!view.own() || !view.has_list())
    return MemberId{};
  const MemberId id = view.own()->header.member;
  return view.find(id) == nullptr ? MemberId{} : id;
}

std::string Observation::name_of(MemberId member) const {
  if (const auto* listed = view.find(member); listed != nullptr && !listed->name.empty())
    return listed->name;
  const auto bound = view.bindings().find(member);
  if (bound != view.bindings().end() && !bound->second.name.empty())
    return bound->second.name;
  return to_text(member);
}

std::map<MemberId, std::string> Observation::names() const {
  std::map<MemberId, std::string> result;
  if (!view.has_list())
    return result;
  for (const etcd::Member& member : view.list().members)
    result[member.id] = name_of(member.id);
  return result;
}

std::string Observation::name_of(const NodeId& node) const {
  const auto* known = info(node);
  return known == nullptr || known->name.empty() ? short_text(node) : known->name;
}

std::string Observation::address_of(const NodeId& node) const {
  if (const auto* known = info(node); known != nullptr)
    return known->address;
  for (const auto& [member, binding] : view.bindings()) {
    if (binding.node == node)
      return binding.address;
  }
  return "";
}

discovery::Presence Observation::presence(const Now& now, const NodeId& node) const {
  const std::string address = address_of(node);
  if (address.empty())
    return discovery::Presence::kUnknown;
  return node_at_same_address(now, node) != nullptr ? discovery::Presence::kUnlisted
                                                    : listing.presence(now, address);
}

discovery::Presence Observation::presence_of_dead(const Now& now, const NodeId& node) const {
  const std::string address = address_of(node);
  const discovery::Presence usual = presence(now, node);
  if (address.empty() || usual == discovery::Presence::kUnlisted)
    return usual;
  return listing.presence(now, address, config.listing.eviction_window());
}

std::string Observation::describe_presence(const Now& now, const NodeId& node) const {
  const std::string address = address_of(node);
  if (address.empty())
    return "its address is unknown";
  if (const auto* other = node_at_same_address(now, node))
    return "another node (" + short_text(other->id) + ") lives at its address " + address + " now";
  return listing.describe(now, address, config.listing.eviction_window());
}

const gossip::NodeInfo* Observation::node_at_same_address(const Now& now,
                                                          const NodeId& node) const {
  // After a restart of all daemons, gossip may not know the dead node. Then etcd has its address,
  // and all nodes have the same ports.
  const gossip::NodeInfo* dead = info(node);
  const Endpoint place{address_of(node),
                       dead == nullptr ? config.ports.gossip : dead->ports.gossip};
  if (place.address.empty() || alive(node))
    return nullptr;
  for (const auto& [id, member] : gossip.members()) {
    const bool answers =
        member.state == State::kAlive && now.boot - member.last_answer < kAnswersNow;
    // If the node at that address is an etcd member, the address is its own, and the dead node
    // announced a wrong one.
    if (id != node && answers && !member.info.member && member.info.gossip_endpoint() == place)
      return &member.info;
  }
  return nullptr;
}

std::vector<const gossip::NodeInfo*> Observation::with_etcd() const {
  std::vector<const gossip::NodeInfo*> result;
  for (const auto& [id, member] : gossip.members()) {
    if (member.state == State::kAlive && member.info.member && member.info.cluster)
      result.push_back(&member.info);
  }
  return result;
}

std::vector<const gossip::NodeInfo*> Observation::members_of_other_clusters() const {
  std::vector<const gossip::NodeInfo*> result = with_etcd();
  std::erase_if(result,
                [this](const gossip::NodeInfo* info) { return info->cluster == state.cluster(); });
  return result;
}

std::string Observation::peer_url(const gossip::NodeInfo& node) const {
  return "https://" + host_name(node.id) + ":" + std::to_string(node.ports.etcd_peer);
}

RunEtcd Observation::own_etcd() const {
  RunEtcd run;
  run.name = config.name;
  run.peer_url = peer_url(gossip.self());
  run.client_url =
      "https://" + host_name(self()) + ":" + std::to_string(gossip.self().ports.etcd_client);
  run.initial_cluster = {{run.name, run.peer_url}};
  return run;
}

EtcdTarget Observation::etcd_of(const gossip::NodeInfo& node) {
  return {false, Endpoint{node.address, node.ports.etcd_client}, host_name(node.id)};
}

std::optional<EtcdTarget> Observation::etcd_of(MemberId member, const NodeId& node) const {
  if (const gossip::NodeInfo* known = info(node); known != nullptr)
    return etcd_of(*known);
  const std::string address = address_of(node);
  if (address.empty())
    return std::nullopt;
  const etcd::Member* listed = view.find(member);
  const auto url = listed == nullptr || listed->client_urls.empty()
                       ? std::nullopt
                       : endpoint_of_url(listed->client_urls.front());
  return EtcdTarget{false, {address, url ? url->port : config.ports.etcd_client}, host_name(node)};
}

bool succeeds(const gossip::NodeInfo& node, const std::string& system_id, std::uint32_t timeline) {
  if (!node.predecessor || node.predecessor->system_id != system_id || node.system_id == system_id)
    return false;
  return timeline <= node.predecessor->timeline;
}

record::PatroniCluster patroni_keys_in(const std::string& app, const etcd::RangeResult& range) {
  record::PatroniCluster cluster;
  const std::size_t prefix = record::patroni_prefix(app).size();
  for (const etcd::KeyValue& kv : range.kvs)
    cluster.take(std::string_view(kv.key).substr(prefix), kv.value, kv.mod_revision);
  return cluster;
}

}  // namespace fluxpg::supervisor
