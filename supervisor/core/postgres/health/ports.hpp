// Decides from a node's logins at its own ports whether these serve the application. No I/O.
#pragma once

#include <string>

#include "base/condition_timer.hpp"

namespace fluxpg::supervisor::health {

// What a login and one query have found.
struct PortAnswer {
  // Unknown: it refuses the login.
  enum class From : std::uint8_t {
    kNobody,
    kUnknownServer,
    kStandby,
    kPrimary
  } from = From::kNobody;
  std::uint64_t timeline = 0;  // of a primary
  std::string error = {};      // if nobody has answered
};

class PortCheck {
 public:
  // `for_writes`: the port must lead to the primary.
  explicit PortCheck(bool for_writes) : for_writes_(for_writes) {}

  // Call it once a second. `primary` is the timeline of the primary, or 0 if that is not known.
  // Without a primary that commits, no port is to blame. True if a login should begin now.
  bool is_due(TimePoint now, bool cluster_commits, std::uint64_t primary);
  void take(TimePoint now, const PortAnswer& answer);

  // Why the port does not serve; empty: it does, or it has failed only for a moment.
  std::string fault(TimePoint now) const;
  bool has_served() const { return has_served_; }

 private:
  bool for_writes_;
  bool tries_ = false, has_served_ = false;
  std::uint64_t primary_ = 0;
  TimePoint next_{};
  ConditionTimer unserved_;  // from the start of the first login that has not succeeded
  std::string fault_;
};

}  // namespace fluxpg::supervisor::health
