// Carries out `fluxpgctl leave` on this node, in three stages. Each is saved to disk before it
// begins.
//
// 1. Hand over: another node becomes PostgreSQL's primary, and another voter leads etcd.
// 2. Consent: gossip announces the leave, and this node signs its consent to each ballot about it.
// 3. Left: etcd's member list lacks this node. Patroni and etcd stop, until an operator cancels the
//    leave.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Leave {
 public:
  void begin(const Now& now, const Observation& observed, Effects& out);
  void cancel(const NodeState& state, Effects& out);
  // `answer`: that of Maintenance, which is asked while asks_maintenance() is true.
  void tick(const Now& now, const Observation& observed, const LeaveAnswer& answer, Effects& out);
  bool asks_maintenance() const { return asks_; }
  std::optional<LeaveView> view(const NodeState& state) const;

 private:
  void refuse(const std::string& why, const NodeState& state, Effects& out);
  void enter(const Now& now, LeaveState::Stage stage, const NodeState& state, Effects& out);
  // What another node must take over first. Empty: nothing.
  std::string hand_over(const Now& now, const Observation& observed, const LeaveAnswer& answer,
                        Effects& out);
  bool may_stop(const Observation& observed, const LeaveAnswer& answer);
  void stop_processes(const Now& now, const Observation& observed, const LeaveAnswer& answer,
                      Effects& out);

  std::string waits_for_;
  std::string refused_;  // why the last `leave` was refused
  bool asks_ = false;
  TimePoint next_transfer_{};
  std::size_t transfers_ = 0;
  TimePoint left_at_ = kNever;  // when this process saw that the node has left
  TimePoint next_stop_{};
};

}  // namespace fluxpg::supervisor
