// Finds out what data each live node still has, and which voters are missing, while the majority is
// lost.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"

namespace fluxpg::supervisor {

// The cluster that `status` reports on: that of this node's data. A node without data reports on
// the one whose list it reads.
ClusterId reported_cluster(const Observation& observed);
// True if the node answers and has no data of another cluster. Always true for this node itself.
bool counts_as_live(const Observation& observed, const NodeId& node);
// True if a voter's etcd works, as far as this node can tell. `status` counts these as live, and
// how many more failures they survive.
bool etcd_works(const Now& now, const Observation& observed, const NodeId& node);
// True if this node's etcd follows a leader. A learner holds no election, so it names its last
// leader for ever.
bool follows_leader(const Now& now, const Observation& observed);

class SurvivorSurvey {
 public:
  // To be called while the majority is lost.
  void tick(const Now& now, const Observation& observed, Effects& out);
  void handle(const etcd::Result& result);
  void handle(const PostgresReplied& reply);
  MajorityLoss situation(const Now& now, const Observation& observed) const;
  // Patroni's keys in this node's own copy of etcd. nullopt: it has not just answered.
  std::optional<record::PatroniCluster> keys(const Now& now, const Observation& observed) const;

 private:
  template <class Answer>
  struct Answered {
    Answer answer;
    TimePoint asked_at;
  };
  Survivor survivor(const Now& now, const Observation& observed, const gossip::NodeInfo& info,
                    const std::vector<KnownVoter>& voters) const;

  std::optional<etcd::RangeResult> keys_;
  TimePoint asked_at_ = kNever;
  std::map<RequestId, NodeId> asked_;
  std::map<std::pair<ClusterId, MemberId>, Answered<etcd::Status>> etcd_;
  std::map<NodeId, Answered<PostgresPlace>> postgres_;
};

}  // namespace fluxpg::supervisor
