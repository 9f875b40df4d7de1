#include "supervisor/core/postgres/repair/ladder.hpp"

#include <utility>

namespace fluxpg::supervisor {

namespace {

using WalFit = ReplicaSeen::Fit;

constexpr Duration kRungPatience = minutes(2);
// And is enough, if the primary says that only a clone can help.
constexpr Duration kStandstillShows = seconds(30);
constexpr Duration kComparesEvery = seconds(15);
constexpr Duration kComparisonLasts = minutes(2);
// A standby can start to stream, and fail at the same record again.
constexpr Duration kStreamsForGood = seconds(10);
constexpr Duration kLadderIsOverAfter = minutes(5);
// The primary may flush WAL up to the middle of a record, which cannot be replayed yet.
constexpr std::uint64_t kUnfinishedRecord = 64 << 10;
constexpr int kMostNewAttempts = 2;

// Tests shorten the waits.
Duration scaled(Duration time, const Observation& observed) {
  return time / observed.config.rules.repair_speedup;
}

bool patroni_should_work(const Observation& observed) {
  return observed.host.patroni.should_run() && observed.config.runs_patroni &&
         !observed.view.patroni_paused();
}

// A full disk stops the ladder, too. But such a node still compares its WAL, because only a clone
// helps once that is gone.
bool is_full(const Ladder::Signs& signs) {
  return signs.report != nullptr && signs.report->lacks_mb != 0;
}

// A person, a query or the machine holds the node up. A new copy would end that person's work, or
// fare no better.
bool is_held_up(const Ladder::Signs& signs) {
  if (!signs.report->stopped.empty())
    return true;  // first aid sees to that
  if (signs.report->replay_is_held)
    return true;
  return signs.data.blames_machine && !is_full(signs);
}

}  // namespace

// Only a new best counts, because work that fails and begins again covers the same ground for ever.
// But it may begin again a few times.
bool Ladder::has_raised(const std::string& name, std::uint64_t value) {
  if (value == 0)
    return false;
  Mark& mark = marks_[name];
  const auto before = std::exchange(mark.last, value);
  if (value < before && mark.new_attempts < kMostNewAttempts) {
    ++mark.new_attempts;
    mark.best = 0;
  }
  if (value <= mark.best)
    return false;
  mark.best = value;
  return true;
}

bool Ladder::has_advanced(const health::Report& report) {
  bool advanced = has_raised("replayed", report.replayed);
  for (const auto& [name, value] : report.marks)
    advanced = has_raised(name, value) || advanced;
  return advanced;
}

void Ladder::begin_anew(const Now& now) {
  marks_.clear();
  advanced_at_ = now.boot;
}

void Ladder::take(const Now& now, const ReplicaSeen& seen) {
  const bool was_served = answer_ && answer_->obstacle.empty();
  if (!was_served)
    served_from_ = now.boot;
  answer_ = seen;
  answered_at_ = now.boot;
}

// A rung is due if PostgreSQL cannot start, or if a standby has stood still although it could go
// on.
void Ladder::tick(const Now& now, const Observation& observed, const Signs& signs, Effects& out) {
  const bool has_new_primary = std::exchange(primary_, signs.primary) != signs.primary;
  damage_ = signs.damage;
  watch_progress(now, observed, signs, has_new_primary);
  compare_with_primary(now, observed, has_new_primary, out);
  judge_standstill(now, observed, signs);
  const bool is_due = !damage_.empty() || has_stood_still_long_enough(now, observed);
  due_ = is_due ? std::optional(next_rung()) : std::nullopt;
}

// A standstill counts only while this node should follow a primary, is of no use, and has no
// excuse.
void Ladder::watch_progress(const Now& now, const Observation& observed, const Signs& signs,
                            bool has_new_primary) {
  const bool streams = works_.holds_for(signs.data.database_works, now.boot, kStreamsForGood);
  const health::Report* own = signs.report;
  const bool is_standby = own != nullptr && !own->primary;
  const bool should_follow = is_standby && primary_ && patroni_should_work(observed);
  if (!should_follow || has_new_primary || advanced_at_ == kNever)
    return begin_anew(now);
  const bool is_useful = streams && own->replayed + kUnfinishedRecord >= own->received;
  if (is_useful || is_held_up(signs))
    return begin_anew(now);
  if (has_advanced(*own))
    advanced_at_ = now.boot;
}

// Only the primary can say whether it would serve this node, and whether their WAL fits.
void Ladder::compare_with_primary(const Now& now, const Observation& observed, bool has_new_primary,
                                  Effects& out) {
  const Duration every = scaled(kComparesEvery, observed);
  const bool is_suspect =
      !damage_.empty() || now.boot - advanced_at_ >= every || observed.state.must_compare_wal;
  if (!is_suspect) {
    answer_.reset();
    // Trouble after such a long time is a new one, and gets the mildest remedy again.
    if (works_.length(now.boot) >= scaled(kLadderIsOverAfter, observed))
      lowest_ = Rung::kRestart;
    return;
  }
  if (has_new_primary || now.boot - answered_at_ > kComparisonLasts)
    answer_.reset();
  if (primary_ && now.boot >= asks_at_) {
    asks_at_ = now.boot + every;
    out.push(CompareWal{});
  }
}

// A full disk explains a standstill, unless the WAL that this node needs is lost anyway.
void Ladder::judge_standstill(const Now& now, const Observation& observed, const Signs& signs) {
  standstill_.reset();
  if (is_full(signs) && !needs_new_data()) {
    served_from_ = now.boot;
  } else if (answer_ && now.boot - advanced_at_ >= scaled(kStandstillShows, observed)) {
    standstill_ = Standstill{*answer_};
  }
}

// While the primary does not serve this node, the cause lies elsewhere, and no rung would help. If
// the primary says that waiting is in vain, kStandstillShows is enough.
bool Ladder::has_stood_still_long_enough(const Now& now, const Observation& observed) const {
  if (!standstill_ || !standstill_->comparison.obstacle.empty())
    return false;
  return needs_new_data() ||
         now.boot - served_from_ >= scaled(kRungPatience - kComparesEvery, observed);
}

// After a restart, a standby may follow the primary's timeline, and leave its own commits behind.
bool Ladder::needs_new_data() const {
  const bool cannot_follow =
      answer_ && (answer_->fit == WalFit::kHasDiverged || answer_->fit == WalFit::kWalIsGone);
  return cannot_follow || has_own_commits();
}

// The mildest rung that has not been tried and can help. A rewind discards WAL, while a clone sets
// the old data aside. So only a clone may replace commits that the primary lacks.
Ladder::Rung Ladder::next_rung() const {
  // First aid has restarted a server with such damage already.
  const bool restart_may_help = damage_.empty() && !needs_new_data();
  if (lowest_ == Rung::kRestart && restart_may_help)
    return Rung::kRestart;
  const bool keeps_commits = has_own_commits();
  const bool rewind_may_help = answer_ && answer_->fit == WalFit::kCanRewind && !keeps_commits;
  return lowest_ <= Rung::kRewind && rewind_may_help ? Rung::kRewind : Rung::kClone;
}

RungCause Ladder::cause() const {
  CHECK(due_ && (!damage_.empty() || standstill_));
  if (!damage_.empty())
    return LastingDamage{damage_};
  return *standstill_;
}

Obstacle Ladder::wait() const {
  if (!answer_)
    return WorkWait{Awaited::kComparison};
  if (!answer_->obstacle.empty())
    return WorkWait{Awaited::kServingPrimary, "", answer_->obstacle};
  return std::nullopt;
}

// A new copy gets a restart again. Repair does not let it be replaced unless it has worked.
void Ladder::climb(const Now& now) {
  CHECK(due_);
  switch (*due_) {
    case Rung::kRestart:
      lowest_ = Rung::kRewind;
      break;
    case Rung::kRewind:
      lowest_ = Rung::kClone;
      break;
    case Rung::kClone:
      lowest_ = Rung::kRestart;
      break;
  }
  due_.reset();
  answer_.reset();
  standstill_.reset();
  begin_anew(now);
}

}  // namespace fluxpg::supervisor
