#include "supervisor/core/postgres/repair/repair.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/core/report/work.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kActionTakes = seconds(20);
constexpr Duration kFirstRepairDelay = seconds(30);
constexpr std::ptrdiff_t kMostDoublings = 10;
constexpr Duration kVouchedLately = seconds(25);  // each voter is asked every 10 s
// A standby may take sessions between two failures at the same record.
constexpr Duration kFailureCountsFor = seconds(30);
constexpr Duration kOldVersionStays = std::chrono::hours(7 * 24);
constexpr double kReplayIsLateSeconds = 30;

bool majority_is_healthy(const Now& now, const Observation& observed, bool own_vote_counts) {
  if (!observed.view.list_is_current(now))
    return false;
  const verdict::Electorate electorate = observed.view.electorate();
  const auto healthy = std::ranges::count_if(electorate.voters, [&](MemberId voter) {
    const NodeId node = observed.node_of(voter);
    if (node == observed.self())
      return own_vote_counts && observed.view.own_answers(now);
    return observed.alive(node) && !observed.liveness.refuses(node, now.boot) &&
           observed.liveness.last(node, now.boot - kVouchedLately) > now.boot - kVouchedLately;
  });
  return static_cast<std::size_t>(healthy) >= electorate.majority();
}

}  // namespace

Duration repair_delay(WallPoint now, const std::vector<WallPoint>& repairs) {
  std::ptrdiff_t count = 0;
  WallPoint last;
  for (const WallPoint at : repairs) {
    if (at > now || now - at >= kRepairsCountFor)
      continue;  // the clock may have been set back
    ++count;
    last = std::max(last, at);
  }
  if (count == 0)
    return {};
  return std::max(Duration::zero(),
                  last + kFirstRepairDelay * (1 << std::min(count - 1, kMostDoublings)) - now);
}

void Repair::rest(const Now& now) {
  rests_until_ = now.boot + kActionTakes;
}

bool Repair::take(const DataSeen& seen) {
  const bool is_news = seen != seen_;
  seen_ = seen;
  return is_news;
}

// Empty: there is none, or first aid may still help.
std::string Repair::lasting_damage(const Now& now) const {
  if (seen_.database_works)
    return "";
  if (now.boot >= failure_counts_until_)
    return "";
  const bool aid_is_left = !seen_.failure.empty() && !aid_.has_failed(seen_.failure);
  return aid_is_left ? "" : seen_.database.damage;
}

void Repair::look(const Now& now, const Observation& observed, bool patroni_is_silent,
                  Effects& out) {
  const health::Report* own = view_->report_of(observed.self());
  pages_are_damaged_ = own != nullptr && own->damage_id != 0 && !own->primary;
  streams_ = own != nullptr && own->streams;
  const bool is_old =
      seen_.old_copy && seen_.database_works && now.wall - *seen_.old_copy > kRepairsCountFor;
  old_copy_must_go_ = is_old || (seen_.old_copy && seen_.short_of_room);
  old_version_must_go_ =
      seen_.old_version &&
      ((seen_.ran_out_of_room && !seen_.database_works) ||
       (seen_.database_works && now.wall - *seen_.old_version > kOldVersionStays));
  // What PostgreSQL says of itself is one fact. The second is that two other programs get no
  // session.
  const bool is_unusable =
      own != nullptr && !own->fit && observed.postgres.role == PostgresRole::kUnknown;
  if (is_unusable)
    failure_counts_until_ = now.boot + kFailureCountsFor;
  const bool is_late =
      own != nullptr && !own->stopped.empty() &&
      view_->vitals_of(observed.self())->lag_seconds.value_or(0) > kReplayIsLateSeconds;
  if (now.boot >= std::max(acts_until_, rests_until_) && observed.config.damage.empty())
    aid_.tick(now, observed,
              {seen_, own, patroni_is_silent, now.boot < failure_counts_until_, is_late}, out);
  ladder_.tick(now, observed, {seen_, own, view_->primary(), lasting_damage(now)}, out);
  if (observed.state.must_compare_wal && ladder_.has_compared()) {
    NodeState next = observed.state;
    next.must_compare_wal = false;
    next.clones_postgres = next.clones_postgres || ladder_.has_own_commits();
    out.become(std::move(next));
  }
  const bool gives_up = !aid_.gave_up_on().empty() && seen_.database.damage.empty();
  needs_operator_ = gives_up ? "clearing and a restart have not helped: " + aid_.gave_up_on() : "";
  for (const Job job : {Job::kDatabase, Job::kMembership}) {
    if (has_not_helped(job, observed) && is_needed(job, now, observed))
      needs_operator_ = "its new data fails as well: " + why_needed(job, observed);
  }
}

