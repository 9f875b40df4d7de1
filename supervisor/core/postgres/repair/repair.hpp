// Decides when this node sets aside data with which etcd, PostgreSQL or the daemon cannot start.
//
// A node with a damaged membership returns under a new id, because the old one may have given votes that it no longer knows of. The
// other nodes evict the old id, as after a lost disk.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// How long the next repair must still wait after these. A disk that damages each new copy must not keep the primary busy with clones.
Duration repair_delay(WallPoint now, const std::vector<WallPoint>& repairs);

class Repair {
 public:
  bool take(const DataSeen& seen);  // true if it is news
  void take(const ReplicaSeen& seen) { wal_is_lost_ = seen.wal_is_lost; }
  void take(RepairStep step, const EtcdReply& reply, Effects& out);
  void tick(const Now& now, const Observation& observed, Effects& out);

  bool keeps_etcd_down(const Now& now) const { return job_ == Job::kMembership && now.boot < acts_until_; }
  std::optional<Activity> doing() const;

 private:
  enum class Job : std::uint8_t { kNone, kMembership, kDatabase, kOldCopy };

  std::string cause(Job job, const Now& now, const Observation& observed) const;
  std::string obstacle(Job job, const Now& now, const Observation& observed) const;
  std::string missing_source(const Observation& observed) const;
  void choose(const Now& now, const Observation& observed);
  void keep_turn(const Now& now, const Observation& observed, Effects& out);
  etcd::Txn claim(const Observation& observed) const;
  void act(const Now& now, const Observation& observed, Effects& out);
  void ask(const Observation& observed, RepairStep step, etcd::Call call, Effects& out);

  DataSeen seen_;
  bool wal_is_lost_ = false;
  Job job_ = Job::kNone;
  std::string waits_for_;
  record::PatroniCluster patroni_;  // read anew for each attempt
  etcd::LeaseId lease_;             // of the key that gives one node at a time its turn
  bool has_turn_ = false;
  bool asked_ = false;
  TimePoint next_{};
  TimePoint acts_until_{};
};

}  // namespace fluxpg::supervisor
