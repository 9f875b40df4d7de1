#include "supervisor/core/postgres/disk/dump_retention.hpp"

#include <fluxpg/contract.h>

#include <algorithm>

namespace fluxpg::supervisor::health {

namespace {

constexpr Duration kDumpDay = std::chrono::hours(24);
constexpr Duration kDumpDayBegins = std::chrono::hours(3);
constexpr std::size_t kDaysOfDumps = 7;
constexpr std::size_t kNewestDumps = 3;

}  // namespace

std::int64_t dump_period(DumpTime time, Duration length) {
  return (time - kDumpDayBegins / seconds(1)) / (length / seconds(1));
}

bool is_dated_ahead(DumpTime time, DumpTime now) {
  return time > now + FLUXPG_DUMP_AHEAD_SECONDS;
}

std::vector<DumpTime> oldest_first(const Dumps& dumps, DumpTime now) {
  std::vector<DumpTime> times;
  for (const auto& [time, size] : dumps)
    times.push_back(time);
  const auto ahead =
      std::ranges::find_if(times, [now](DumpTime time) { return is_dated_ahead(time, now); });
  std::rotate(times.begin(), ahead, times.end());
  return times;
}

Dumps worth_keeping(const Dumps& dumps, DumpTime now) {
  const std::vector<DumpTime> times = oldest_first(dumps, now);
  Dumps kept;
  std::size_t days = 0;
  for (std::size_t newer = 0; newer < times.size(); ++newer) {
    const std::size_t at = times.size() - 1 - newer;
    const bool begins_day =
        at == 0 || dump_period(times[at - 1], kDumpDay) != dump_period(times[at], kDumpDay);
    if (begins_day)
      ++days;
    if (newer < kNewestDumps || (begins_day && days <= kDaysOfDumps))
      kept[times[at]] = dumps.at(times[at]);
  }
  return kept;
}

Dumps last_dumps(const DumpFiles& files, DumpTime now) {
  Dumps last;
  DumpGrade best = DumpGrade::kDamaged;
  for (const DumpTime time : oldest_first(files.whole, now)) {
    const DumpGrade grade = files.grade(time);
    if (grade != DumpGrade::kUnverified) {
      if (grade < best)
        continue;
      best = grade;
      std::erase_if(last, [&](const auto& older) { return files.grade(older.first) <= grade; });
    }
    last[time] = files.whole.at(time);
  }
  return last;
}

std::vector<DumpTime> expendable_dumps(const DumpFiles& files, DumpTime now) {
  std::vector<DumpTime> times = oldest_first(files.whole, now);
  std::erase_if(times,
                [last = last_dumps(files, now)](DumpTime time) { return last.contains(time); });
  std::stable_partition(times.begin(), times.end(), [&files](DumpTime time) {
    return files.grade(time) <= DumpGrade::kFlawed;
  });
  return times;
}

std::vector<DumpTime> dumps_in_the_way(const DumpFiles& files, const Space& space, DumpTime now) {
  std::vector<DumpTime> in_the_way;
  // The budget of WAL counts these dumps as free space, so they need not go for its sake.
  const std::uint64_t spare = spare_for_dumps(space, files.bytes(), 0);
  // An unfinished dump displaces no other.
  if (files.unfinished != 0 && files.bytes() > spare)
    in_the_way.push_back(kUnfinishedDump);
  std::uint64_t held = files.bytes() - files.unfinished;
  for (const DumpTime time : expendable_dumps(files, now)) {
    if (held <= spare)
      break;
    held -= files.whole.at(time);
    in_the_way.push_back(time);
  }
  return in_the_way;
}

}  // namespace fluxpg::supervisor::health
