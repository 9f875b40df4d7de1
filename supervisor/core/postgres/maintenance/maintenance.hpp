// Decides which node may go down. Switchovers, restarts, upgrades, new secrets, full disks, damage,
// leaves and repairs all ask here.
//
// While there is work, a round reads the maintenance lock, Patroni's keys and the primary's
// standbys, and makes at most one move. The maintenance lock is taken a round before the first
// move, and kept until the node that went down is back.
#pragma once

#include <map>
#include <optional>

#include "supervisor/core/postgres/health/judge.hpp"
#include "supervisor/core/postgres/maintenance/moves.hpp"
#include "supervisor/core/postgres/maintenance/phase.hpp"
#include "supervisor/core/postgres/maintenance/placement.hpp"
#include "supervisor/core/postgres/repair/repair.hpp"

namespace fluxpg::supervisor {

// Changed settings need a restart, or this node is next to change its secret.
struct WorkWanted {
  Work work = Work::kRestart;
  bool despite_unwell = false;  // the nodes that do not work may need this very change
  bool is_over = false;         // nothing is wanted any more, so the attempts so far have helped
};

class Maintenance {
 public:
  // Both must outlive this object.
  Maintenance(const Judge& judge, const SoundCopy& sound)
      : judge_(&judge), sound_(&sound), repair_(judge.view(), sound), placement_(judge.view()) {}

  void take(const Now& now, const WorkOrdered& order);
  void take(const Now& now, const WorkWanted& request);
  void take(const Now& now, const PatroniAnswered& answer, Effects& out);
  void take(const Now& now, const Observation& observed, const PostgresReplied& reply,
            Effects& out);
  void take(LockStep step, const EtcdReply& reply, Effects& out);
  // `leaves`: Leave asks whether this node's PostgreSQL may stop.
  void tick(const Now& now, const Observation& observed, bool leaves, Effects& out);
  TimePoint next_deadline() const {
    return hurries() && !round_.is_under_way ? next_round_ : kNever;
  }
  void forget_cluster() { *this = Maintenance(*judge_, *sound_); }

  // Call it before tick(). `patroni_is_silent`: it should run, and has no key in etcd.
  void look_after_node(const Now& now, const Observation& observed, bool patroni_is_silent,
                       Effects& out) {
    repair_.look(now, observed, patroni_is_silent, out);
  }
  // A grant or a refusal is given once.
  LeaveAnswer answer_to_leave();
  // Call it before tick(), with the stage of this node's own attempt.
  void follow_upgrade(UpgradeStage stage) { upgrade_ = stage; }
  // Call it before tick(). `must_hand_over`: this node has been ineligible for long enough.
  void follow_standing(bool must_hand_over) { must_hand_over_ = must_hand_over; }
  // It is given once.
  std::optional<UpgradeLock> lock_for_upgrade() {
    return std::exchange(upgrade_lock_, std::nullopt);
  }
  Repair& repair() { return repair_; }
  Placement& placement() { return placement_; }
  const Repair& repair() const { return repair_; }
  std::optional<WorkReport> report() const { return running_; }
  // What this node's replacement of its data waits for; nullopt: none is due or under way.
  std::optional<std::string> replacement_wait() const;
  void describe(NodeStatus& out) const;

 private:
  struct Request {
    TimePoint until{};
    bool despite_unwell = false;
  };
  struct Choice {
    Work work = Work::kRepair;
    Move move = {};
  };
  // The key in etcd that lets one node at a time do planned work. Its value is "NODE_ID WORK NAME
  // DOWN": the holder, what it does, its name, and the node that it last took down, if any.
  struct Lock {
    std::string holder, work, name, down;
    std::int64_t revision = 0;  // 0: there is no key
    etcd::LeaseId lease;

    bool is_for(Work wanted) const { return work == to_text(wanted); }
  };
  // What the present round, or the last one, has read and chosen.
  struct Round {
    bool is_under_way = false;
    TimePoint began{};
    Lock lock;
    record::PatroniCluster patroni;
    PostgresReplied primary;
    Choice choice;
  };

  // maintenance.cpp: the jobs.
  void want(const Now& now, Work work, bool wanted);
  void want_restart(const Now& now, const health::Report* own);
  void want_move(const Now& now);
  void end(const Now& now, Work work, const JobEnd& result, Effects& out);
  Obstacle standing_obstacle(const Now& now, const Observation& observed, Work work) const;
  bool hurries() const;
  bool has_lock_for(Work work) const { return has_lock(phase_) && round_.lock.is_for(work); }
  std::optional<std::string> repair_wait() const;

  // rounds.cpp
  void ask(const Observation& observed, LockStep step, etcd::Call call, Effects& out);
  void read_patroni(const Observation& observed, Effects& out);
  void took_write(const EtcdReply& reply, std::int64_t revision, Effects& out);
  void took_lock(const EtcdReply& reply, const etcd::RangeResult& range, Effects& out);
  void took_patroni(const EtcdReply& reply, const etcd::RangeResult& range, Effects& out);
  Situation situation(const Observation& observed) const {
    return {observed, round_.patroni, round_.primary, judge_->view(), placement_.preferences()};
  }
  void await_return(const Now& now, const Situation& situation);
  NextStep step_of(const Now& now, const Observation& observed, Job& job);
  Obstacle obstacle_to_repair(const Observation& observed) const;
  Obstacle obstacle_to_move(Work work) const;
  void decide(const Now& now, const Observation& observed, Effects& out);
  etcd::Txn lock_txn(const Observation& observed, etcd::LeaseId lease,
                     const std::string& down) const;
  void write_move(const Observation& observed, Effects& out);
  void make_move(const Now& now, const Observation& observed, Effects& out);
  void switch_over(const Move& move, Job& job, Effects& out);
  void restart(const gossip::NodeInfo& node, const Observation& observed, Job& job, Effects& out);
  void go_down(const Now& now, const Observation& observed, Effects& out);

  const Judge* judge_;
  const SoundCopy* sound_;
  Repair repair_;
  Placement placement_;
  std::map<Work, Job> jobs_;
  std::map<Work, Request> requests_;
  std::map<Work, TimePoint> rests_until_;
  int restart_attempts_ = 0;  // for changed settings
  bool restarted_for_module_ = false;
  std::optional<OrderView> order_;
  bool must_hand_over_ = false;
  LeaveAnswer leave_;
  UpgradeStage upgrade_ = UpgradeStage::kNone;
  std::optional<UpgradeLock> upgrade_lock_;
  std::optional<WorkReport> running_;
  std::string move_reason_;  // of the last move to a better place

  Round round_;
  TimePoint next_round_{};
  lock_phase::Phase phase_ = lock_phase::Starting{};
  TimePoint moves_from_{};   // no move and no return counts earlier
  TimePoint gives_up_at_{};  // the maintenance lock is not kept longer for a node that stays down
};

}  // namespace fluxpg::supervisor
