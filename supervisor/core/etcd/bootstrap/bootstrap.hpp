// Creates the first etcd cluster, once no node has a doubt (doubts.hpp).
//
// 1. One node proposes a plan: a random token and the founders (initial voters).
// 2. Each node without etcd data saves its promise to disk, then answers.
// 3. The founders start etcd with the same member list.
// 4. The etcd leader writes /fluxpg/{app}/founded. This commits the plan. Before that, a plan of a
//    higher round may replace it.
//
// Two plans cannot both be committed. A plan needs the promises of all nodes that could found a
// cluster, which must be more than half of all. And a founder promises a higher round only after it
// has stopped the etcd of the earlier one.
//
// If etcd's data is lost on all nodes and PostgreSQL's is not, the plan also names the database,
// and the node whose copy goes furthest. Only that node proposes, and its PostgreSQL starts first.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "supervisor/core/etcd/bootstrap/doubts.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Bootstrap {
 public:
  void tick(const Now& now, const Observation& observed, Effects& out);
  void take(const Now& now, const Observation& observed, const verdict::FoundingPlan& plan,
            gossip::Route route, Effects& out);
  void take(const verdict::FoundingPromise& promise, const NodeState& state);
  void take(const Now& now, const Observation& observed, const verdict::FoundingStart& start,
            Effects& out);
  // An operator confirmed that the node at this address does not hold the only copy of the data.
  void without(const std::string& address) { without_.insert(address); }
  // Writes the `founded` key, if this node's etcd leads. From then on no other plan may replace
  // this one.
  void commit(const Now& now, const Observation& observed, Effects& out);
  const std::vector<Activity>& doing() const { return doing_; }
  // As founders_lack_database(), at the last tick.
  bool lacks_database() const { return lacks_database_; }

  // True if this node's plan was committed while the node was away, and the cluster has evicted the
  // node since.
  static bool was_evicted(const Now& now, const Observation& observed);

 private:
  // Between two ticks: this process was stopped, and perhaps its etcd too.
  static constexpr Duration kSlept = seconds(5);
  void propose(const Now& now, const Observation& observed, Effects& out);
  void repeat_start(const Now& now, const Observation& observed, Effects& out);
  void advance(const Now& now, const Observation& observed, Effects& out);
  bool plan_has_time(const Now& now, const Observation& observed,
                     const Candidates& candidates) const;
  void collect_promises(const Now& now, const Observation& observed, Effects& out);
  std::optional<EarlierProposer> earlier_proposer(const Now& now, const Observation& observed,
                                                  const Candidates& candidates) const;
  void stop_postgres(const Now& now, const Observation& observed, Effects& out);
  bool enough_promises(const Observation& observed) const;
  void send_plan(const Observation& observed, Effects& out) const;
  std::optional<PlanRefusal> refusal(const Now& now, const Observation& observed,
                                     const verdict::FoundingPlan& plan) const;
  static bool founder_is_back(const Now& now, const Observation& observed);
  // True if a running cluster was created by another plan, or recovered.
  static bool plan_is_replaced(const Observation& observed);
  static bool gives_way(const Observation& observed);
  bool may_abandon(const Now& now, const Observation& observed) const;
  void start_late_founders(const Now& now, const Observation& observed, Effects& out);
  void give_up(const Now& now, const Observation& observed, const std::string& why, Effects& out);
  void set_aside(const Now& now, const Observation& observed, Effects& out);

  // The promise itself is in NodeState, which is on disk. All of this may be lost in a restart.
  Excluded without_;
  std::vector<Activity> doing_;
  bool lacks_database_ = false;
  TimePoint ready_since_ = kNever;  // this node has had no doubt since; kNever: it has one
  TimePoint promised_at_{};         // or started; the plan has `founding_patience` from then on
  TimePoint last_tick_{};
  std::uint64_t highest_round_ = 0;  // that this node has heard of

  bool proposing_ = false;     // the promised plan is this node's own; only then the next two count
  std::set<NodeId> promises_;  // for that plan, this node's included
  std::map<NodeId, std::string> refusals_;  // in the words of each node

  // When each of these actions may be repeated.
  TimePoint resend_at_{};
  TimePoint set_aside_at_{};
  TimePoint commit_at_{};
  TimePoint stop_at_{};
};

}  // namespace fluxpg::supervisor
