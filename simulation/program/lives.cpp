// The command `lives`: plays many lives of an app on Flux, and sums them up.
#include <algorithm>
#include <iomanip>
#include <iostream>
#include <nlohmann/json.hpp>
#include <numeric>

#include "simulation/program/commands.hpp"
#include "simulation/program/pool.hpp"

namespace fluxpg::simulation {

namespace {

struct Lives {
  std::map<LifeEnd, std::size_t> ends;
  Life sum;
  nlohmann::json each = nlohmann::json::array();
};

Duration total(const std::vector<Duration>& times) {
  return std::accumulate(times.begin(), times.end(), Duration{});
}

// The lengths of many lives would overflow a Duration.
double seconds_in_all(const Lives& all, const char* field) {
  double sum = 0;
  for (const nlohmann::json& life : all.each)
    sum += life.at(field).get<double>();
  return sum;
}

void add_life(Lives& all, const Life& life) {
  ++all.ends[life.end];
  all.sum.events += life.events;
  all.sum.write_stops.insert(all.sum.write_stops.end(), life.write_stops.begin(),
                             life.write_stops.end());
  for (const auto& [what, count] : life.counts)
    all.sum.counts[what] += count;
  all.each.push_back({{"seed", life.seed},
                      {"end", to_text(life.end)},
                      {"detail", life.detail},
                      {"counts", life.counts},
                      {"events", life.events},
                      {"instances", life.instances},
                      {"seconds", to_seconds(life.length)},
                      {"write_stops", life.write_stops.size()},
                      {"write_stop_seconds", to_seconds(total(life.write_stops))},
                      {"without_spare_voter_seconds", to_seconds(life.without_spare_voter)}});
}

void print_end(const Life& life) {
  if (life.end == LifeEnd::kLived)
    return;
  std::cout << "seed " << life.seed << " needs a person after event " << life.events
            << " (instances: " << life.instances << "): " << cause_of(life.end)
            << (life.detail.empty() ? "" : ": " + life.detail) << std::endl;
}

void print_summary(Lives& all) {
  constexpr double kYear = 365.25 * 24 * 3600;
  const double length = seconds_in_all(all, "seconds");
  std::cout << "counts:\n";
  for (const auto& [what, count] : all.sum.counts)
    std::cout << std::setw(9) << count << "  " << what << "\n";
  std::cout << std::fixed << std::setprecision(1);
  std::cout << all.each.size() << " lives, " << all.sum.events << " events in " << length / kYear
            << " years\n";
  std::vector<Duration>& stops = all.sum.write_stops;
  std::ranges::sort(stops);
  std::cout << "writes stopped and returned " << stops.size() << " times";
  if (!stops.empty()) {
    std::cout << ": median " << whole_seconds(stops[stops.size() / 2]) << ", 90th percentile "
              << whole_seconds(stops[stops.size() * 9 / 10]) << ", longest "
              << whole_seconds(stops.back()) << ", in all " << whole_seconds(total(stops));
  }
  const double without_spare = seconds_in_all(all, "without_spare_voter_seconds");
  std::cout << "\nwithout a spare voter: " << without_spare / 3600 << " hours, "
            << std::setprecision(3) << 100 * without_spare / std::max(length, 1.0)
            << " % of the time\n";
  for (const auto& [end, count] : all.ends)
    std::cout << std::setw(9) << count << "  " << cause_of(end) << "\n";
}

}  // namespace

int lives(const Wanted& wanted) {
  const auto [first, last] = first_and_last(wanted.seeds.empty() ? "1-100" : wanted.seeds);
  if (!wanted.as_json)
    std::cout << "seeds " << first << " to " << last << ", " << wanted.life.events << " events each"
              << std::endl;
  Tell trace;
  if (wanted.trace)
    trace = [](const std::string& line) { std::cout << line + "\n"; };
  Lives all;
  catch_interrupt();
  for_seeds<Life>(
      first, last, wanted.trace ? 1 : jobs(wanted),
      [&](std::uint64_t seed) { return play_life(seed, wanted.life, trace); },
      [&](const Life& life) {
        add_life(all, life);
        if (!wanted.as_json)
          print_end(life);
      });
  if (wanted.as_json) {
    nlohmann::json ends = nlohmann::json::object();
    for (const auto& [end, count] : all.ends)
      ends[to_text(end)] = count;
    std::cout
        << nlohmann::json{{"lives", all.each}, {"ends", ends}, {"counts", all.sum.counts}}.dump(1)
        << "\n";
  } else {
    print_summary(all);
  }
  std::cout << std::flush;
  if (interrupted)
    std::_Exit(130);  // the other threads are still playing
  return std::ranges::any_of(all.ends, [](const auto& entry) { return is_our_fault(entry.first); })
             ? 1
             : 0;
}

}  // namespace fluxpg::simulation
