// On a primary that stops on purpose: makes all nodes hold new transactions, and lets it stop once
// the running ones have ended.
#pragma once

#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/proxy/hold_socket.hpp"
#include "supervisor/daemon/proxy/route_rules.hpp"

namespace fluxpg::daemon {

class PlannedStop {
 public:
  // `began` is called when hold() has a new number.
  PlannedStop(const Surroundings& around, std::function<void()> began)
      : around_(around), began_(std::move(began)) {}
  void listen();  // for Patroni
  void before_daemon_stops(const std::function<void()>& done);
  void look();
  void take(const std::vector<RouteNode>& nodes);
  std::uint64_t hold() const { return hold_; }  // see RouteReport
  void end_hold() { hold_ = 0; }

 private:
  void begin(Duration at_most);
  void let_primary_stop(const std::string& why);

  const Surroundings& around_;
  const Context& context_ = around_.context;
  std::function<void()> began_, stop_;
  SqlSession checkpoint_{context_};
  std::optional<HoldSocket> patroni_waits_;
  std::uint64_t hold_ = 0;
  TimePoint held_at_{};
  bool draining_ = false;
};

}  // namespace fluxpg::daemon
