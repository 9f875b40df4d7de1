#include "supervisor/core/postgres/health/ports.hpp"

#include <utility>

namespace fluxpg::supervisor::health {

namespace {

// Each login derives a key, and costs a handshake and a process of PostgreSQL.
constexpr Duration kPortIsTriedEvery = seconds(30);
constexpr Duration kPortMayFailFor = seconds(8);  // the route follows a new primary within seconds

std::string fault_in(const PortAnswer& answer, bool for_writes, std::uint64_t primary) {
  using From = PortAnswer::From;
  if (answer.from == From::kNobody)
    return "leads to no server: " + answer.error;
  if (answer.from == From::kStandby && for_writes)
    return "leads to a standby instead of the primary";
  if (answer.from == From::kPrimary && primary != 0 && answer.timeline != primary)
    return "leads to another primary than the cluster's";
  return "";
}

}  // namespace

bool PortCheck::is_due(TimePoint now, bool cluster_commits, std::uint64_t primary) {
  const auto primary_before = std::exchange(primary_, primary);
  if (primary_before != primary || !cluster_commits)
    next_ = now;
  if (!cluster_commits)
    unserved_ = {};
  if (!cluster_commits || now < next_)
    return false;
  unserved_.set(true, now);
  return !std::exchange(tries_, true);
}

void PortCheck::take(TimePoint now, const PortAnswer& answer) {
  tries_ = false;
  fault_ = fault_in(answer, for_writes_, primary_);
  if (!fault_.empty())
    return;
  has_served_ = true;
  unserved_ = {};
  next_ = now + kPortIsTriedEvery;
}

std::string PortCheck::fault(TimePoint now) const {
  if (unserved_.length(now) < kPortMayFailFor)
    return "";
  return fault_.empty() ? "leads to no server: no answer in time" : fault_;
}

}  // namespace fluxpg::supervisor::health
