// The invariants about commits. They know what clients were told, and nothing of Patroni's rules.
#pragma once

#include <map>
#include <optional>

#include "simulation/sim/simulation.hpp"
#include "simulation/sim/wal.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::simulation {

class CommitCheck {
 public:
  explicit CommitCheck(Simulation& sim) : sim_(sim) {}

  // The primary `host` has told its clients that the first `end` records of its log are kept.
  void acknowledged(std::size_t host, const Wal& wal, std::size_t end);
  // A primary has added the last record of this log.
  void written(const Wal& wal);
  // `replaced`: another node has won an election since this one did.
  void promoted(std::size_t host, const Wal& wal, bool replaced);
  // True if the cluster has said since when commits may be missing, and this log has all earlier
  // ones. Those that it lacks are then given up.
  bool accept_announced_loss(const Wal& wal, const record::Loss& loss);
  // An operator has accepted the loss of all commits that this log lacks.
  void give_up(const Wal& wal, Excuse excuse);

  // How many commits that a client was ever told of, also given up ones, are in this log and in
  // none of the others.
  std::size_t only_in(const Wal& wal, const std::vector<Wal>& others) const;
  std::size_t missing_in(const Wal& wal) const { return kept_.end() - kept_.common(wal); }
  WallPoint last_commit_in(Wal wal) const;
  // The node that has acknowledged a commit in the last two seconds.
  std::optional<std::size_t> primary() const {
    return sim_.now() - last_at_ < seconds(2) ? last_by_ : std::nullopt;
  }

 private:
  void forget_all_but(const Wal& wal);
  void report(const char* invariant, std::size_t host, const std::string& what);

  Simulation& sim_;
  Wal kept_;                                // up to the last acknowledged commit
  std::vector<WallPoint> acknowledged_at_;  // for each record of it
  std::map<std::uint32_t, std::vector<WallPoint>> written_at_;  // for each record of a reign
  std::vector<Wal> given_up_;                                   // what `kept_` was before each loss
  TimePoint last_at_{};
  std::optional<std::size_t> last_by_;
  std::optional<std::size_t> newest_;  // the primary that was elected last
  Wal newest_wal_;                     // at its promotion
  bool reported_ = false;              // once per promotion is enough
};

}  // namespace fluxpg::simulation
