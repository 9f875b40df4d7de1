// Decides what a node tries when it is no useful standby and makes no progress, whatever the cause:
// a restart, a rewind, and a clone.
//
// No message has to be known for that. What is known only shortens the way: a rung that cannot help
// is left out. Time counts only while the primary would serve this node, because otherwise the
// cause lies outside it. Repair adds the rules for each loss of a copy.
#pragma once

#include <map>
#include <optional>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/reasons/work.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Ladder {
 public:
  enum class Rung : std::uint8_t {
    kRestart,
    kRewind,
    kClone
  };

  struct Signs {
    const DataSeen& data;
    const health::Report* report = nullptr;  // this node's
    NodeId primary;                          // zero: there is none
    // Keeps ending PostgreSQL's start, also after first aid; empty: nothing does.
    std::string damage;
  };
  void tick(const Now& now, const Observation& observed, const Signs& signs, Effects& out);
  void take(const Now& now, const ReplicaSeen& seen);

  std::optional<Rung> due() const { return due_; }
  // These two are about the rung that is due.
  RungCause cause() const;
  Obstacle wait() const;
  void climb(const Now& now);

  bool has_compared() const { return answer_ && answer_->obstacle.empty(); }
  bool has_own_commits() const { return answer_ && answer_->has_own_commits; }
  bool lacks_wal() const { return answer_ && answer_->fit == ReplicaSeen::Fit::kWalIsGone; }
  // nullopt: PostgreSQL works or advances, or has not stood still for long.
  const std::optional<Standstill>& standstill() const { return standstill_; }

 private:
  // One measure of progress, such as the replayed WAL or the bytes of a clone.
  struct Mark {
    std::uint64_t last = 0;
    std::uint64_t best = 0;  // since the work last began; never less than `last`
    int new_attempts = 0;    // how often it has fallen back, and counted from zero again
  };

  void watch_progress(const Now& now, const Observation& observed, const Signs& signs,
                      bool has_new_primary);
  void compare_with_primary(const Now& now, const Observation& observed, bool has_new_primary,
                            Effects& out);
  void judge_standstill(const Now& now, const Observation& observed, const Signs& signs);
  bool has_stood_still_long_enough(const Now& now, const Observation& observed) const;
  Rung next_rung() const;

  bool has_advanced(const health::Report& report);
  bool has_raised(const std::string& name, std::uint64_t value);
  void begin_anew(const Now& now);
  bool needs_new_data() const;

  NodeId primary_;  // all below is about this one; zero: there is none
  ConditionTimer works_;
  std::map<std::string, Mark> marks_;
  TimePoint advanced_at_ = kNever;  // or was of use, or excused; kNever: before the first tick
  TimePoint served_from_{};         // nothing outside this node has held it up since

  std::optional<ReplicaSeen> answer_;  // of the primary; kept only while this node is suspect
  TimePoint answered_at_{};
  TimePoint asks_at_{};

  std::string damage_;  // as in Signs
  std::optional<Standstill> standstill_;
  Rung lowest_ = Rung::kRestart;  // that has not been tried
  std::optional<Rung> due_;       // only with damage_ or standstill_
};

}  // namespace fluxpg::supervisor
