// Decides where this node's HAProxy sends new connections.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "supervisor/core/interface/routing.hpp"
#include "supervisor/core/interface/vitals.hpp"

namespace fluxpg::supervisor {

struct RouteNode {
  RouteReport report;
  bool self = false;
  bool current = true;  // the node is alive, and its report is fresh
  std::optional<Vitals> vitals = {};
  std::uint32_t rtt_ms = 0;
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

bool lags_behind(const std::optional<Vitals>& vitals, Duration max_lag);
// True if no live node's pool has a session on the primary any more.
bool all_drained(const std::vector<RouteNode>& nodes, std::uint64_t hold);

}  // namespace fluxpg::supervisor
