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
  // Why that rung is due.
  std::string reason() const;
  // What it must still wait for; empty: nothing.
  std::string obstacle() const;
  void climb(const Now& now);

  bool has_own_commits() const { return answer_ && answer_->has_own_commits; }
  bool lacks_wal() const { return answer_ && answer_->fit == ReplicaSeen::Fit::kWalIsGone; }
  // Continues "PostgreSQL on NODE ..."; empty: it works or advances.
  const std::string& trouble() const { return trouble_; }

 private:
  struct Mark {
    std::uint64_t last = 0;
    std::uint64_t best = 0;
    int new_attempts = 0;
  };

  bool has_advanced(const health::Report& report);
  bool has_raised(const std::string& name, std::uint64_t value);
  void begin_anew(const Now& now);
  void ask_primary(const Now& now, Duration every, Effects& out);
  bool needs_new_data() const;
  Rung next_rung() const;
  std::string describe_standstill() const;

  NodeId primary_;
  ConditionTimer works_;
  std::map<std::string, Mark> marks_;
  TimePoint advanced_at_ = kNever;
  TimePoint served_from_{};  // the primary has had no obstacle since

  std::optional<ReplicaSeen> answer_;
  TimePoint answered_at_{};
  TimePoint asks_at_{};

  std::string damage_;
  std::string trouble_;
  Rung lowest_ = Rung::kRestart;  // that has not been tried
  std::optional<Rung> due_;
};

}  // namespace fluxpg::supervisor
