#include "supervisor/core/observation/gone.hpp"

#include <algorithm>
#include <ranges>

namespace fluxpg::supervisor {

namespace {

constexpr Duration kCopyIsHeardFor = seconds(15);

// A copy that names another cluster, or none, may have gone on without this one.
bool copy_of_ours_answers_at(const Now& now, const Observation& observed,
                             const std::string& address) {
  const auto is_there = [&](const gossip::MemberView& member) {
    return member.elsewhere && member.elsewhere->address == address &&
           member.elsewhere->cluster == observed.state.cluster() &&
           member.last_elsewhere != TimePoint{} &&
           now.boot - member.last_elsewhere < kCopyIsHeardFor;
  };
  return observed.state.cluster() != ClusterId{} &&
         std::ranges::any_of(observed.gossip.members() | std::views::values, is_there);
}

// Since when another node has answered at the address. A twin answers no ping.
std::optional<TimePoint> address_taken_since(const Observation& observed, const NamedNode& node) {
  if (node.address == observed.config.address)
    return observed.started;
  for (const auto& [id, other] : observed.gossip.members()) {
    const bool answers = observed.alive(id) && other.last_answer != TimePoint{};
    if (id != node.id && answers && other.info.address == node.address)
      return other.since;
  }
  return std::nullopt;
}

std::optional<Gone> gone_by_list(const Now& now, const Observation& observed, const NamedNode& node,
                                 TimePoint silent) {
  if (observed.config.listing.from_nodes)
    return std::nullopt;
  // A node whose address is unknown may have any row.
  if (node.address.empty() && !silent_rows(now, observed).empty())
    return std::nullopt;
  const Duration window = gone_after(observed.config);
  const TimePoint earliest = std::max(silent, observed.listing.perhaps_listed_at(node.address));
  const auto omitted = observed.omissions.since(now.boot, node.address, earliest, window);
  return omitted ? std::optional(Gone{*omitted, *omitted + window}) : std::nullopt;
}

}  // namespace

TimePoint last_heard(const gossip::MemberView& member) {
  const TimePoint returned = member.state == gossip::State::kAlive ? member.since : TimePoint{};
  return std::max({member.last_answer, member.last_indirect, member.last_ping, returned});
}

bool is_heard(const Now& now, const Observation& observed, const NodeId& node) {
  return observed.alive(node) || observed.reachable_only_through_etcd(now, node);
}

TimePoint silent_since(const Observation& observed, const NodeId& node) {
  const gossip::MemberView* member = observed.heard(node);
  const TimePoint by_gossip = member == nullptr ? observed.started : member->since;
  return std::max(by_gossip, observed.liveness.last_answer(node));
}

std::optional<Gone> gone(const Now& now, const Observation& observed, const NamedNode& node) {
  if (is_heard(now, observed, node.id))
    return std::nullopt;
  const TimePoint silent = silent_since(observed, node.id);
  const gossip::NodeInfo* info = observed.info(node.id);
  const bool has_left = info != nullptr && info->leaving && !info->member;
  if (has_left || observed.omissions.is_declared(node.address, silent))
    return Gone{silent, silent, true};
  // Its volumes may have moved to another address, from where it would call.
  const TimePoint has_not_called = silent + observed.config.listing.absence_window;
  const auto taken = address_taken_since(observed, node);
  if (taken && now.boot >= has_not_called)
    return Gone{*taken, has_not_called, true};
  return gone_by_list(now, observed, node, silent);
}

NamedNode bearer_of(const Observation& observed, const std::string& name) {
  if (name == observed.config.name)
    return {observed.self(), name, observed.config.address};
  const gossip::MemberView* newest = nullptr;
  const auto rank = [&observed](const gossip::MemberView& member) {
    return std::pair(observed.alive(member.info.id), member.since);
  };
  for (const auto& [id, member] : observed.gossip.members()) {
    const bool bears_it = member.info.name == name && standing_of(member.info) != Standing::kTwin;
    if (bears_it && (newest == nullptr || rank(member) > rank(*newest)))
      newest = &member;
  }
  if (newest != nullptr)
    return {newest->info.id, name, newest->info.address};
  // Gossip forgets the dead when all daemons restart.
  for (const auto& [member, binding] : observed.view.bindings()) {
    if (binding.name == name)
      return {binding.node, name, binding.address};
  }
  return {{}, name, ""};
}

bool answers_at(const Observation& observed, const std::string& address) {
  const auto is_there = [&](const auto& other) {
    return other.second.info.address == address && observed.alive(other.first);
  };
  return address == observed.config.address ||
         std::ranges::any_of(observed.gossip.members(), is_there);
}

std::vector<std::string> silent_rows(const Now& now, const Observation& observed) {
  std::vector<std::string> rows;
  for (const std::string& address : observed.listing.listed(now)) {
    const bool is_listed = observed.listing.presence(now, address) == discovery::Presence::kListed;
    const bool answers =
        answers_at(observed, address) || copy_of_ours_answers_at(now, observed, address);
    if (is_listed && !answers)
      rows.push_back(address);
  }
  return rows;
}

bool is_stranger(const Observation& observed, const std::string& address) {
  const auto had_it = [&address](const auto& other) {
    return other.second.info.address == address;
  };
  return address != observed.config.address &&
         std::ranges::none_of(observed.gossip.members(), had_it) &&
         std::ranges::count(observed.state.peers, address, &Peer::address) == 0;
}

}  // namespace fluxpg::supervisor
