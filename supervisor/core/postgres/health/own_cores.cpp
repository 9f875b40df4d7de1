#include "supervisor/core/postgres/health/own_cores.hpp"

namespace fluxpg::supervisor::health {

namespace {

// Idle sessions count, too. Once they all compute, the daemon may not get to act.
constexpr std::size_t kManySessions = 30;
constexpr Duration kLoadMayReturn = minutes(5);
constexpr Duration kFailoverIsOver = seconds(10);

}  // namespace

void OwnCores::look(const std::optional<Sample>& sample, TimePoint now) {
  const bool is_standby = sample && sample->timeline == 0;
  no_standby_.set(!is_standby, now);
  if (sample && sample->sessions >= kManySessions)
    loaded_until_ = now + kLoadMayReturn;

  if (now < loaded_until_ || no_standby_.length(now) >= kFailoverIsOver)
    are_needed_ = true;
  else if (is_standby)
    are_needed_ = false;
}

}  // namespace fluxpg::supervisor::health
