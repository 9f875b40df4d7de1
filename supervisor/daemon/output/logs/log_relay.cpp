#include "supervisor/daemon/output/logs/log_relay.hpp"

#include <fstream>

namespace fluxpg::daemon::logs {

namespace {

constexpr std::uintmax_t kMostBytesAtOnce = 11 << 20;  // a whole file of supervisord

}  // namespace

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
