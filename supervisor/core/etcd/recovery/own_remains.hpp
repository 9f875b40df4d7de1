// Finds out what this node still has while its cluster has no primary, for the announcement by
// which all nodes choose the best copy. And tells etcd of a loss that this node alone knows of.
#pragma once

#include <optional>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class OwnRemains {
 public:
  void take(const Now& now, const CopySeen& seen);
  // `in_touch_at`: when this node last had a majority, if it knows.
  void tick(const Now& now, const Observation& observed, std::optional<TimePoint> in_touch_at,
            Effects& out);

  // True if the app has had a database, and has been without a primary for longer than a failover.
  bool is_stranded() const { return is_stranded_; }
  // Without the fields about etcd. nullopt: this node is not stranded, or has not read its copy.
  std::optional<gossip::Remains> remains(const Observation& observed) const;

 private:
  void note_time(const Now& now, const Observation& observed, std::optional<TimePoint> in_touch_at,
                 Effects& out) const;
  void tell_loss(const Now& now, const Observation& observed, Effects& out);

  ConditionTimer without_primary_;
  bool is_stranded_ = false;
  std::optional<CopySeen> copy_;
  TimePoint read_at_{};  // the next reading
  TimePoint tell_at_{};
};

}  // namespace fluxpg::supervisor
