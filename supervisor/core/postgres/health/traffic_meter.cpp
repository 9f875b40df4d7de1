#include "supervisor/core/postgres/health/traffic_meter.hpp"

#include <algorithm>

namespace fluxpg::supervisor::health {

namespace {
constexpr Duration kCountsLast = seconds(15);
}  // namespace

bool TrafficMeter::continues(TimePoint now, const std::string& run, const Counts& counts) const {
  const auto has_grown = [&counts](const auto& before) {
    const auto found = counts.find(before.first);
    return found != counts.end() && found->second.trips >= before.second.trips &&
           found->second.commits >= before.second.commits;
  };
  if (read_at_ == TimePoint{} || now <= read_at_ || now - read_at_ > kCountsLast)
    return false;
  return run == run_ && std::ranges::all_of(counts_, has_grown);
}

void TrafficMeter::take(TimePoint now, const std::string& run, Counts counts) {
  if (continues(now, run, counts)) {
    Interval& interval = intervals_.emplace_back(Interval{read_at_, {}});
    for (const auto& [number, count] : counts) {
      interval.sums[count.node].trips += static_cast<double>(count.trips - counts_[number].trips);
      interval.sums[count.node].commits +=
          static_cast<double>(count.commits - counts_[number].commits);
    }
    while (intervals_.size() > 1 && now - intervals_.front().from > window_)
      intervals_.pop_front();
  } else {
    intervals_.clear();
  }
  run_ = run;
  counts_ = std::move(counts);
  read_at_ = now;
}

std::optional<TrafficMeter::Loads> TrafficMeter::loads(TimePoint now) const {
  if (intervals_.empty() || now - read_at_ > kCountsLast)
    return std::nullopt;
  const double length = to_seconds(read_at_ - intervals_.front().from);
  Loads rates;
  for (const Interval& interval : intervals_) {
    for (const auto& [node, sum] : interval.sums) {
      if (sum.trips == 0 && sum.commits == 0)
        continue;
      rates[node].trips += sum.trips / length;
      rates[node].commits += sum.commits / length;
    }
  }
  return rates;
}

}  // namespace fluxpg::supervisor::health
