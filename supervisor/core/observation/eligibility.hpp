// Decides this node's standing. The node announces it, so that all nodes and its Patroni act on the
// same one.
//
// The evidence can be wrong. So a standing never counts as death, stops no replication and deletes
// nothing: it only moves roles.
#pragma once

#include "base/condition_timer.hpp"
#include "discovery/agreement.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Eligibility {
 public:
  void take(PortsSeen seen) { ports_ = std::move(seen); }
  void take(const Now& now, const Observation& observed, const discovery::Answer& answer);
  void tick(const Now& now, const Observation& observed);

  Standing standing() const;
  // True once this node should also hand over the primary role and its vote. That takes longer for
  // a closed port, which may open again.
  bool must_hand_over(const Now& now) const;
  // What this node tells the others about their ports.
  const std::vector<std::uint64_t>& unreached() const { return unreached_; }
  // True while the standing may change with the next answers of the Flux API, or this node must
  // look for its replacements.
  bool awaits_list(const Now& now, const Observation& observed) const;

 private:
  void list_unreached(const Now& now, const Observation& observed);
  bool most_voters_blame(const Observation& observed) const;
  void judge_reach(const Now& now, const Observation& observed);
  bool last_answer_says_surplus(const Observation& observed) const;

  PortsSeen ports_;
  std::vector<std::uint64_t> unreached_;
  ConditionTimer blamed_;
  ConditionTimer unblamed_;
  bool is_unreachable_ = false;

  std::size_t rows_before_ = 0;  // in the last answer
  bool is_listed_ = true;        // in the last answer
  discovery::Agreement<bool> surplus_answers_;
  bool is_surplus_ = false;

  bool is_twin_ = false;
};

}  // namespace fluxpg::supervisor
