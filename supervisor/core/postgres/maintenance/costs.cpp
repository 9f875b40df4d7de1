#include "supervisor/core/postgres/maintenance/costs.hpp"

#include <algorithm>
#include <vector>

namespace fluxpg::supervisor {

namespace {

constexpr Duration kHalfMinute = seconds(30);
constexpr double kTrickle = 2;  // round trips in a second
constexpr double kMostUnknownShare = 0.1;
constexpr double kFeltMs = 10;
constexpr double kTripsOfAWrite = 3;  // two statements and COMMIT; the standby answers BEGIN

// The round trip to the standby that completes the quorum.
std::optional<double> commit_ms(const std::string& primary, std::size_t confirmations,
                                const Distances& distances,
                                const std::set<std::string>& confirming) {
  if (confirmations == 0)
    return 0;
  std::vector<std::uint32_t> all;
  for (const std::string& standby : confirming) {
    if (const auto ms = distances.ms(primary, standby); ms && standby != primary)
      all.push_back(*ms);
  }
  if (all.size() < confirmations)
    return std::nullopt;
  std::ranges::sort(all);
  return all[confirmations - 1];
}

}  // namespace

void Distances::take(TimePoint now, const std::string& from,
                     const std::map<std::string, std::uint32_t>& round_trips_ms) {
  if (now - began_ >= kHalfMinute) {
    shortest_[1] = std::exchange(shortest_[0], {});
    if (now - began_ >= 2 * kHalfMinute)
      shortest_[1].clear();
    began_ = now;
  }
  for (const auto& [to, ms] : round_trips_ms) {
    std::uint32_t& known = shortest_[0].try_emplace(std::minmax(from, to), ms).first->second;
    known = std::min(known, ms);
  }
}

std::optional<std::uint32_t> Distances::ms(const std::string& a, const std::string& b) const {
  if (a == b)
    return 0;
  std::optional<std::uint32_t> least;
  for (const auto& period : shortest_) {
    if (const auto found = period.find(std::minmax(a, b)); found != period.end())
      least = std::min(found->second, least.value_or(~0U));
  }
  return least;
}

Costs costs_of(const Traffic& traffic, const Distances& distances,
               const std::set<std::string>& nodes, const std::set<std::string>& confirming) {
  Load known;
  double unknown_trips = 0;
  for (const auto& [origin, load] : traffic.loads) {
    (nodes.contains(origin) ? known.trips : unknown_trips) += load.trips;
    known.commits += nodes.contains(origin) ? load.commits : 0;
  }
  if (known.trips <= kTrickle)
    return {};
  if (unknown_trips > kMostUnknownShare * (known.trips + unknown_trips))
    return {};
  Costs costs;
  for (const std::string& primary : nodes) {
    const auto commit = commit_ms(primary, traffic.confirmations, distances, confirming);
    if (!commit)
      return {};
    double sum = known.commits * *commit;
    for (const auto& [origin, load] : traffic.loads) {
      const auto ms = nodes.contains(origin) ? distances.ms(origin, primary) : 0;
      if (!ms)
        return {};
      sum += load.trips * *ms;
    }
    costs[primary] = sum / known.trips;
  }
  return costs;
}

bool is_worth_a_move(double present_ms, double then_ms) {
  return then_ms <= present_ms / 2 && present_ms - then_ms >= kFeltMs;
}

bool is_worth_local_reads(const Load& load, std::uint32_t round_trip_ms) {
  return round_trip_ms >= kFeltMs && load.trips > kTrickle &&
         kTripsOfAWrite * load.commits <= load.trips / 2;
}

}  // namespace fluxpg::supervisor