// WAL that was deleted during a clone says nothing about the next one.
bool Repair::has_not_helped(Job job, const Observation& observed) const {
  if (job == Job::kMembership)
    return seen_.membership.never_worked;
  const bool clones = job == Job::kDatabase || job == Job::kPages;
  return clones && seen_.database.never_worked && !ladder_.lacks_wal() &&
         !observed.state.clones_postgres;
}

// True if the ladder asks for this job.
bool Repair::is_rung(Job job) const {
  if (job == Job::kStuck)
    return ladder_.due() == Ladder::Rung::kRestart;
  if (job == Job::kRewind)
    return ladder_.due() == Ladder::Rung::kRewind;
  return job == Job::kDatabase && ladder_.due() == Ladder::Rung::kClone;
}

bool Repair::takes_down_a_standby() const {
  const bool may_confirm = streams_ && (job_ == Job::kFrozen || is_rung(job_));
  return is_for_pages() || may_confirm;
}

bool Repair::is_needed(Job job, const Now& now, const Observation& observed) const {
  if (job == Job::kMembership) {
    const bool etcd_is_damaged =
        !observed.view.own_answers(now) && !seen_.membership.damage.empty();
    return etcd_is_damaged || !observed.config.damage.empty();
  }
  if (job == Job::kFrozen)
    return !aid_.needs_restart().empty();
  if (job == Job::kPages)
    return pages_are_damaged_;
  if (observed.state.clones_postgres && observed.config.runs_patroni)
    return job == Job::kDatabase;
  return is_rung(job);
}

// Only for the log and `status`.
std::string Repair::why_needed(Job job, const Observation& observed) const {
  if (job == Job::kMembership)
    return observed.config.damage.empty() ? seen_.membership.damage : observed.config.damage;
  if (job == Job::kPages)
    return "it has damaged pages";
  return observed.state.clones_postgres ? "it has commits that the primary lacks"
                                        : report::words(ladder_.cause());
}

Obstacle Repair::obstacle(Job job, const Now& now, const Observation& observed) const {
  const NodeState& state = observed.state;
  const EtcdView& view = observed.view;
  const bool membership = job == Job::kMembership;
  const bool busy = observed.stopping || state.leave || state.restore_order() != nullptr ||
                    state.is<life::Bootstrapping>() || state.is<life::Abandoning>();
  if (busy)
    return WorkWait{Awaited::kEndOfOwnChange};
  if (!(majority_is_healthy(now, observed, !membership) && view.keys_are_current(now)))
    return WorkWait{Awaited::kHealthyMajority};
  if (!seen_.system_id.empty() && seen_.system_id != view.database())
    return WorkWait{Awaited::kDecisionOnOtherDatabase};
  if (membership && observed.config.shadow)
    return WorkWait{Awaited::kEndOfShadowMode};
  if (job == Job::kOldCopy || job == Job::kRewind || restarts(job))
    return std::nullopt;
  const Duration delay =
      repair_delay(now.wall, (membership ? seen_.membership : seen_.database).repairs);
  if (delay == Duration::zero())
    return std::nullopt;
  return WorkWait{Awaited::kRestBetweenRepairs, "", whole_seconds(delay)};
}

