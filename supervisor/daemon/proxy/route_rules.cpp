#include "supervisor/daemon/proxy/route_rules.hpp"

#include <fluxpg/contract.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "base/endpoint.hpp"
#include "base/names.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kStandbysFollow = seconds(5);  // a new primary

const char* state_name(ServerState state) {
  return name_of(state, {"unknown", "down", "standby", "primary"});
}

std::string routed_address(const std::string& name, const std::string& self,
                           const std::map<std::string, std::string>& addresses) {
  if (name == self)
    return "own";
  const auto found = addresses.find(name);
  return found != addresses.end() && is_ipv4(found->second) ? found->second : "-";
}

}  // namespace

std::string to_json(const RouteReport& r) {
  // Without it, the clients of a pool of 0.4.0 would not keep their sessions.
  constexpr int kPoolVersion = 2;
  const nlohmann::json value{
      {"name", r.name},    {"state", state_name(r.state)}, {"max_connections", r.max_connections},
      {"hold", r.hold},    {"drained", r.drained},         {"pool", kPoolVersion},
      {"pinned", r.pinned}};
  return value.dump();
}

RouteReport route_report_from_json(const std::string& text) {
  try {
    const auto value = nlohmann::json::parse(text);
    const auto count = [&value](const char* key) { return value.value(key, std::uint64_t{0}); };
    RouteReport report{value.value("name", ""), ServerState::kUnknown, count("max_connections"),
                       count("hold"),           count("drained"),      count("pinned")};
    for (const ServerState state :
         {ServerState::kDown, ServerState::kStandby, ServerState::kPrimary}) {
      if (value.value("state", "") == state_name(state))
        report.state = state;
    }
    return report;
  } catch (const nlohmann::json::exception&) {
    return {};
  }
}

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
    if (report.hold != 0 && std::exchange(hold_, report.hold) != report.hold)
      hold_since_ = now;
    if (report.hold != 0 && now - hold_since_ < kLongestHold)
      route.mode = Mode::kHold, route.hold = hold_;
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

bool leaves_primary(const ClientRoute& before, const ClientRoute& now) {
  using Mode = ClientRoute::Mode;
  if (before.mode == Mode::kHold || now.mode == Mode::kHold || before.mode == Mode::kWait)
    return false;
  if (now.mode == Mode::kWait)
    return true;
  if (before.primary.empty() || now.primary.empty())
    return false;  // that etcd cannot be read says nothing about the primary
  return now.primary != before.primary || (before.mode == Mode::kUse && now.mode == Mode::kCheck);
}

bool lags_behind(const std::optional<supervisor::Vitals>& vitals, Duration max_lag) {
  return vitals && vitals->lag_seconds.value_or(0) > to_seconds(max_lag);
}

bool all_drained(const std::vector<RouteNode>& nodes, std::uint64_t hold) {
  return std::ranges::all_of(nodes, [hold](const RouteNode& node) {
    return !node.current || node.report.drained == hold;
  });
}

std::string route_command(const ClientRoute& route, const std::string& self,
                          const std::map<std::string, std::string>& addresses) {
  return std::string("route ") +
         name_of(route.mode,
                 {FLUXPG_ROUTE_USE, FLUXPG_ROUTE_CHECK, FLUXPG_ROUTE_WAIT, FLUXPG_ROUTE_HOLD}) +
         " " + routed_address(route.primary, self, addresses) + " " +
         routed_address(route.reader, self, addresses);
}

}  // namespace fluxpg::daemon
