#include "supervisor/daemon/output/logs/wait_log.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <utility>

#include "base/text.hpp"

namespace fluxpg::daemon::logs {

namespace {

constexpr std::size_t kMostReasonsAtOnce = 12;  // a cluster may have a hundred silent nodes

// A reason has not changed if only a duration or an amount has. An address or a node's name still
// counts.
std::string without_amounts(const std::string& reason) {
  std::vector<std::string> words = words_of(reason, " ");
  std::erase_if(words, [](const std::string& word) {
    return std::isdigit(static_cast<unsigned char>(word.front())) != 0 &&
           std::ranges::count(word, '.') < 3;
  });
  return joined(words, " ");
}

std::string with_full_stop(const std::string& text) {
  return text.ends_with('.') || text.ends_with('?') ? text : text + ".";
}

// The causes come first, because the other reasons mostly follow from them.
std::vector<std::string> reasons_of(const supervisor::NodeStatus& status,
                                    const std::vector<Advice>& causes) {
  std::vector<std::string> reasons;
  for (const Advice& advice : causes)
    reasons.push_back(advice.cause + ". " + advice.cure + ".");
  // Before there is a cluster, all else follows from them, and its remedies would mislead.
  const bool is_first_start = std::ranges::count(status.problems, supervisor::Code("no-cluster"),
                                                 &supervisor::Problem::code) != 0;
  if (is_first_start && !causes.empty())
    return reasons;
  for (const supervisor::Activity& doing : status.doing) {
    if (!doing.waits_for.empty())
      reasons.push_back("Under way: " + doing.what +
                        ". It waits for: " + with_full_stop(doing.waits_for));
  }
  for (const supervisor::Problem& problem : status.problems) {
    if (problem.severity == supervisor::Severity::kWarning)
      continue;
    const std::string text = with_full_stop(problem.text);
    const std::string remedy =
        text.ends_with(problem.code.remedy()) ? "" : " " + std::string(problem.code.remedy());
    reasons.push_back(std::string("Problem ")
                          .append(problem.code.text())
                          .append(": ")
                          .append(text)
                          .append(remedy));
  }
  return reasons;
}

}  // namespace

std::vector<std::string> WaitLog::take(TimePoint now, const supervisor::NodeStatus& status,
                                       const std::vector<Advice>& causes) {
  is_healthy_ = status.health() == supervisor::Health::kHealthy;
  const std::vector<std::string> reasons =
      is_healthy_ ? std::vector<std::string>() : reasons_of(status, causes);
  std::set<std::string> keys;
  for (const std::string& reason : reasons)
    keys.insert(without_amounts(reason));
  for (const supervisor::Problem& problem : status.problems)
    keys.insert(problem.id());
  lasting_.take(now, keys, kToldAfter);
  std::erase_if(told_at_, [&](const auto& told) {
    return !lasting_.lasts(told.first) || now - told.second >= kToldAgainAfter;
  });

  // While one problem follows another, the node gets on. An activity that lasts meanwhile, such as
  // that of a spare node, is no reason.
  const auto is_lasting_problem = [this](const supervisor::Problem& problem) {
    return lasting_.lasts(problem.id());
  };
  if (std::ranges::none_of(status.problems, is_lasting_problem))
    return {};

  std::vector<std::string> lines;
  for (const std::string& reason : reasons) {
    const std::string key = without_amounts(reason);
    if (lasting_.lasts(key) && told_at_.try_emplace(key, now).second)
      lines.push_back(reason);
  }
  if (lines.empty())
    return lines;
  lines.resize(std::min(lines.size(), kMostReasonsAtOnce));
  const bool had_told = std::exchange(has_told_, true);
  if (!had_told)
    lines.emplace_back("To try all that this node needs, run `fluxpgctl doctor` in its container.");
  return lines;
}

bool WaitLog::has_ended() {
  if (!is_healthy_)
    return false;
  return std::exchange(has_told_, false);
}

bool RepeatFilter::admits(TimePoint now, const std::string& line) {
  std::erase_if(seen_, [now](const auto& each) { return now - each.second.back() >= minutes(1); });
  std::deque<TimePoint>& times = seen_[line];
  const bool is_frequent = times.size() == kMostInAMinute && now - times.front() < minutes(1);
  times.push_back(now);
  if (times.size() > kMostInAMinute)
    times.pop_front();
  return !is_frequent;
}

}  // namespace fluxpg::daemon::logs
