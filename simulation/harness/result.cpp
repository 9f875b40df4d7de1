#include "simulation/harness/result.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

namespace fluxpg::harness {

namespace {
double tenths(Duration time) {
  return std::round(to_seconds(time) * 10) / 10;
}

using Json = nlohmann::ordered_json;
using Time = std::optional<Duration>;

// All runs of one scenario. A time that was never reached is the longest one.
struct Summary {
  std::size_t runs = 0;
  std::size_t acknowledged = 0;
  std::size_t lost = 0;
  std::vector<Time> outages;      // sorted
  std::vector<Time> voters_back;  // sorted
};

Time median(const std::vector<Time>& sorted) {
  return sorted[(sorted.size() - 1) / 2];
}

std::map<std::string, Summary> summarise(const std::vector<Result>& results) {
  std::map<std::string, Summary> all;
  for (const Result& result : results) {
    Summary& summary = all[result.scenario];
    ++summary.runs;
    summary.acknowledged += result.acknowledged;
    summary.lost += result.lost.value_or(result.acknowledged);
    summary.outages.emplace_back(result.write_outage);
    summary.voters_back.push_back(result.voters_back);
  }
  const auto shorter = [](const Time& a, const Time& b) { return a && (!b || *a < *b); };
  for (auto& [name, summary] : all) {
    std::sort(summary.outages.begin(), summary.outages.end(), shorter);
    std::sort(summary.voters_back.begin(), summary.voters_back.end(), shorter);
  }
  return all;
}

// "2.1 s / 2.9 s"
std::string median_and_worst(const std::vector<Time>& sorted) {
  const auto text = [](const Time& time) { return time ? in_seconds(*time) : "not in this run"; };
  return text(median(sorted)) + " / " + text(sorted.back());
}

Json json_of(const Time& time) {
  return time ? Json(tenths(*time)) : Json(nullptr);
}
Json json_of(const std::vector<Time>& sorted) {
  return {{"median", json_of(median(sorted))}, {"worst", json_of(sorted.back())}};
}

Json json_of(const std::optional<CrossReads>& reads) {
  if (!reads)
    return nullptr;
  return {{"answered", reads->answered.reads},
          {"local", reads->answered.local},
          {"old", reads->old},
          {"between_faults", reads->calm.reads},
          {"local_between_faults", reads->calm.local},
          {"in_transactions", reads->in_transactions.reads},
          {"local_in_transactions", reads->in_transactions.local}};
}

// In percent, rounded down: 100 means that there was a row in every second.
double share_of_seconds(const std::vector<Result>& results) {
  std::size_t all = 0, with_rows = 0;
  for (const Result& result : results)
    all += result.seconds, with_rows += result.seconds_with_rows;
  return all == 0
             ? 0
             : std::floor(1000.0 * static_cast<double>(with_rows) / static_cast<double>(all)) / 10;
}
}  // namespace

std::string in_seconds(Duration time) {
  std::ostringstream out;
  out << tenths(time) << " s";
  return out.str();
}

std::string to_json(const Result& result) {
  Json faults = Json::array();
  for (const FaultRecord& fault : result.faults) {
    faults.push_back({{"name", fault.name},
                      {"in_force", fault.in_force},
                      {"at_s", tenths(fault.at)},
                      {"ended_s", fault.ended ? Json(tenths(*fault.ended)) : Json(nullptr)}});
  }
  Json failovers = Json::array();
  for (const FailoverParts& parts : result.failovers) {
    failovers.push_back(Json::object());
    for (const auto& [name, time] : parts)
      failovers.back()[name] = time;
  }
  return Json{{"scenario", result.scenario},
              {"passed", result.passed()},
              {"violations", result.violations},
              {"acknowledged", result.acknowledged},
              {"lost", result.lost ? Json(*result.lost) : Json(nullptr)},
              {"write_outage_s", tenths(result.write_outage)},
              {"application_outage_s", tenths(result.application_outage)},
              {"voters_back_s", json_of(result.voters_back)},
              {"reads", result.reads},
              {"old_values", result.old_values},
              {"stale_reads_s", tenths(result.stale_reads)},
              {"cross_reads", json_of(result.cross_reads)},
              {"clusters", result.clusters},
              {"voters", result.voters},
              {"failovers", std::move(failovers)},
              {"faults", std::move(faults)}}
      .dump();
}

std::string to_table(const std::vector<Result>& results) {
  std::ostringstream out;
  out << "| Scenario | Rounds | No writes for (median / worst) | All voters back after (median / "
         "worst) | Rows acknowledged | Lost |\n"
      << "|---|---|---|---|---|---|\n";
  std::size_t lost = 0;
  for (const auto& [name, summary] : summarise(results)) {
    lost += summary.lost;
    out << "| `" << name << "` | " << summary.runs << " | " << median_and_worst(summary.outages)
        << " | " << median_and_worst(summary.voters_back) << " | " << summary.acknowledged << " | "
        << summary.lost << " |\n";
  }
  out << "\n"
      << results.size() << " rounds: " << lost << " rows lost; writes succeeded in "
      << share_of_seconds(results) << " % of all seconds\n";
  return out.str();
}

std::string to_json(const std::vector<Result>& results) {
  Json scenarios = Json::array();
  for (const auto& [name, summary] : summarise(results)) {
    scenarios.push_back({{"scenario", name},
                         {"rounds", summary.runs},
                         {"write_outage_s", json_of(summary.outages)},
                         {"voters_back_s", json_of(summary.voters_back)},
                         {"acknowledged", summary.acknowledged},
                         {"lost", summary.lost}});
  }
  return Json{{"scenarios", std::move(scenarios)},
              {"seconds_with_rows_percent", share_of_seconds(results)}}
      .dump();
}

std::string to_text(const FailoverParts& parts) {
  std::ostringstream out;
  for (const auto& [name, time] : parts)
    out << (out.tellp() > 0 ? ", " : "") << name << " " << time << " s";
  return out.str();
}

std::string to_text(const CrossReads& reads) {
  std::ostringstream out;
  out << reads.answered.reads << " reads of another node's rows, " << reads.answered.local
      << " of them local; " << reads.old << " old; between the faults, "
      << 100 * reads.calm.local / std::max<std::size_t>(reads.calm.reads, 1) << " % of "
      << reads.calm.reads << " single reads beside a standby were local; "
      << reads.in_transactions.local << " of " << reads.in_transactions.reads
      << " reads inside transactions were local";
  return out.str();
}

std::optional<std::string> too_few_local(const CrossReads& reads) {
  if (reads.calm.reads == 0)
    return "nothing was read beside a standby between the faults";
  if (2 * reads.calm.local < reads.calm.reads)
    return "between the faults, less than half of the reads beside a standby were local";
  return std::nullopt;
}

std::string to_text(const Result& result) {
  std::ostringstream out;
  out << (result.passed() ? "passed: " : "FAILED: ") << result.scenario << ": "
      << result.acknowledged << " rows acknowledged, "
      << (result.lost ? std::to_string(*result.lost) + " of them lost" : "not compared")
      << "; no write for " << in_seconds(result.write_outage) << " at most, through port 5433 for "
      << in_seconds(result.application_outage) << "; " << result.reads << " reads, "
      << result.old_values << " of them old";
  if (result.cross_reads)
    out << "\n  " << to_text(*result.cross_reads);
  for (const FailoverParts& parts : result.failovers)
    out << "\n  failover: " << to_text(parts);
  for (const std::string& violation : result.violations)
    out << "\n  " << violation;
  return out.str();
}

}  // namespace fluxpg::harness
