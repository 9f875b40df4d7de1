// A recovery on this node: a snapshot of its etcd becomes a new cluster with this node as the only
// voter.
//
// etcd's --force-new-cluster is not used: it keeps the cluster id, and etcds of the old majority
// would exit when they meet the new one. A restore under a random token gives a new id. The order
// is saved to disk before the first step, and a crash can interrupt any step.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// Why Patroni is restarted when this node's etcd changes its cluster. Patroni keeps asking the etcd
// hosts that it was started with, also after a reload, and all of them may belong to the old
// cluster.
constexpr const char* kAnotherCluster =
    "this node's etcd is of another cluster now, and Patroni asks only the hosts that it was "
    "started with";

class Restore {
 public:
  // Returns why the command is refused, in one sentence. Empty: it begins.
  std::string begin(const Now& now, const Observation& observed, const MajorityLoss& loss,
                    const RecoverOrder& order, Effects& out);
  // The caller is certain that the majority cannot return.
  void begin_unasked(const Now& now, const Observation& observed, bool lacks_proof, Effects& out);
  void tick(const Now& now, const Observation& observed, Effects& out);
  // Both return true if this node has left its old cluster behind. The caller then forgets what it
  // read of that cluster.
  bool take(const EtcdRestored& restored, const NodeState& state, Effects& out);
  bool committed(const EtcdReply& reply, Effects& out);
  const std::string& problem() const { return problem_; }

  static std::vector<Activity> doing(const NodeState& state);

 private:
  void save_order(const Now& now, const Observation& observed, RestoreOrder restore, Effects& out);
  void commit(const Now& now, const Observation& observed, Effects& out);

  TimePoint asked_ = kNever;
  TimePoint commit_at_{};
  std::string problem_;
};

}  // namespace fluxpg::supervisor
