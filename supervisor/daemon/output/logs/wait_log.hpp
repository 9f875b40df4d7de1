// Chooses the lines with which a node that is not healthy says why in the container's log. No I/O.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "supervisor/daemon/config/advice.hpp"
#include "supervisor/daemon/output/events/problems.hpp"

namespace fluxpg::daemon::logs {

class WaitLog {
 public:
  // A usual start or failover is over by then, and a node still says why within half a minute.
  static constexpr Duration kToldAfter = seconds(15);
  static constexpr Duration kToldAgainAfter = minutes(10);

  // Call it once a second. Returns the reasons that are new, or were last told long ago. `causes`
  // count only if the status has a problem.
  std::vector<std::string> take(TimePoint now, const supervisor::NodeStatus& status,
                                const std::vector<Advice>& causes);
  // True once, when a node that has told a reason is healthy again.
  bool has_ended();

 private:
  events::Lasting lasting_;
  std::map<std::string, TimePoint> told_at_;  // by the reason without its durations and amounts
  bool has_told_ = false;
  bool is_healthy_ = false;
};

// Keeps a line that comes many times a minute from burying the reasons, as those about a node that
// is half reachable do.
class RepeatFilter {
 public:
  static constexpr std::size_t kMostInAMinute = 10;

  bool admits(TimePoint now, const std::string& line);

 private:
  std::map<std::string, std::deque<TimePoint>> seen_;  // the last few times of each line
};

}  // namespace fluxpg::daemon::logs