// Patroni names a leader in /sync only after an election, which a node without all acknowledged
// commits cannot win.
Obstacle Repair::missing_source(Job job, const Observation& observed,
                                const record::PatroniCluster& patroni) const {
  if (!observed.config.runs_patroni)
    return std::nullopt;
  const std::string& primary = patroni.primary;
  if (job != Job::kMembership && job != Job::kOldCopy && primary == observed.config.name)
    return WorkWait{Awaited::kOtherPrimary};
  const NodeId source = view_->working_primary(primary);
  if (!source)
    return WorkWait{Awaited::kRunningPrimary};
  if (patroni.quorum_commit && patroni.sync_primary != primary)
    return WorkWait{Awaited::kElectedPrimary};
  // Damaged pages are a request of their own, which Maintenance checks.
  const bool replaces = job == Job::kDatabase || job == Job::kRewind;
  const bool loses_copy = replaces || job == Job::kOldCopy;
  if (loses_copy && source && !sound_->is_on(source))
    return WorkWait{Awaited::kVerifiedPrimary};
  return is_rung(job) && !observed.state.clones_postgres ? ladder_.wait() : std::nullopt;
}

// A job that must wait does not hold up the others.
bool Repair::is_due(const Now& now, const Observation& observed) {
  if (now.boot < std::max(acts_until_, rests_until_))
    return false;
  job_ = Job::kNone;
  for (const Job job :
       {Job::kMembership, Job::kFrozen, Job::kStuck, Job::kRewind, Job::kDatabase, Job::kPages}) {
    if (!is_needed(job, now, observed) || has_not_helped(job, observed))
      continue;
    job_ = job;
    if (!obstacle(job, now, observed))
      break;
  }
  return job_ != Job::kNone;
}

void Repair::act(const Now& now, const Observation& observed, Effects& out) {
  acts_until_ = now.boot + kActionTakes;
  done_ = job_;
  if (job_ == Job::kFrozen)
    return aid_.restart(now, out);
  if (job_ == Job::kMembership) {
    out.warn("this node sets its etcd data and its identity aside, and joins as a new member: " +
             why_needed(job_, observed));
    return out.push(SetMembershipAside{});
  }
  const std::string why = why_needed(job_, observed);
  const bool has_own_commits = ladder_.has_own_commits();
  if (is_rung(job_))
    ladder_.climb(now);
  // This evidence is used up. A probe that hangs must not get the next copy replaced, too.
  seen_.database.damage.clear();
  if (job_ == Job::kStuck) {
    out.warn("this node restarts Patroni and PostgreSQL: " + why);
    return out.push(GiveFirstAid{GiveFirstAid::Kind::kRestart});
  }
  if (job_ == Job::kRewind) {
    out.warn("this node rewinds its PostgreSQL data: " + why);
    return out.push(GiveFirstAid{GiveFirstAid::Kind::kRewind});
  }
  out.warn("this node sets its PostgreSQL data aside, and clones the primary again: " + why);
  // What an interrupted move leaves behind must be kept as well.
  if (has_own_commits || observed.state.must_compare_wal) {
    NodeState next = observed.state;
    next.clones_postgres = true;
    out.become(std::move(next));
  }
  out.push(SetDatabaseAside{observed.state.clones_postgres});
}

bool Repair::goes_on(const Now& now, const Observation& observed) const {
  const bool clones = seen_.database_starts && !ladder_.due() && !observed.state.clones_postgres;
  return now.boot < acts_until_ || (clones && observed.config.damage.empty());
}

void Repair::delete_old_copy(const Now& now, const Observation& observed,
                             const record::PatroniCluster& patroni, Effects& out) const {
  if (!old_copy_must_go() || obstacle(Job::kOldCopy, now, observed))
    return;
  if (missing_source(Job::kOldCopy, observed, patroni))
    return;
  const bool is_for_clone = !old_copy_must_go_ && !seen_.database_works;
  if (is_for_clone)
    return out.push(GiveUpWayBack{WayBack::kOldVersion});
  out.push(DeleteOldCopy{.of_old_version = !old_copy_must_go_});
}

}  // namespace fluxpg::supervisor
