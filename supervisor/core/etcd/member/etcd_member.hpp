// Decides when this node's etcd starts, and with which members: as a founder, on its existing data,
// or as a new learner.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/etcd/member/healed_cut.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class EtcdMember {
 public:
  // `kept_down`: another part keeps etcd stopped. `is_copy`: another live node answers with this
  // node's id.
  void run(const Now& now, const Observation& observed, bool kept_down, bool is_copy, Effects& out);
  // `conflict`: another live node answers with this node's id. Then etcd stays stopped, because two
  // processes with one id would vote twice.
  void tick(const Now& now, const Observation& observed, bool conflict, Effects& out);
  const std::vector<Activity>& doing() const { return doing_; }
  const std::string& problem() const { return problem_; }

 private:
  bool move(const Now& now, const Observation& observed, Effects& out);
  void start(const Now& now, RunEtcd plan, Effects& out);
  void found(const Now& now, const Observation& observed, Effects& out);
  bool may_be_evicted(const Observation& observed) const;
  bool listens_for_copy(const Now& now, const Observation& observed);
  void resume(const Now& now, const Observation& observed, Effects& out);
  void join(const Now& now, const Observation& observed, Effects& out);
  void note_cluster(const Now& now, const Observation& observed, Effects& out) const;

  std::vector<Activity> doing_;
  std::string problem_;
  TimePoint next_try_ = kNever;
  // When a running etcd may be stopped again because it listens on an old address.
  TimePoint next_move_{};
  TimePoint restart_seen_ = kNever;  // since when all nodes seem to restart
  Duration backoff_{};
  HealedCut cut_;
};

}  // namespace fluxpg::supervisor
