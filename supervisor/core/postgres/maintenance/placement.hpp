// Decides where the primary belongs: on a node that PRIMARY_ON names, or where its clients wait
// least. Maintenance moves it.
//
// Every node judges, so that each can choose a successor and make suggestions. Only the primary
// asks for a move.
#pragma once

#include "base/condition_timer.hpp"
#include "supervisor/core/postgres/maintenance/costs.hpp"
#include "supervisor/core/postgres/maintenance/move_cooldown.hpp"
#include "supervisor/core/postgres/maintenance/moves.hpp"

namespace fluxpg::supervisor {

class Placement {
 public:
  // `view` must outlive this object.
  explicit Placement(const ClusterView& view) : view_(&view) {}

  void take(MoveObstacleSeen seen);
  void tick(const Now& now, const Observation& observed, const record::PatroniCluster& patroni,
            Effects& out);

  // The node to which this one should hand the primary over; empty: none.
  std::string target() const { return leads_ && moves_ ? better_ : ""; }
  // Such as "the primary moves from A to B, where ...".
  std::string reason() const;
  // What the move to target() waits for; empty: nothing.
  Obstacle obstacle(const Now& now) const;
  const Preferences& preferences() const { return preferences_; }
  MoveCooldown& cooldown() { return cooldown_; }
  PlacementReport report(const AgentConfig& config, const TrafficSeen& seen) const;
  void describe(NodeStatus& out) const;

 private:
  bool has_long_local_transaction() const;
  void follow_primary(const Observation& observed);
  void survey(const Now& now, const Observation& observed, const record::PatroniCluster& patroni);
  void rank(const Observation& observed);
  bool is_fit(const Observation& observed, const record::PatroniCluster& patroni,
              const std::string& name) const;
  bool is_better(const std::string& name, const std::string& present) const;
  void choose(const Now& now, const Observation& observed, const record::PatroniCluster& patroni);
  std::string saving() const;
  void suggest(NodeStatus& out) const;

  const ClusterView* view_;
  std::optional<MoveObstacleSeen> sessions_;
  ConditionTimer obstructed_;
  // Of an obstacle that had lasted, while the rates still include that time.
  std::optional<TimePoint> job_ended_at_;
  Distances distances_;
  MoveCooldown cooldown_;
  TimePoint next_look_{};

  // As of the last look.
  NodeId last_primary_;  // stays while there is none
  std::string primary_;
  bool leads_ = false;
  std::set<std::string> nodes_;  // that live
  std::optional<Traffic> traffic_;
  Costs costs_;
  Obstacle disagreement_;  // what the other nodes' reports make a move wait for
  bool by_name_ = false;   // PRIMARY_ON names nodes
  bool moves_ = false;     // false: a move is at most suggested
  Preferences preferences_;
  std::map<std::string, ConditionTimer> better_since_;
  std::string better_;  // the best node that has been better than the primary for long enough
};

}  // namespace fluxpg::supervisor
