// Keeps one table for each minute, so that old counts can be dropped.
#include "database/router/core/round_trips.hpp"

#include <algorithm>
#include <vector>

namespace fluxpg::router {

namespace {

constexpr Duration kListedFor = minutes(5);
constexpr std::size_t kLongestField = 300;
constexpr Trip kOtherTrips{"other: the list was full", "", "(other statements)"};

// A name in quotes may have any character.
void add_field(std::string& line, Bytes field) {
  line += '\t';
  for (const char each : field.substr(0, kLongestField)) {
    const bool is_control = static_cast<unsigned char>(each) < ' ' || each == '\x7f';
    line += is_control ? ' ' : each;
  }
}

std::string line_of(const Trip& trip) {
  constexpr Bytes kAfterCode = ": ";
  Reader reason(trip.reason);
  std::string line;
  add_field(line, reason.bytes(trip.reason.find(kAfterCode)));
  reason.bytes(kAfterCode.size());
  add_field(line, reason.rest());
  add_field(line, trip.database);
  add_field(line, trip.statement);
  return line;
}

}  // namespace

void RoundTrips::count_to_primary(TimePoint now, const Trip& trip, std::uint64_t count) {
  to_primary_ += count;
  if (minutes_.empty() || now - minutes_.back().began >= minutes(1))
    minutes_.push_back({now});
  while (now - minutes_.front().began >= kListedFor)
    minutes_.pop_front();

  auto& counts = minutes_.back().counts;
  const std::string line = line_of(trip);
  const bool has_room = counts.size() < kMostInAMinute || counts.contains(line);
  counts[has_room ? line : line_of(kOtherTrips)] += count;
}

void RoundTrips::mark(TimePoint now) {
  minutes_.push_back({now});
}

std::map<Bytes, std::uint64_t> RoundTrips::sums(TimePoint now, TimePoint since) const {
  std::map<Bytes, std::uint64_t> found;
  for (const Minute& minute : minutes_) {
    if (minute.began < since || now - minute.began >= kListedFor)
      continue;
    for (const auto& [line, count] : minute.counts)
      found[line] += count;
  }
  return found;
}

std::uint64_t RoundTrips::total(TimePoint now, TimePoint since) const {
  std::uint64_t sum = 0;
  for (const auto& [line, count] : sums(now, since))
    sum += count;
  return sum;
}

std::string RoundTrips::list(TimePoint now, TimePoint since) const {
  const std::map<Bytes, std::uint64_t> all = sums(now, since);
  using Row = std::pair<Bytes, std::uint64_t>;
  std::vector<Row> rows(all.begin(), all.end());
  std::ranges::stable_sort(rows, std::greater(), &Row::second);
  rows.resize(std::min(rows.size(), kMostListed));

  std::string text;
  for (const auto& [line, count] : rows)
    text += std::to_string(count) + std::string(line) + "\n";
  return text;
}

}  // namespace fluxpg::router
