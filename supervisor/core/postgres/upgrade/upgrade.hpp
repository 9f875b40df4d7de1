// Takes this node through a major upgrade of PostgreSQL: see docs/internals/protocols/upgrade.md.
//
// The new version is made in a folder beside the data. What a node does with both follows from its
// disk, and from the database that Patroni's key `initialize` names. So it does the same after any
// crash.
#pragma once

#include "base/condition_timer.hpp"
#include "supervisor/core/postgres/upgrade/attempt.hpp"

namespace fluxpg::supervisor {

class Upgrade {
 public:
  // `view` must outlive this object.
  Upgrade(const UpgradeSettings& settings, const ClusterView& view) : view_(&view) {
    state_.disk = settings.disk;
  }
  Upgrade(const Upgrade&) = delete;
  Upgrade& operator=(const Upgrade&) = delete;

  // True if it is news.
  bool take(const UpgradeDiskSeen& seen) { return std::exchange(state_.disk, seen) != seen; }
  void take(const UpgradeOrdered& order);
  void take(const Now& now, const Observation& observed, const UpgradeStepEnded& ended,
            Effects& out);
  void take(const Now& now, const Observation& observed, UpgradeLock lock, Effects& out) {
    attempt_.take(now, observed, std::move(lock), out);
  }
  void take(UpgradeWrite write, const EtcdReply& reply, Effects& out);
  void tick(const Now& now, const Observation& observed, const record::PatroniCluster& cluster,
            Effects& out);
  void forget_cluster();

  std::optional<UpgradeReport> report() const { return report_; }  // as of the last tick
  UpgradeStage stage() const { return leading_stage(*view_); }     // of any node's attempt
  UpgradeStage own_stage() const { return attempt_.stage(); }
  // True while some primary is down for an upgrade. It is not sick then, and no node needs a
  // repair.
  bool pauses_cluster() const { return stage() >= UpgradeStage::kStops; }
  // True if Patroni must not start here.
  bool holds_patroni(const Observation& observed) const;
  // True once, when `initialize` has probably changed.
  bool doubts_database() { return std::exchange(doubts_database_, false); }

  // upgrade_status.cpp
  void describe(const Now& now, const Observation& observed, const record::PatroniCluster& cluster,
                NodeStatus& out) const;

 private:
  void follow_database(const Observation& observed, Effects& out);
  void keep_attempts(const Now& now, const Observation& observed, Effects& out);
  void tend_data(const Now& now, const Observation& observed, Effects& out);
  bool is_second(const Observation& observed) const;
  bool work_is_needed(const Observation& observed) const;
  void call_off(const Observation& observed, Effects& out);
  void fetch(const Observation& observed, Effects& out);
  bool is_outdated(const Observation& observed) const;
  void retire(const Now& now, const Observation& observed, Effects& out);
  void make_report(const Now& now, const Observation& observed);

  const ClusterView* view_;
  UpgradeState state_;
  UpgradeAttempt attempt_{state_, *view_};
  std::optional<UpgradeReport> report_;
  UpgradeStage heard_stage_ = UpgradeStage::kNone;
  bool doubts_database_ = false;
  ConditionTimer works_;
  ConditionTimer unwanted_;  // no node asks for an upgrade
  ConditionTimer stopped_;   // Patroni

  UpgradeAttempts saving_;
  TimePoint saves_again_at_{};
  std::uint32_t fetched_for_ = 0;  // the number of an attempt
  bool calls_off_ = false;         // that transaction is on its way
  TimePoint rests_until_{};
  std::string trouble_;  // why the last switch, discard or retire has failed
};

}  // namespace fluxpg::supervisor
