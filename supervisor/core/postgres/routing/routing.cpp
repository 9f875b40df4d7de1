#include "supervisor/core/postgres/routing/routing.hpp"

#include <format>

namespace fluxpg::supervisor {

namespace {

using RouteMode = ClientRoute::Mode;
constexpr Duration kRouteIsDecidedEvery = milliseconds(900);
constexpr Duration kServerIsWatchedFor = seconds(45);  // longer than an expiry of the leader key
constexpr Duration kHoldIsShownFor = seconds(2);       // the journal looks once a second

// A node keeps its name when it moves, so the name does not tell. Patroni's key comes first. It
// outlasts a node's daemon, and gossip may have the address of a copied volume.
std::string address_called(const Observation& observed, const record::PatroniCluster* patroni,
                           const std::string& name) {
  if (patroni != nullptr && !patroni->member(name).address.empty())
    return patroni->member(name).address;
  std::string address;
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.info.name == name && (address.empty() || observed.alive(id)))
      address = member.info.address;
  }
  return address;
}

}  // namespace

void Routing::take(const ServerSeen& seen) {
  server_ = seen;
  if (seen.state == ServerState::kDown || seen.state == ServerState::kStandby)
    hold_ = 0;
}

void Routing::take(const Now& now, const PrimaryWillStop& stop, Effects& out) {
  hold_ = static_cast<std::uint64_t>(unix_ms(now.wall));
  holds_since_ = now.boot;
  drains_until_ = now.boot + stop.waits_at_most;
  out.info("The primary will stop, so all nodes hold new transactions.");
  take(server_);  // a server that is down already has nothing to hold
}

RouteReport Routing::report(const Now& now) const {
  const bool holds = now.boot - holds_since_ <= RouteChooser::kLongestHold;
  return {config_->name,     server_.state, server_.max_connections,
          holds ? hold_ : 0, drained_,      pinned_};
}

// An old report still counts for its hold, because a container stops the daemon first.
std::vector<RouteNode> Routing::gather() const {
  std::vector<RouteNode> nodes;
  for (const auto& [id, report] : view_->parts<RouteReport>(kReportIsKeptFor)) {
    const bool is_self = id == view_->self();
    if (!is_self && report->name == config_->name)
      continue;
    const NodeView* node = view_->node(id);
    const bool is_alive = node != nullptr && node->state == gossip::State::kAlive;
    const bool is_current = is_self || (is_alive && view_->part_of<RouteReport>(id) != nullptr);
    nodes.push_back({*report, is_self, is_current, view_->vitals_of(id),
                     node == nullptr ? 0 : node->link.rtt_ms});
  }
  return nodes;
}

void Routing::decide(const Now& now, const Observation& observed,
                     const record::PatroniCluster& patroni, bool has_news, Effects& out) {
  const bool is_regular = now.boot >= decides_at_;
  if (!is_regular && !has_news && leader_ == view_->leader() && now.boot < drains_until_)
    return;
  if (is_regular)
    decides_at_ = now.boot + kRouteIsDecidedEvery;
  leader_ = view_->leader();
  const std::vector<RouteNode> nodes = gather();

  SetRoute next{chooser_.choose(now.boot, leader_, nodes)};
  for (const std::string& name : {next.route.primary, next.route.reader}) {
    if (!name.empty())
      next.addresses[name] = address_called(observed, leader_ ? &patroni : nullptr, name);
  }
  set_route(now, std::move(next), out);

  leader_watch_ = route().mode == RouteMode::kUse ? LeaderWatch::kCalm : LeaderWatch::kClientsWait;
  for (const RouteNode& node : nodes) {
    if (node.current && node.report.state == ServerState::kPrimary && node.report.name != leader_)
      leader_watch_ = LeaderWatch::kOutdated;
    // A node that cannot read the leader key holds no clients, but must not report a failover.
    if (node.current && node.report.hold != 0) {
      held_by_ = node.report.name;
      held_at_ = now.boot;
    }
    if (node.self && is_regular && route().mode == RouteMode::kUse &&
        lags_behind(node.vitals, config_->replica_max_lag))
      out.push(EndIdleReaders{});
  }
  let_primary_stop(now, nodes, out);
}

void Routing::set_route(const Now& now, SetRoute next, Effects& out) {
  const bool has_changed = next.route != set_.route;
  if (has_changed)
    changed_at_ = now.boot;
  if (next != set_)
    out.push(next);
  set_ = std::move(next);
  if (route().mode == RouteMode::kHold) {
    held_by_ = route().primary;
    held_at_ = now.boot;
  }
  const bool closely =
      route().mode != RouteMode::kUse && now.boot - changed_at_ < kServerIsWatchedFor;
  if (has_changed || closely != watches_closely_)
    out.push(WatchServer{closely});
  watches_closely_ = closely;
}

void Routing::let_primary_stop(const Now& now, const std::vector<RouteNode>& nodes, Effects& out) {
  if (drains_until_ == kNever)
    return;
  const bool is_drained = hold_ == 0 || all_drained(nodes, hold_);
  if (!is_drained && now.boot < drains_until_)
    return;
  drains_until_ = kNever;
  const char* why = is_drained ? "the pools have no transaction left"
                               : "a long transaction is ended, or a node did not answer";
  out.info(std::format("The primary stops after {} ms: {}.", to_ms(now.boot - holds_since_), why));
  out.push(LetPrimaryStop{});
}

void Routing::describe(const Now& now, NodeStatus& status) const {
  if (now.boot - held_at_ <= kHoldIsShownFor)
    status.held_by = held_by_;
  if (route().mode == RouteMode::kHold)
    status.doing.push_back(wait_about(route().primary, "holding new transactions",
                                      "the planned stop of " + route().primary));
}

}  // namespace fluxpg::supervisor
