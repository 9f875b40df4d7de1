// The primary's part of an upgrade, from the rehearsal to the decision.
//
// The primary stops, but keeps Patroni's leader key. The deciding transaction fails if that key has
// changed, so no commit can have come after the stop. If this node vanishes, the key goes, and a
// usual failover brings the old version back.
#pragma once

#include "base/check.hpp"
#include "supervisor/core/postgres/maintenance/moves.hpp"
#include "supervisor/core/postgres/upgrade/reports.hpp"

namespace fluxpg::supervisor {

// What each node has: its disk, the step that runs on it, and what it knows of the attempts.
struct UpgradeState {
  UpgradeDiskSeen disk;
  std::optional<UpgradeStep> running;
  UpgradeAttempts attempts;

  void run(RunUpgradeStep order, Effects& out) {
    CHECK(!running || order.step == UpgradeStep::kDiscard);
    running = order.step;
    out.push(std::move(order));
  }
  // The first reason stays. The primary gives up when it hears of one.
  void fail(const std::string& why) {
    if (attempts.failure.empty())
      attempts.failure = why;
  }
  // A rehearsal leaves nothing behind. Any other step counts at once, because the disk is seen only
  // later.
  bool has_work() const { return disk.has_work || (running && running != UpgradeStep::kCheck); }
};

class UpgradeAttempt {
 public:
  // Both must outlive this object.
  UpgradeAttempt(UpgradeState& state, const ClusterView& view) : state_(&state), view_(&view) {}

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
  const ClusterView* view_;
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
