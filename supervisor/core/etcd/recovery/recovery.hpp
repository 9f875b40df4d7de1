// What this node does when the majority of its cluster is lost, or when the cluster was replaced
// while the node was away.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/etcd/recovery/certainty.hpp"
#include "supervisor/core/etcd/recovery/own_remains.hpp"
#include "supervisor/core/etcd/recovery/rejoin.hpp"
#include "supervisor/core/etcd/recovery/restore.hpp"
#include "supervisor/core/etcd/recovery/successor_doubt.hpp"
#include "supervisor/core/etcd/recovery/survivor_survey.hpp"
#include "supervisor/core/etcd/recovery/witness.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Recovery {
 public:
  // ---- inputs. True if this node has changed its cluster ----
  void recover(const Now& now, const Observation& observed, const RecoverOrder& order,
               Effects& out);
  void rejoin() { rejoin_.rejoin(); }
  void take(const Now& now, const Observation& observed, const ConnectionLost& input) {
    witness_.closed(now, observed, input.endpoint);
  }
  void take(const Observation& observed, const discovery::Answer& answer) {
    successor_.take(observed, answer);
  }
  void take(const Now& now, const CopySeen& input) { remains_.take(now, input); }
  void take(const PostgresReplied& input) { survivors_.handle(input); }
  bool take(const Observation& observed, const EtcdRestored& input, Effects& out) {
    return restore_.take(input, observed.state, out);
  }
  bool take(RestoreCommit, const EtcdReply& reply, Effects& out) {
    return restore_.committed(reply, out);
  }
  bool take(SurvivorStatus, const EtcdReply& reply, Effects&) {
    survivors_.handle(reply.result);
    return false;
  }
  bool take(LookupRead read, const EtcdReply& reply, Effects&) {
    rejoin_.handle(reply.observed, read, reply.result);
    return false;
  }

  // Saves who the voters are. If the majority is lost, it also asks each survivor what data it has,
  // and recovers when that is due.
  void remember_voters(const Now& now, const Observation& observed, Effects& out);
  // True if this node has changed its cluster. The caller then forgets what it knows of the old
  // one.
  bool tick(const Now& now, const Observation& observed, const record::PatroniCluster& patroni,
            Effects& out);

  // Only one part at a time may start or stop etcd.
  bool keeps_etcd_down(const NodeState& state) const {
    return state.is<life::Restoring>() || rejoin_.keeps_etcd_down() ||
           state.absence != Absence::kNone;
  }
  // True while a decision waits for the Flux API and the backup repository.
  bool is_stranded() const { return remains_.is_stranded() || successor_.wait(); }
  // For this node's announcement.
  const std::optional<gossip::Remains>& remains() const { return announced_; }
  // True if a founder must ask other nodes before its etcd starts.
  bool must_ask_before_start(const Now& now, const Observation& observed) const {
    return rejoin_.must_ask_before_start(now, observed);
  }

  // ---- for status ----
  static bool majority_is_lost(const Now& now, const Observation& observed);
  void describe_loss(const Now& now, const Observation& observed, NodeStatus& out) const;
  std::vector<Activity> doing(const NodeState& state) const;
  // Nodes with data of another cluster, and a recovery that failed.
  void tell_problems(const Now& now, NodeStatus& out) const;
  // The last `recover`, if it was refused within the last minute.
  std::string refusal(const Now& now) const {
    return now.boot - refused_at_ < minutes(1) ? refused_ : "";
  }

 private:
  void survive(const Now& now, const Observation& observed, Effects& out);
  bool joins_successor(const Observation& observed) const;
  void note_remains(const Now& now, const Observation& observed);
  void describe_wait(const Now& now, const Observation& observed, NodeStatus& out) const;

  OwnRemains remains_;
  std::optional<gossip::Remains> announced_;
  SuccessorDoubt successor_;
  TimePoint lost_at_ = kNever;  // the majority
  std::uint32_t etcd_rank_ = 0;
  std::optional<SurvivalWait> wait_;
  ConditionTimer may_go_on_;
  TimePoint tries_again_at_{};
  Witness witness_;
  SurvivorSurvey survivors_;
  Restore restore_;
  Rejoin rejoin_;
  std::string refused_;
  TimePoint refused_at_{};
  TimePoint saved_at_{};
  Epoch saved_for_;  // the decision record at that time
};

}  // namespace fluxpg::supervisor
