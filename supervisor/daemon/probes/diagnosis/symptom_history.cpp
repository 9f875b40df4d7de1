#include "supervisor/daemon/probes/diagnosis/symptom_history.hpp"

#include <algorithm>
#include <tuple>

namespace fluxpg::daemon {

namespace {
constexpr Duration kErrorIsRecent = seconds(45);  // etcd is started again after at most 30 s
constexpr Duration kDamageLasts = seconds(10);
constexpr int kDamageReturns = 3;
constexpr std::size_t kMaxErrors = 64;
}  // namespace

void SymptomHistory::note(TimePoint now, const Symptom& symptom) {
  if (symptom.cause == Cause::kProgress) {
    for (auto& [text, error] : errors_)
      error.overtaken = true;
    return;
  }
  std::erase_if(errors_, [&](const auto& entry) { return now - entry.second.last > memory_; });
  if (errors_.size() >= kMaxErrors)
    errors_.erase(
        std::ranges::min_element(errors_, {}, [](const auto& entry) { return entry.second.last; }));
  Error& error =
      errors_.try_emplace(symptom.text, Error{symptom.cause, now, now, 1, ++lines_}).first->second;
  if (error.last != now)
    ++error.times;
  error.last = now;
  error.overtaken = false;
}

void SymptomHistory::forget_damage() {
  std::erase_if(errors_, [](const auto& entry) {
    return entry.second.cause == Cause::kDamage || entry.second.cause == Cause::kUnknown;
  });
}

std::optional<Finding> SymptomHistory::finding(TimePoint now) const {
  std::optional<Finding> best;
  std::tuple<Cause, bool, TimePoint, std::uint64_t> best_rank;
  for (const auto& [text, error] : errors_) {
    const bool vague = error.cause <= Cause::kUnknown;  // each failover brings some of these
    if (now - error.last > kErrorIsRecent || (vague && error.times == 1))
      continue;
    const bool lasts =
        error.times >= kDamageReturns && error.last - error.first >= kDamageLasts / speedup_;
    const bool unusable = error.cause == Cause::kDamage && !error.overtaken && lasts;
    // Of the errors of one attempt, the first is the reason for the others.
    const auto rank = std::tuple(error.cause, unusable, error.last, lines_ - error.order);
    if (best && rank < best_rank)
      continue;
    best = Finding{{error.cause, text}, unusable, lasts && !error.overtaken};
    best_rank = rank;
  }
  return best;
}

}  // namespace fluxpg::daemon
