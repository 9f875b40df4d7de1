// On the primary, measures how much the clients of each node do, and what a move would harm.
#pragma once

#include "supervisor/core/postgres/health/traffic_meter.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

class TrafficProbe {
 public:
  explicit TrafficProbe(const ProbeContext& around);
  // Call it once a second.
  void look();
  void search_obstacle(const supervisor::FindMoveObstacle& order);

 private:
  TimePoint now() const { return context_.now().boot; }
  bool leads() const { return around_.server.state() == ServerState::kPrimary; }
  void count();
  std::optional<supervisor::Traffic> traffic() const;

  const ProbeContext& around_;
  const Context& context_ = around_.context;
  SqlSession session_{context_};
  supervisor::health::TrafficMeter meter_;
  bool counting_ = false;
  TimePoint next_count_{};
  TimePoint next_search_{};
};

// `counters` is the setting fluxpg.traffic, and `origins` the answer of route.lua's command of that
// name. `addresses` are by name.
// Of the round trips of `self`, only those count that would remain if the primary were on another
// node.
supervisor::health::TrafficMeter::Counts counts_from(
    const std::string& counters, const std::string& origins, const std::string& self,
    const std::map<std::string, std::string>& addresses);

}  // namespace fluxpg::daemon
