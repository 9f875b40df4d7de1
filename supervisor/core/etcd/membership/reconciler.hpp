// Changes etcd's membership, one step at a time: plan, ballot, decision record, call.
//
// 1. One voter is the remover (remover_lease.hpp). Only it takes the next steps.
// 2. It plans at most one change (planner.hpp), from current facts and while no decision is open.
// 3. For the removal of a voter, it opens a ballot (../ballot/collector.hpp). Every voter answers,
//    also the remover, after a look of its own that takes 1 s (../ballot/responder.hpp). The ballot
//    fails with the first veto, or after 5 s without a majority. With a majority, it waits until
//    all have voted or 2 s have passed, in case of a late veto. gossip/verdict has the rules.
// 4. It writes the decision to etcd, and carries it out (change_executor.hpp).
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/etcd/ballot/collector.hpp"
#include "supervisor/core/etcd/ballot/etcd_relay.hpp"
#include "supervisor/core/etcd/ballot/responder.hpp"
#include "supervisor/core/etcd/membership/change_executor.hpp"
#include "supervisor/core/etcd/membership/planner.hpp"
#include "supervisor/core/etcd/membership/remover_lease.hpp"
#include "supervisor/core/observation/eviction_count.hpp"
#include "supervisor/core/observation/learner_progress.hpp"

namespace fluxpg::supervisor {

class Reconciler {
 public:
  // ---- inputs ----
  // `route`: the way the ballot came; nullopt: through etcd, or it is this node's own.
  void take(const Now& now, const Observation& observed, const verdict::Ballot& ballot,
            std::optional<gossip::Route> route, Effects& out);
  void take(const Now& now, const Observation& observed, const verdict::Vote& vote) {
    collector_.take(now, observed, vote);
  }
  // True if a ballot is open. Then the answer may be a veto.
  bool take(const Now& now, const Observation& observed, const gossip::Answered& answered);
  void take(LeaseStep step, const EtcdReply& reply, Effects& out) {
    lease_.handle(reply.now, reply.observed, step, reply.result, out);
  }
  void take(ChangeStep step, const EtcdReply& reply, EtcdView& view, Effects& out);
  void take(const VoteRequest& request, const EtcdReply& reply, Effects&) {
    responder_.handle(reply.now, request, reply.result);
  }
  void take(const RelayRequest& request, const EtcdReply& reply, Effects& out);
  void take(LearnerStatus, const EtcdReply& reply, Effects& out);
  // An etcd answered, whatever it was asked. So that member is alive, also for each open ballot.
  void note_life(const etcd::Header& answered) { responder_.note_life(answered); }

  void tick(const Now& now, const Observation& observed, Effects& out);
  TimePoint next_deadline() const;

  // ---- for status ----
  const RemoverLease& lease() const { return lease_; }
  const ChangeExecutor& change() const { return change_; }
  const BallotCollector& collector() const { return collector_; }
  const BallotResponder& responder() const { return responder_; }
  const EtcdRelay& relay() const { return relay_; }
  const LearnerProgress& learner() const { return learner_; }
  const EvictionCount& evictions() const { return evictions_; }
  // What the planned change waits for while no ballot and no call is under way.
  std::optional<Retry> retry() const { return retry_; }

 private:
  void answer_ballots(const Now& now, const Observation& observed, Effects& out);
  void decide(const Now& now, const Observation& observed, Effects& out);
  bool may_decide(const Now& now, const Observation& observed) const;
  void begin(const Now& now, const Observation& observed, const record::Change& change,
             Effects& out);
  void start_ballot(const Now& now, const Observation& observed, record::Change change,
                    bool is_binding, Effects& out);
  void follow_ballot(const Now& now, const Observation& observed, Effects& out);
  void advise(const Now& now, const Observation& observed, const PlanInput& input, Effects& out);
  void watch_learner(const Now& now, const Observation& observed, bool closely, Effects& out);

  RemoverLease lease_;
  ChangeExecutor change_;
  BallotCollector collector_;
  BallotResponder responder_;
  EtcdRelay relay_;
  LearnerProgress learner_;
  EvictionCount evictions_;
  TimePoint retry_decision_at_{};
  std::optional<Retry> retry_;  // nullopt: this node has not tried any change yet
};

}  // namespace fluxpg::supervisor
