#include "supervisor/daemon/output/logs/throttle.hpp"

#include <fluxpg/contract.h>

#include <cctype>
#include <utility>

namespace fluxpg::daemon::logs {

namespace {

constexpr std::size_t kPrefixBytes = 50;

// The same for messages that differ only in numbers, addresses and ids.
std::string kind_of(const Entry& entry) {
  std::string text =
      entry.program == "etcd" ? entry.text.substr(0, entry.text.find("; ")) : entry.text;
  if (entry.program != "postgres" && !entry.further.empty())
    text += entry.further.back();  // the cause in a traceback
  std::string kind = entry.program;
  std::string word;
  for (const char c : " " + text + " ") {
    word += c;
    if (std::isxdigit(static_cast<unsigned char>(c)) != 0)
      continue;
    kind += word.find_first_of("0123456789") == std::string::npos ? word : std::string(1, c);
    word.clear();
  }
  return kind;
}

// An application's ERRORs and an untrusted client's FATAL logins must not use up the room for a
// PANIC.
std::string budget_of(const Entry& entry) {
  if (entry.program == "postgres") {
    for (const char* severity : {"LOG", "FATAL", "PANIC"}) {
      if (entry.text.starts_with(severity))
        return severity;
    }
  }
  return entry.program + (entry.level == Level::kError ? " error" : "");
}

}  // namespace

bool Throttle::admits(const Entry& entry, Routine routine, TimePoint now) {
  const std::string name = kind_of(entry);
  if (!kinds_.contains(name) && kinds_.size() >= kMostKinds)
    return routine == Routine::kNo && pay(entry, now);
  Kind& kind = kinds_.try_emplace(name, Kind{{}, now, now}).first->second;
  kind.last = {entry.program, entry.level, entry.text};
  kind.seen = now;
  ++kind.repeats;
  if (kind.shown.empty() && routine == Routine::kPassing &&
      (now - kind.since < kPasses || kind.repeats < kOften))
    return false;
  if (kind.shown.size() >= (entry.program == "postgres" ? kVariants : 1) ||
      std::ranges::count(kind.shown, entry.text) != 0)
    return false;
  --kind.repeats;
  if (!pay(entry, now)) {
    if (kind.shown.empty() && routine == Routine::kNo)
      kinds_.erase(name);
    return false;
  }
  kind.shown.push_back(entry.text);
  return true;
}

bool Throttle::pay(const Entry& entry, TimePoint now) {
  Budget& budget = budgets_.try_emplace(budget_of(entry), Budget{{entry.program, entry.level}, now})
                       .first->second;
  budget.bytes =
      std::min(kBurstBytes, budget.bytes + kBytesPerSecond *
                                               to_seconds(now - std::exchange(budget.filled, now)));
  if (budget.bytes <= 0) {
    if (budget.dropped++ == 0)
      budget.drops_since = now;
    return false;
  }
  // A message is shown whole, even on credit.
  budget.bytes -= static_cast<double>(kPrefixBytes + entry.text.size());
  for (const std::string& line : entry.further)
    budget.bytes -= static_cast<double>(kPrefixBytes + line.size());
  return true;
}

std::vector<Entry> Throttle::summaries(TimePoint now) {
  std::vector<Entry> result;
  for (auto& [name, kind] : kinds_) {
    const bool has_ended = now - kind.seen >= kFirstRest;
    if (kind.shown.empty() || kind.repeats == 0 || (now - kind.since < kind.rest && !has_ended))
      continue;
    Entry summary = kind.last;
    summary.text.insert(0, std::to_string(kind.repeats) + " more like this in " +
                               whole_seconds(now - kind.since) + ": ");
    if (pay(kind.last, now))
      result.push_back(std::move(summary));
    kind.since = now;
    kind.repeats = 0;
    kind.rest = std::min(2 * kind.rest, kLongestRest);
  }
  std::erase_if(kinds_, [now](const auto& each) {
    return now - each.second.seen >= (each.second.shown.empty() ? kPasses / 2 : kFirstRest);
  });
  for (auto& [name, budget] : budgets_) {
    if (budget.dropped == 0 || now - budget.drops_since < kFirstRest)
      continue;
    budget.notice.text = std::to_string(std::exchange(budget.dropped, 0)) +
                         " more messages are only in the files in " FLUXPG_LOGS ".";
    result.push_back(budget.notice);
  }
  return result;
}

}  // namespace fluxpg::daemon::logs
