#include "simulation/harness/storm.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "base/check.hpp"
#include "simulation/harness/containers/failure.hpp"
#include "simulation/scenario/parse.hpp"
#include "simulation/scenario/storm.hpp"

namespace fluxpg::harness {

namespace {

Duration healthy_after(const Result& result) {
  Duration ended{};
  for (const FaultRecord& fault : result.faults)
    ended = std::max(ended, fault.ended.value_or(fault.at));
  return std::max(result.answered - ended, Duration{});
}

}  // namespace

int run_storm(const Storm& storm, RunOptions options) {
  options.storm = true;
  check_machine(options.image, storm.nodes);
  remove_leftovers();
  Rounds rounds(options, false);
  std::size_t failed = 0;
  std::size_t lost = 0;
  std::vector<Duration> times;
  std::optional<CrossReads> reads;
  for (std::size_t round = 1; round <= storm.rounds; ++round) {
    const std::string text = scenario::storm_round(storm.seed, round, storm.nodes);
    const auto file =
        std::filesystem::path(options.report) /
        ("storm-" + std::to_string(storm.seed) + "-" + std::to_string(round) + ".yaml");
    const auto scenario = scenario::parse(text, file.string());
    CHECK(scenario.has_value());
    const Result result = rounds.play(*scenario);
    times.push_back(healthy_after(result));
    lost += result.lost.value_or(result.acknowledged);
    if (result.cross_reads)
      (reads ? *reads : reads.emplace()) += *result.cross_reads;
    options.tell(to_text(result) + "\nhealthy " + in_seconds(times.back()) +
                 " after the faults had ended");
    if (result.passed())
      continue;
    ++failed;
    const bool written = static_cast<bool>(std::ofstream(file) << text << std::flush);
    const std::string command =
        reads ? "fluxpg-harness run --brief --local-reads " : "fluxpg-harness run --brief ";
    options.tell(written ? "play this round again with: " + command + file.string() : text);
  }
  std::ranges::sort(times);
  options.tell(std::to_string(storm.rounds) + " rounds, " + std::to_string(failed) + " failed, " +
               std::to_string(lost) + " rows lost; healthy after " +
               in_seconds(times[(times.size() - 1) / 2]) + " as the median, and " +
               in_seconds(times.back()) + " at most");
  const auto few = reads ? too_few_local(*reads) : std::nullopt;
  if (reads)
    options.tell(to_text(*reads));
  if (few)
    options.tell("FAILED: " + *few);
  return failed == 0 && !few ? 0 : kExitViolation;
}

}  // namespace fluxpg::harness
