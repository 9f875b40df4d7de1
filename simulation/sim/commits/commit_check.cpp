#include "simulation/sim/commits/commit_check.hpp"

#include <utility>

namespace fluxpg::simulation {

namespace {
constexpr const char* kCommitsSurvive = "acknowledged-commits-survive";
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
  acknowledged_at_.resize(kept_.common(wal));
  acknowledged_at_.resize(end, sim_.true_time());
  kept_.copy(wal, end);
}

void CommitCheck::written(const Wal& wal) {
  const auto [reign, before] = wal.last();
  written_at_[reign].resize(before + 1, sim_.true_time());
}

WallPoint CommitCheck::last_commit_in(Wal wal) const {
  for (; wal.end() > 0; wal.truncate(wal.end() - 1)) {
    const auto [reign, before] = wal.last();
    if (before > 0)  // the first record of a reign is no commit
      return written_at_.at(reign).at(before);
  }
  return {};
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

bool CommitCheck::accept_announced_loss(const Wal& wal, const record::Loss& loss) {
  const std::int64_t first_missing_ms = unix_ms(acknowledged_at_.at(kept_.common(wal)));
  if (first_missing_ms < loss.complete_until_ms || loss.at_ms < first_missing_ms)
    return false;
  sim_.count("happened: an announced loss of commits");
  forget_all_but(wal);
  return true;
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
