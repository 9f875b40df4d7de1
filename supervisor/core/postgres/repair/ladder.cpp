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

bool patroni_should_work(const Observation& observed) {
  const Process::State state = observed.host.patroni.state;
  const bool runs = state != Process::State::kStopped && state != Process::State::kUnknown;
  return runs && observed.config.runs_patroni && !observed.view.patroni_paused();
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
  if (value < std::exchange(mark.last, value) && mark.new_attempts < kMostNewAttempts) {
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

void Ladder::ask_primary(const Now& now, Duration every, Effects& out) {
  if (!primary_ || now.boot < asks_at_)
    return;
  asks_at_ = now.boot + every;
  out.push(CompareWal{});
}

void Ladder::take(const Now& now, const ReplicaSeen& seen) {
  const bool was_served = answer_ && answer_->obstacle.empty();
  if (!was_served)
    served_from_ = now.boot;
  answer_ = seen;
  answered_at_ = now.boot;
}

void Ladder::tick(const Now& now, const Observation& observed, const Signs& signs, Effects& out) {
  const auto scaled = [&observed](Duration time) {
    return time / observed.config.rules.repair_speedup;
  };
  const health::Report* own = signs.report;
  const bool has_new_primary = std::exchange(primary_, signs.primary) != signs.primary;
  const bool follows = own != nullptr && !own->primary && primary_ && patroni_should_work(observed);
  const bool streams = works_.holds_for(signs.data.database_works, now.boot, kStreamsForGood);
  const bool is_useful = follows && streams && own->replayed + kUnfinishedRecord >= own->received;
  if (!follows || has_new_primary || is_useful || is_held_up(signs) || advanced_at_ == kNever) {
    begin_anew(now);
  } else if (has_advanced(*own)) {
    advanced_at_ = now.boot;
  }

  damage_ = signs.damage;
  const Duration standstill = now.boot - advanced_at_;
  const bool is_suspect = !damage_.empty() || standstill >= scaled(kComparesEvery);
  if (!is_suspect || has_new_primary || now.boot - answered_at_ > kComparisonLasts)
    answer_.reset();
  if (is_suspect)
    ask_primary(now, scaled(kComparesEvery), out);
  if (!is_suspect && works_.length(now.boot) >= scaled(kLadderIsOverAfter))
    lowest_ = Rung::kRestart;

  const bool waits_for_room = is_full(signs) && !needs_new_data();
  if (waits_for_room)
    served_from_ = now.boot;
  const bool stands_still = answer_ && !waits_for_room && standstill >= scaled(kStandstillShows);
  trouble_ = stands_still ? describe_standstill() : "";
  const bool is_served = stands_still && answer_->obstacle.empty();
  const bool has_waited =
      is_served &&
      (needs_new_data() || now.boot - served_from_ >= scaled(kRungPatience - kComparesEvery));
  due_ = has_waited || !damage_.empty() ? std::optional(next_rung()) : std::nullopt;
}

bool Ladder::needs_new_data() const {
  return answer_ && (answer_->fit == WalFit::kHasDiverged || answer_->fit == WalFit::kWalIsGone);
}

Ladder::Rung Ladder::next_rung() const {
  // First aid has restarted a server with such damage already.
  const bool restart_may_help = damage_.empty() && !needs_new_data();
  if (lowest_ == Rung::kRestart && restart_may_help)
    return Rung::kRestart;
  const bool keeps_commits = has_own_commits();
  const bool rewind_may_help = answer_ && answer_->fit == WalFit::kCanRewind && !keeps_commits;
  return lowest_ <= Rung::kRewind && rewind_may_help ? Rung::kRewind : Rung::kClone;
}

std::string Ladder::describe_standstill() const {
  if (!answer_->obstacle.empty())
    return "makes no progress, and does not reach the primary: " + answer_->obstacle;
  return name_of(answer_->fit, {"makes no progress", "has WAL that does not fit the primary's",
                                "has WAL that does not fit the primary's",
                                "needs WAL that the primary has deleted"});
}

std::string Ladder::reason() const {
  return damage_.empty() ? "it " + trouble_ : damage_;
}

std::string Ladder::obstacle() const {
  if (!answer_)
    return "a comparison of its WAL with the primary's";
  return answer_->obstacle.empty() ? "" : "the primary to serve this node: " + answer_->obstacle;
}

// A new copy gets a restart again. Repair does not let it be replaced unless it has worked.
void Ladder::climb(const Now& now) {
  CHECK(due_);
  lowest_ = *due_ == Rung::kRestart  ? Rung::kRewind
            : *due_ == Rung::kRewind ? Rung::kClone
                                     : Rung::kRestart;
  due_.reset();
  answer_.reset();
  trouble_.clear();
  begin_anew(now);
}

}  // namespace fluxpg::supervisor
