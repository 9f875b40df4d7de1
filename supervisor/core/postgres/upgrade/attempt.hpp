// The primary's part of an upgrade, from the rehearsal to the decision.
//
// The primary stops, but keeps Patroni's leader key. The deciding transaction fails if that key has
// changed, so no commit can have come after the stop. If this node vanishes, the key goes, and a
// usual failover brings the old version back.
#pragma once

#include "supervisor/core/postgres/maintenance/moves.hpp"
#include "supervisor/core/postgres/upgrade/upgrade_state.hpp"

namespace fluxpg::supervisor {

class UpgradeAttempt {
 public:
  // Both must outlive this object.
  UpgradeAttempt(UpgradeState& state, const ClusterView& vitals)
      : state_(&state), vitals_(&vitals) {}

  void tick(const Now& now, const Observation& observed, const record::PatroniCluster& cluster,
            Effects& out);
  void take(const Now& now, const Observation& observed, UpgradeLock lock, Effects& out);
  void take(const Now& now, const UpgradeStepEnded& ended, Effects& out);
  void take(UpgradeWrite write, const EtcdReply& reply);

  UpgradeStage stage() const { return stage_; }
  const std::string& second() const { return lock_.second; }
  const std::string& refusal() const { return refusal_; }

 private:
  void enter(const Now& now, UpgradeStage stage);
  void prepare(const Now& now, const Observation& observed, const record::PatroniCluster& cluster,
               Effects& out);
  std::string reason_to_give_up(const Now& now, const Observation& observed,
                                const record::PatroniCluster& cluster) const;
  void advance(const Now& now, const Observation& observed, Effects& out);
  void await_primary(const Now& now, const Observation& observed,
                     const record::PatroniCluster& cluster);

  bool all_have_noted() const;
  bool second_is_furthest() const;
  std::string ready_on_second() const;
  void write(const Now& now, const Observation& observed, UpgradeWrite write, Effects& out);
  etcd::Txn holding(const AgentConfig& config) const;
  etcd::Txn decision(const AgentConfig& config) const;

  UpgradeState* state_;
  const ClusterView* vitals_;
  UpgradeStage stage_ = UpgradeStage::kNone;
  TimePoint since_{};

  // The last rehearsal.
  std::string refusal_;
  std::uint32_t refused_while_excused_ = 0;
  Duration pause_{};

  // The present attempt.
  UpgradeLock lock_;
  std::vector<NodeId> standbys_;
  NodeId second_;                   // zero: the cluster has one node
  std::int64_t held_revision_ = 0;  // of the leader key, once it has the maintenance lock's lease
  bool second_has_all_ = false;     // of the old version's WAL
  TimePoint writes_from_{};         // kNever: a transaction is on its way
};

}  // namespace fluxpg::supervisor
