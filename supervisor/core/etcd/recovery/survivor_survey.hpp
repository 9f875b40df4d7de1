// Finds out what data each live node still has, and which voters are missing, while the majority is lost.
#pragma once

#include <map>
#include <vector>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"

namespace fluxpg::supervisor {

// The cluster that `status` reports on: that of this node's data. A node without data reports on the one whose list it reads.
ClusterId reported_cluster(const Observation& observed);
// True if the node answers and has no data of another cluster. Always true for this node itself.
bool counts_as_live(const Observation& observed, const NodeId& node);
// True if a voter's etcd works, as far as this node can tell. `status` counts these as live, and how many more failures they survive.
bool etcd_works(const Now& now, const Observation& observed, const NodeId& node);

class SurvivorSurvey {
 public:
  // To be called while the majority is lost.
  void tick(const Now& now, const Observation& observed, Effects& out);
  void handle(const etcd::Result& result);
  void handle(const PostgresReplied& reply);
  MajorityLoss situation(const Now& now, const Observation& observed) const;

 private:
  template <class Answer>
  struct Answered {
    Answer answer;
    TimePoint asked_at;
  };
  Survivor survivor(const Now& now, const Observation& observed, const gossip::NodeInfo& info, const std::vector<KnownVoter>& voters) const;

  TimePoint asked_at_ = kNever;
  std::map<RequestId, NodeId> asked_;
  std::map<std::pair<ClusterId, MemberId>, Answered<etcd::Status>> etcd_;
  std::map<NodeId, Answered<PostgresPlace>> postgres_;
};

}  // namespace fluxpg::supervisor
