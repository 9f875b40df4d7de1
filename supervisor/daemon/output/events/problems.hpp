// Tells how grave the problems are, and whether they last.
#pragma once

#include <map>
#include <set>
#include <string>

#include "supervisor/core/interface/status.hpp"

namespace fluxpg::daemon::events {

// The numbers are stored, and sent to other nodes.
enum class Gravity : std::uint8_t {
  kHealthy = 0,
  kDegraded = 1,
  kUnwritable = 2,
  kMajorityLost = 3
};
Gravity gravity_of(const supervisor::NodeStatus& status);

// Eight hex digits at most, equal on all nodes.
std::string digest(std::string_view text);
inline std::string fingerprint(const supervisor::Problem& problem) {
  return digest(problem.id());
}

// A condition lasts once it has held for long enough. Pauses count back at a quarter of the speed,
// so one that flaps also gets there.
class Lasting {
 public:
  // After such a pause, a condition that has lasted starts anew.
  static constexpr Duration kOver = seconds(10);

  void take(TimePoint now, const std::set<std::string>& holding, Duration enough);
  bool lasts(const std::string& condition) const;

 private:
  struct Account {
    Duration held{};
    TimePoint seen{};
    bool lasts = false;
  };
  std::map<std::string, Account> accounts_;
  TimePoint now_{};
};

}  // namespace fluxpg::daemon::events
