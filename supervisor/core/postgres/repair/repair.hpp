// Decides when this node sets aside data with which etcd, PostgreSQL or the daemon cannot start, or
// that cannot follow the primary.
//
// A node with a damaged membership returns under a new id, because the old one may have given votes
// that it no longer knows of. The other nodes evict the old id, as after a lost disk.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/postgres/repair/first_aid.hpp"
#include "supervisor/core/postgres/repair/ladder.hpp"
#include "supervisor/core/postgres/repair/sound_copy.hpp"

namespace fluxpg::supervisor {

// How long the next repair must still wait after these. A disk that damages each new copy must not
// keep the primary busy with clones.
Duration repair_delay(WallPoint now, const std::vector<WallPoint>& repairs);

// Maintenance gives it the maintenance lock, and Patroni's keys as it has just read them.
class Repair {
 public:
  // Both must outlive this object.
  Repair(const ClusterView& view, const SoundCopy& sound) : view_(&view), sound_(&sound) {}

  bool take(const DataSeen& seen);  // true if it is news
  void take(const Now& now, const ReplicaSeen& seen) { ladder_.take(now, seen); }

  // PostgreSQL is down on purpose, so what it shows now and in the next seconds needs no remedy.
  void rest(const Now& now);
  void look(const Now& now, const Observation& observed, bool patroni_is_silent, Effects& out);
  bool needs_sound_copy() const {
    return job_ == Job::kRewind || job_ == Job::kDatabase || old_copy_must_go();
  }
  // What only an operator can mend; empty: nothing.
  const std::string& needs_operator() const { return needs_operator_; }
  const Ladder& ladder() const { return ladder_; }

  // True if something here must be set aside or restarted. The next five functions speak of that.
  bool is_due(const Now& now, const Observation& observed);
  Obstacle obstacle(const Now& now, const Observation& observed) const {
    return obstacle(job_, now, observed);
  }
  Obstacle missing_source(const Observation& observed,
                          const record::PatroniCluster& patroni) const {
    return missing_source(job_, observed, patroni);
  }
  // The database works, so it may go only as a healthy standby may.
  bool is_for_pages() const { return job_ == Job::kPages; }
  // The same for a standby that is frozen or stuck, but still confirms commits.
  bool takes_down_a_standby() const;
  bool only_restarts() const { return restarts(job_ == Job::kNone ? done_ : job_); }
  void act(const Now& now, const Observation& observed, Effects& out);

  // A clone that fails gives up its maintenance lock, so that it does not block the other nodes.
  bool goes_on(const Now& now, const Observation& observed) const;
  bool keeps_etcd_down(const Now& now) const {
    return job_ == Job::kMembership && now.boot < acts_until_;
  }

  // Deleting an old copy takes no node down, so it needs no maintenance lock. The clone may need
  // its room.
  bool old_copy_must_go() const { return old_copy_must_go_ || old_version_must_go_; }
  void delete_old_copy(const Now& now, const Observation& observed,
                       const record::PatroniCluster& patroni, Effects& out) const;

 private:
  enum class Job : std::uint8_t {
    kNone,
    kMembership,
    kFrozen,
    kStuck,
    kRewind,
    kDatabase,
    kPages,
    kOldCopy
  };

  static bool restarts(Job job) { return job == Job::kFrozen || job == Job::kStuck; }
  bool is_rung(Job job) const;
  std::string lasting_damage(const Now& now) const;

  bool is_needed(Job job, const Now& now, const Observation& observed) const;
  std::string why_needed(Job job, const Observation& observed) const;
  Obstacle obstacle(Job job, const Now& now, const Observation& observed) const;
  bool has_not_helped(Job job, const Observation& observed) const;
  Obstacle missing_source(Job job, const Observation& observed,
                          const record::PatroniCluster& patroni) const;

  const ClusterView* view_;
  const SoundCopy* sound_;
  DataSeen seen_;
  FirstAid aid_;
  Ladder ladder_;
  bool pages_are_damaged_ = false, streams_ = false, old_copy_must_go_ = false;
  TimePoint failure_counts_until_{};
  std::string needs_operator_;
  Job job_ = Job::kNone;
  Job done_ = Job::kNone;
  bool old_version_must_go_ = false;
  TimePoint rests_until_{};
  TimePoint acts_until_{};
};

}  // namespace fluxpg::supervisor
