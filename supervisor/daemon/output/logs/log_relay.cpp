#include "supervisor/daemon/output/logs/log_relay.hpp"

#include <fluxpg/contract.h>

#include <cctype>
#include <format>
#include <fstream>
#include <utility>

namespace fluxpg::daemon::logs {

namespace {

constexpr std::size_t kPrefixBytes = 50;
constexpr std::uintmax_t kMostBytesAtOnce = 11 << 20;  // a whole file of supervisord
constexpr std::size_t kLongestReadLine = 8 << 10;

bool is_addition(const Entry& head) {
  return opens_with(head.text, {"DETAIL: ", "HINT: ", "CONTEXT: ", "STATEMENT: ", "QUERY: ",
                                "LOCATION: ", "detail: ", "hint: "});
}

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

std::optional<Entry> Assembler::take(const std::string& whole_line) {
  const std::string line = whole_line.substr(0, kLongestReadLine);
  if (line.find_first_not_of(" \t\r^~") == std::string::npos)
    return std::nullopt;  // Python underlines its source
  grown_ = true;
  auto head = read_head(owner_, line);
  // An exception may quote PostgreSQL, and so may the further lines of other messages.
  const bool quotes = head && head->time.empty() && head->program == "postgres" && open_ &&
                      open_->program != "postgres" && continues(line);
  if (head && !quotes && is_addition(*head) && open_ && open_->program == head->program) {
    append(head->text);
    return std::nullopt;
  }
  const bool goes_on = quotes || (!head && continues(line));
  const bool begins_trace =
      opens_with(head ? head->text : line, {"Traceback ", "panic: ", "fatal error: "});
  in_trace_ = begins_trace || (in_trace_ && goes_on && (owner_ == "etcd" || line.starts_with(' ')));
  if (!goes_on)
    return std::exchange(open_, head ? std::move(*head) : read_plain(owner_, line));
  if (open_)
    append(line);
  return std::nullopt;
}

bool Assembler::continues(const std::string& line) const {
  if (in_trace_ || opens_with(line, {" ", "\t"}))
    return true;
  const bool has_failed = open_ && open_->program == owner_ && open_->level >= Level::kWarning;
  return has_failed &&
         opens_with(line, {"Traceback ", "During handling of", "The above exception"});
}

void Assembler::append(const std::string& line) {
  if (open_->level < Level::kWarning)
    return;
  std::vector<std::string>& lines = open_->further;
  if (lines.size() == kMostLines) {
    // The end of a statement could not be censored without its middle.
    if (open_->program == "postgres") {
      lines.back() = "...";
      return;
    }
    *lines.erase(lines.begin() + kMostLines / 2) = "...";
  }
  lines.push_back(line);
}

std::optional<Entry> Assembler::pause() {
  const bool has_grown = std::exchange(grown_, false);
  if (has_grown)
    return std::nullopt;
  in_trace_ = false;
  return std::exchange(open_, std::nullopt);
}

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
    summary.text.insert(
        0, std::format("{} more like this in {}: ", kind.repeats, whole_seconds(now - kind.since)));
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

LogRelay::Source& LogRelay::source(const std::string& program) {
  const auto [found, is_new] = sources_.try_emplace(program, Source{Assembler(program)});
  if (!is_new)
    return found->second;
  std::ifstream file(bookmarks_);
  LogTail::Position position;
  for (std::string name; file >> name >> position.inode >> position.offset;) {
    if (name == program)
      found->second.tail.resume(position);
  }
  return found->second;
}

std::vector<Entry> LogRelay::collect(const LogFiles& files, TimePoint now) {
  std::vector<Entry> result = throttle_.summaries(now);
  bool any = false;
  const auto judge = [&](std::optional<Entry> entry) {
    const Routine routine = entry && entry->level >= least_ ? routine_of(*entry) : Routine::kAlways;
    if (routine == Routine::kAlways)
      return;
    any = true;
    Entry safe = censored(std::move(*entry), secrets_);
    if (throttle_.admits(safe, routine, now))
      result.push_back(std::move(safe));
  };
  for (const auto& [program, path] : files) {
    Source& from = source(program);
    from.tail.follow(path, kMostBytesAtOnce,
                     [&](const std::string& line) { judge(from.assembler.take(line)); });
    judge(from.assembler.pause());
  }
  if (!any)
    return result;
  // A message without a time will get the present one.
  std::ranges::stable_sort(
      result, {}, [](const Entry& entry) { return std::pair(entry.time.empty(), entry.time); });
  std::ofstream file(bookmarks_);
  for (const auto& [program, from] : sources_)
    file << program << ' ' << from.tail.position().inode << ' ' << from.tail.position().offset
         << '\n';
  return result;
}

}  // namespace fluxpg::daemon::logs
