#include "supervisor/core/postgres/failover/departures.hpp"

#include <algorithm>

#include "supervisor/core/interface/node_name.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kDeparturesLookEvery = seconds(2);

// Dead nodes can share a name with a live one, after a lost disk or as its twins.
bool has_live_bearer(const Observation& observed, const std::string& name) {
  const auto bears_it = [&name](const auto& other) {
    return !gossip::is_gone(other.second.state) && other.second.info.name == name;
  };
  return name == observed.config.name || std::ranges::any_of(observed.gossip.members(), bears_it);
}

bool is_etcd_member(const Observation& observed, const NodeId& node) {
  return std::ranges::any_of(observed.view.bindings(),
                             [&node](const auto& bound) { return bound.second.node == node; });
}

bool may_come_back(const Now& now, const Observation& observed, const gossip::MemberView& node) {
  const MembershipSettings& rules = observed.config.rules;
  const bool may_be_hidden =
      observed.config.listing.from_nodes && node.info.stopping && !node.info.leaving;
  if (now.boot - node.since < (may_be_hidden ? rules.listed_grace : rules.dead_for_unlisted))
    return true;
  const bool is_unlisted =
      observed.presence_of_dead(now, node.info.id) == discovery::Presence::kUnlisted;
  return !is_unlisted && !node.info.leaving;
}

bool is_gone_for_good(const Now& now, const Observation& observed, const FailoverKeys& keys,
                      const std::string& name) {
  const auto has_seat = [&name](const auto& bound) { return bound.second.name == name; };
  if (keys.patroni_knows(name) || has_live_bearer(observed, name) ||
      std::ranges::any_of(observed.view.bindings(), has_seat))
    return false;
  bool is_remembered = false;
  for (const auto& [id, node] : observed.gossip.members()) {
    if (node.info.name != name)
      continue;
    if (may_come_back(now, observed, node))
      return false;
    is_remembered = true;
  }
  if (is_remembered)
    return true;
  // Gossip forgets the dead when all daemons restart. Then only the name tells the address.
  const auto is_its_address = [&name](const std::string& address) {
    return name_for(address) == name;
  };
  return observed.listing.can_detect_absence(now) &&
         std::ranges::none_of(observed.listing.listed(now), is_its_address);
}

// If the node returned without its key, it would not know that it must stay away from a former
// primary.
bool has_needed_fence(const Now& now, const Observation& observed, const FailoverKeys& keys,
                      const std::string& name) {
  const record::PatroniCluster& patroni = keys.cluster();
  const auto may_still_commit = [&](const std::string& fenced) {
    return !patroni.member(fenced).replica && fenced != patroni.primary &&
           !is_gone_for_good(now, observed, keys, fenced);
  };
  return std::ranges::any_of(keys.promise_of(name).fenced, may_still_commit);
}

}  // namespace

void Departures::take_keys(const Now& now, const Observation& observed, const FailoverKeys& keys) {
  if (!observed.view.keys_are_current(now))
    return;
  nodes_.clear();
  for (const auto& [id, node] : observed.gossip.members()) {
    if (!gossip::is_gone(node.state) || is_etcd_member(observed, id))
      continue;
    if (keys.has_departed(node.info.name) || has_live_bearer(observed, node.info.name))
      nodes_.insert(id);
  }
  slot_holders_.clear();
  if (keys.cluster().primary != observed.config.name)
    return;
  for (const std::string& name : keys.cluster().slot_holders()) {
    if (keys.has_departed(name))
      slot_holders_.push_back(name);
  }
}

void Departures::tick(const Now& now, const Observation& observed, const FailoverKeys& keys,
                      bool is_remover, Effects& out) {
  if (now.boot < next_look_)
    return;
  next_look_ = now.boot + kDeparturesLookEvery;
  awaits_list_ = false;
  const bool is_paused = observed.view.paused() || observed.view.patroni_paused();
  if (!is_remover || is_paused || !observed.view.keys_are_current(now))
    return;
  for (const std::string& name : keys.names()) {
    if (has_live_bearer(observed, name))
      continue;
    awaits_list_ = true;
    if (!is_gone_for_good(now, observed, keys, name) || has_needed_fence(now, observed, keys, name))
      continue;
    out.ask_own(ViewChange{}, keys.delete_promise(observed.config.app, name), kDeparturesLookEvery);
  }
}

// The planner tells about the members of etcd.
void Departures::describe(const Now& now, const Observation& observed, const FailoverKeys& keys,
                          NodeStatus& out) {
  for (const auto& [id, node] : observed.gossip.members()) {
    const std::string& name = node.info.name;
    if (keys.has_departed(name) || has_live_bearer(observed, name) || is_etcd_member(observed, id))
      continue;
    const std::string waits_for =
        may_come_back(now, observed, node)
            ? "it to come back, or to stay unlisted: " + observed.describe_presence(now, id)
            : "Patroni and the remover to release it";
    out.doing.push_back(wait_about(name, "clean-up of " + name, waits_for, now.boot - node.since));
  }
}

}  // namespace fluxpg::supervisor
