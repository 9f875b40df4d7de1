#include "supervisor/core/postgres/health/dump_shelf.hpp"

#include <fluxpg/contract.h>

#include <algorithm>

#include "base/guard.hpp"

namespace fluxpg::runtime::vitals {

namespace {

constexpr Duration kDumpDay = std::chrono::hours(24);
constexpr Duration kDumpDayBegins = std::chrono::hours(3);
constexpr std::size_t kDaysOfDumps = 7;
constexpr std::size_t kNewestDumps = 3;

}  // namespace

std::uint64_t DumpShelf::bytes() const {
  std::uint64_t sum = unfinished;
  for (const auto& [time, size] : whole) sum += size;
  return sum;
}

std::int64_t dump_period(DumpTime time, Duration length) { return (time - kDumpDayBegins / seconds(1)) / (length / seconds(1)); }

bool is_dated_ahead(DumpTime time, DumpTime now) { return time > now + FLUXPG_DUMP_AHEAD_SECONDS && holds(Guard::kFutureDumpsCountLast); }

std::vector<DumpTime> oldest_first(const Dumps& dumps, DumpTime now) {
  std::vector<DumpTime> times;
  for (const auto& [time, size] : dumps) times.push_back(time);
  const auto ahead = std::ranges::find_if(times, [now](DumpTime time) { return is_dated_ahead(time, now); });
  std::rotate(times.begin(), ahead, times.end());
  return times;
}

Dumps worth_keeping(const Dumps& dumps, DumpTime now) {
  const std::vector<DumpTime> times = oldest_first(dumps, now);
  Dumps kept;
  std::size_t days = 0;
  for (std::size_t newer = 0; newer < times.size(); ++newer) {
    const std::size_t at = times.size() - 1 - newer;
    const bool begins_day = at == 0 || dump_period(times[at - 1], kDumpDay) != dump_period(times[at], kDumpDay);
    if (begins_day) ++days;
    if (newer < kNewestDumps || (begins_day && days <= kDaysOfDumps)) kept[times[at]] = dumps.at(times[at]);
  }
  return kept;
}

std::vector<DumpTime> expendable_dumps(const Dumps& dumps, DumpTime now) {
  std::vector<DumpTime> times = oldest_first(dumps, now);
  if (!times.empty() && holds(Guard::kNewestDumpAwaitsNext)) times.pop_back();
  return times;
}

std::vector<DumpTime> dumps_in_the_way(const DumpShelf& shelf, const Space& space, DumpTime now) {
  if (space.size == 0 && holds(Guard::kUnmeasuredDiskKeepsDumps)) return {};
  std::vector<DumpTime> order = oldest_first(shelf.whole, now);
  if (shelf.unfinished != 0) order.insert(order.begin() + std::ssize(expendable_dumps(shelf.whole, now)), kUnfinishedDump);
  std::uint64_t held = shelf.bytes();
  const std::uint64_t room = room_for_dumps(space, held);
  std::vector<DumpTime> in_the_way;
  for (const DumpTime time : order) {
    if (held <= room) break;
    held -= time == kUnfinishedDump ? shelf.unfinished : shelf.whole.at(time);
    in_the_way.push_back(time);
  }
  return in_the_way;
}

}  // namespace fluxpg::runtime::vitals
