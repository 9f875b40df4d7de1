#include "supervisor/core/report/failover.hpp"

#include "base/check.hpp"

namespace fluxpg::report {

std::string words(const std::optional<supervisor::Sickness>& sickness) {
  if (!sickness)
    return "";
  if (sickness->kind == supervisor::Sickness::Kind::kUnreachable)
    return "most voters cannot reach it";
  return sickness->reported.empty() ? "it cannot commit" : sickness->reported;
}

std::string words(const std::optional<supervisor::FailoverObstacle>& obstacle) {
  using Kind = supervisor::FailoverObstacle::Kind;
  if (!obstacle)
    return "";
  switch (obstacle->kind) {
    case Kind::kTurnedOff:
      return "FAILOVER=expiry";
    case Kind::kKeysAreUnread:
      return "Patroni's keys in etcd were not read yet";
    case Kind::kNoPrimary:
      return "there is no primary";
    case Kind::kAsynchronous:
      return "commits do not wait for a standby";
    case Kind::kPatroniIsPaused:
      return "Patroni is paused";
    case Kind::kEvictionsArePaused:
      return "evictions are paused";
    case Kind::kNoSynchronousStandby:
      return "no standby confirms commits";
    case Kind::kNamesAreNotUsed:
      return "not every node reaches PostgreSQL by the names of the nodes yet";
    case Kind::kSickInARow:
      return "the primaries before it fell sick too, so look for a common cause. The next try is "
             "in " +
             whole_seconds(obstacle->left);
  }
  CHECK(false);
}

std::string sick_primary_stays(const std::string& primary,
                               const std::optional<supervisor::FailoverObstacle>& obstacle) {
  return obstacle ? "the sick primary " + primary + " is not replaced: " + words(obstacle) : "";
}

}  // namespace fluxpg::report
