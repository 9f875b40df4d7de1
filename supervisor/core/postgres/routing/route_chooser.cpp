#include "supervisor/core/postgres/routing/route_chooser.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace fluxpg::supervisor {

namespace {

constexpr Duration kStandbysFollow = seconds(5);  // a new primary

}  // namespace

ClientRoute RouteChooser::choose(TimePoint now, const std::optional<std::string>& leader,
                                 const std::vector<RouteNode>& nodes) {
  using Mode = ClientRoute::Mode;
  ClientRoute route{leader && leader->empty() ? Mode::kWait : Mode::kCheck, leader.value_or("")};
  const RouteNode* holder = nullptr;
  for (const RouteNode& node : nodes) {  // after a lost disk, two nodes have one name
    if (node.report.name == route.primary && (holder == nullptr || node.current))
      holder = &node;
  }
  if (holder != nullptr) {
    const RouteReport& report = holder->report;
    if (holder->current && report.state != ServerState::kUnknown)
      route.mode = report.state == ServerState::kPrimary ? Mode::kUse : Mode::kWait;
    // A hold outlasts its node's daemon, because a container stops the daemon first.
    if (report.hold != 0 && report.hold != hold_) {
      hold_ = report.hold;
      hold_since_ = now;
    }
    if (report.hold != 0 && now - hold_since_ < kLongestHold) {
      route.mode = Mode::kHold;
      route.hold = hold_;
    }
  }
  if (route.primary.empty() || (holder != nullptr && route.mode != Mode::kUse))
    no_primary_at_ = now;
  choose_reader(nodes, now - no_primary_at_ > kStandbysFollow);
  route.reader = reader_;
  return route;
}

// There is one reader, and it changes rarely, so that a request to cancel and the workers of
// pg_dump reach the same server.
void RouteChooser::choose_reader(const std::vector<RouteNode>& nodes, bool has_primary) {
  const auto rank = [this](const RouteNode& node) {
    return std::tuple(!node.self, node.report.name != reader_, node.rtt_ms);
  };
  const RouteNode* best = nullptr;
  const std::set<std::string> were_late = std::exchange(late_, {});
  for (const RouteNode& node : nodes) {
    if (!node.current || node.report.state != ServerState::kStandby || !node.vitals ||
        !node.vitals->answers)
      continue;
    const bool measured = node.vitals->lag_seconds || node.vitals->streams;
    if (measured ? lags_behind(node.vitals, max_lag_) : were_late.contains(node.report.name)) {
      late_.insert(node.report.name);
      continue;
    }
    // Without a primary no standby streams, and reads go on where they were.
    if ((node.vitals->streams || !has_primary) && (best == nullptr || rank(node) < rank(*best)))
      best = &node;
  }
  reader_ = best == nullptr ? "" : best->report.name;
}

bool lags_behind(const std::optional<Vitals>& vitals, Duration max_lag) {
  return vitals && vitals->lag_seconds.value_or(0) > to_seconds(max_lag);
}

bool all_drained(const std::vector<RouteNode>& nodes, std::uint64_t hold) {
  return std::ranges::all_of(nodes, [hold](const RouteNode& node) {
    return !node.current || node.report.drained == hold;
  });
}

}  // namespace fluxpg::supervisor
