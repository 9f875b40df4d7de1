#include "supervisor/core/report/work.hpp"

#include <utility>

#include "base/names.hpp"

namespace fluxpg::report {

using supervisor::Awaited;

std::string awaited(const supervisor::WorkWait& wait) {
  const std::string node = wait.node.empty() ? "a standby" : wait.node;
  switch (wait.what) {
    case Awaited::kEtcd:
      return "etcd to answer";
    case Awaited::kHealthyMajority:
      return "a healthy majority of the voters: without it, the data here may be the last or the "
             "newest copy";
    case Awaited::kLock:
      return "the maintenance lock";
    case Awaited::kLockOfOther:
      return "the maintenance lock, which " + node + " has for: " + wait.detail;
    case Awaited::kEndOfPatronisPause:
      return "the end of Patroni's pause";
    case Awaited::kEndOfEvictionPause:
      return "evictions to be resumed";
    case Awaited::kEndOfShadowMode:
      return "evictions, which are in shadow mode";
    case Awaited::kEndOfStop:
      return "the end of this node's stop";
    case Awaited::kEndOfOwnChange:
      return "the end of this node's stop, leave, bootstrap or recovery";
    case Awaited::kLeaderKey:
      return "Patroni's leader key";
    case Awaited::kDemotion:
      return "this node to become a standby";
    case Awaited::kPatronisAnswer:
      return "Patroni's answer";
    case Awaited::kRestBetweenRepairs:
      return "another " + wait.detail + ", because this is not its first repair. Check the disk";
    case Awaited::kComparison:
      return "a comparison of its WAL with the primary's";
    case Awaited::kOrderedRestart:
      return "`fluxpgctl restart`, because " + wait.detail + " attempts have not helped";
    case Awaited::kOtherSettings:
      return "other settings than those that " + node + " has refused";
    case Awaited::kDecisionOnOtherDatabase:
      return "an operator, because the PostgreSQL data here is not a copy of the cluster's "
             "database";
    case Awaited::kPrimary:
      return "a primary";
    case Awaited::kRunAsPrimary:
      return node + " to run as the primary";
    case Awaited::kOtherPrimary:
      return "another node to become the primary: until then, the data here is the newest copy";
    case Awaited::kRunningPrimary:
      return "a running primary: without it, the data here may be the last or the newest copy";
    case Awaited::kElectedPrimary:
      return "a primary that is known to have all acknowledged commits";
    case Awaited::kVerifiedPrimary:
      return "a primary whose pages are all verified: until then, the data here may be the only "
             "intact copy";
    case Awaited::kServingPrimary:
      return "the primary to serve this node: " + wait.detail;
    case Awaited::kHandOver:
      return node + " to hand over";
    case Awaited::kReturn:
      return node + " to come back";
    case Awaited::kCatchUp:
    case Awaited::kSuccessor:
      return node + " to catch up with the primary";
    case Awaited::kAnotherStandby:
      return "another standby, because commits need " + node;
    case Awaited::kStandbyThatMayLead:
      return "a standby that may become the primary";
    case Awaited::kSuccessorWithRoom:
      return node + " with free space";
    case Awaited::kVerifiedSuccessor:
      return node + " whose pages are all verified";
    case Awaited::kTakeOver:
      return node + " to take over from " + wait.detail;
    case Awaited::kRestart:
      return node + " to restart";
    case Awaited::kRestartIfPending:
      return node + " to restart, if a setting needs that";
    case Awaited::kRoundTrips:
      return "the round trips of " + node;
    case Awaited::kSamePrimaryOn:
      return "the same PRIMARY_ON on " + node;
    case Awaited::kEndOfCooldown:
      return "the end of the hours of rest after the last switchover";
    case Awaited::kLookAtSessions:
      return "a look at the primary's sessions and tables";
    case Awaited::kEndOfObstacle:
      return wait.detail;
    case Awaited::kNewCount:
      return "a new count of the traffic, because a long job has just ended";
  }
  std::unreachable();
}

std::string trouble_of(const supervisor::Standstill& standstill) {
  const supervisor::ReplicaSeen& comparison = standstill.comparison;
  if (!comparison.obstacle.empty())
    return "makes no progress, and does not reach the primary: " + comparison.obstacle;
  return name_of(comparison.fit, {"makes no progress", "has WAL that does not fit the primary's",
                                  "has WAL that does not fit the primary's",
                                  "needs WAL that the primary has deleted"});
}

std::string words(const supervisor::RungCause& cause) {
  if (const auto* damage = std::get_if<supervisor::LastingDamage>(&cause))
    return damage->symptom;
  return "it " + trouble_of(std::get<supervisor::Standstill>(cause));
}

}  // namespace fluxpg::report
