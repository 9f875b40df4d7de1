// Decides where this node's HAProxy sends new connections.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "supervisor/core/interface/vitals.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"

namespace fluxpg::daemon {

constexpr const char* kRouteTopic = "route";

// A node's bulletin.
struct RouteReport {
  std::string name;
  ServerState state = ServerState::kUnknown;
  std::uint64_t max_connections = 0;
  std::uint64_t hold = 0;     // the number of its request to hold new transactions; 0: none
  std::uint64_t drained = 0;  // the hold for which its pool has closed all sessions
  std::uint64_t pinned = 0;   // PoolProcess::pinned_at_limit()
  bool operator==(const RouteReport&) const = default;
};
std::string to_json(const RouteReport& report);
RouteReport route_report_from_json(const std::string& text);  // a malformed text has no name

struct RouteNode {
  RouteReport report;
  bool self = false;
  bool current = true;  // the node is alive, and its report is fresh
  std::optional<supervisor::Vitals> vitals = {};
  std::uint32_t rtt_ms = 0;
};

struct ClientRoute {
  enum class Mode : std::uint8_t {
    kUse,    // `primary` holds the leader key, and takes writes
    kCheck,  // HAProxy asks the Patroni of `primary`, or of all nodes if that is empty
    kWait,   // there is no primary
    kHold,   // the primary will stop, and its sessions may go on until then
  } mode = Mode::kCheck;
  std::string primary = {};
  std::string reader = {};  // empty: the primary
  std::uint64_t hold = 0;
  bool operator==(const ClientRoute&) const = default;
};

class RouteChooser {
 public:
  static constexpr Duration kLongestHold = seconds(15);

  explicit RouteChooser(Duration max_lag) : max_lag_(max_lag) {}
  // `leader` holds Patroni's leader key. Empty: no node does. nullopt: the key cannot be read.
  ClientRoute choose(TimePoint now, const std::optional<std::string>& leader,
                     const std::vector<RouteNode>& nodes);

 private:
  void choose_reader(const std::vector<RouteNode>& nodes, bool has_primary);

  Duration max_lag_;
  std::string reader_;
  std::set<std::string> late_;  // remembered, because no lag is known without a primary
  TimePoint no_primary_at_{};
  std::uint64_t hold_ = 0;
  TimePoint hold_since_{};
};

// True if the primary of `before` has stopped, has fallen silent or has a successor. A planned stop
// is not meant.
bool leaves_primary(const ClientRoute& before, const ClientRoute& now);
bool lags_behind(const std::optional<supervisor::Vitals>& vitals, Duration max_lag);
// True if no live node's pool has a session on the primary any more.
bool all_drained(const std::vector<RouteNode>& nodes, std::uint64_t hold);
// The command for database/proxy/route.lua. `addresses`: see NodeStatus.
std::string route_command(const ClientRoute& route, const std::string& self,
                          const std::map<std::string, std::string>& addresses);

}  // namespace fluxpg::daemon
