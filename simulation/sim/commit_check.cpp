#include "simulation/sim/commit_check.hpp"

#include <utility>

namespace fluxpg::simulation {

namespace {
constexpr const char* kCommitsSurvive = "acknowledged-commits-survive";
constexpr Duration kPromisedWait = seconds(30);
}  // namespace

void CommitCheck::acknowledged(std::size_t host, const Wal& wal, std::size_t end) {
  last_at_ = sim_.now();
  last_by_ = host;
  if (newest_ && newest_ != host && newest_wal_.common(wal) < end) {
    return report(
        kCommitsSurvive, host,
        "acknowledges a commit that the new primary " + sim_.host(*newest_).name + " lacks");
  }
  if (kept_.common(wal) >= end)
    return;
  if (missing_in(wal) > 0)
    report(kCommitsSurvive, host, "acknowledges a commit, and lacks earlier ones");
  kept_.copy(wal, end);
}

void CommitCheck::acknowledged_alone(std::size_t host, Duration alone_for) {
  if (sim_.options().instances == 1 || (alone_for >= kPromisedWait && !sim_.options().strict))
    return;
  report("waits-for-standbys", host,
         "acknowledges a commit alone after " + std::to_string(to_ms(alone_for) / 1000) + " s");
}

void CommitCheck::promoted(std::size_t host, const Wal& wal, bool replaced) {
  const std::size_t missing = missing_in(wal);
  if (replaced) {
    if (missing > 0)
      sim_.excuse("late-promotion");
    return;
  }
  newest_ = host;
  newest_wal_ = wal;
  reported_ = false;
  if (missing > 0)
    report(kCommitsSurvive, host,
           "becomes the primary, and lacks " + std::to_string(missing) + " acknowledged commits");
  kept_.truncate(kept_.common(wal));
}

void CommitCheck::restored(const Wal& wal) {
  if (missing_in(wal) == 0)
    return;
  sim_.count("happened: an announced loss of commits");
  forget_all_but(wal);
}

void CommitCheck::give_up(const Wal& wal, Excuse excuse) {
  sim_.excuse(excuse);
  forget_all_but(wal);
}

void CommitCheck::forget_all_but(const Wal& wal) {
  given_up_.push_back(kept_);
  kept_.truncate(kept_.common(wal));
}

std::size_t CommitCheck::only_in(const Wal& wal, const std::vector<Wal>& others) const {
  const auto only_here = [&](const Wal& acknowledged) {
    std::size_t elsewhere = 0;
    for (const Wal& other : others)
      elsewhere = std::max(elsewhere, acknowledged.common(other));
    return acknowledged.common(wal) - std::min(acknowledged.common(wal), elsewhere);
  };
  std::size_t count = only_here(kept_);
  for (const Wal& acknowledged : given_up_)
    count += only_here(acknowledged);
  return count;
}

void CommitCheck::report(const char* invariant, std::size_t host, const std::string& what) {
  if (!sim_.over() && !std::exchange(reported_, true))
    sim_.violate(invariant, sim_.host(host).name + " " + what);
}

}  // namespace fluxpg::simulation
