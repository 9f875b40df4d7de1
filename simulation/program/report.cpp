#include "simulation/program/report.hpp"

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstring>
#include <fstream>
#include <iostream>

namespace fluxpg::simulation {

namespace {

using timeline::Mark;
using timeline::MarkKind;

constexpr std::size_t kMostSentences = 6;
constexpr std::size_t kMostEvents = 10;
constexpr double kTogether = 2;  // seconds; events closer than this share one sentence

// Returns "evict/dead-unlisted" for simulation/scenario/files/evict/dead-unlisted.yaml.
std::string name_of_scenario(const std::string& file) {
  const std::size_t folder = file.rfind("files/");
  const std::string name =
      folder == std::string::npos ? file.substr(file.rfind('/') + 1) : file.substr(folder + 6);
  return name.substr(0, name.rfind('.'));
}

// The comment at the start of a scenario file describes it.
std::string about(const std::string& file) {
  std::ifstream in(file);
  std::string all;
  for (std::string line; std::getline(in, line) && line.rfind("# ", 0) == 0;)
    all += (all.empty() ? "" : " ") + line.substr(2);
  return all;
}

// All events in order, if there are only a few.
std::string story(const timeline::Timeline& report) {
  std::vector<const Mark*> told;
  for (const Mark& mark : report.marks) {
    if (mark.kind != MarkKind::kViolation)
      told.push_back(&mark);
  }
  std::stable_sort(told.begin(), told.end(),
                   [](const Mark* a, const Mark* b) { return a->at < b->at; });
  std::vector<std::string> sentences;
  double last = -kTogether;
  for (const Mark* mark : told) {
    if (mark->at - last < kTogether) {
      sentences.back() += ", " + mark->text;
    } else {
      sentences.push_back("After " + std::to_string(std::llround(mark->at)) + " s: " + mark->text);
      last = mark->at;
    }
  }
  if (sentences.size() > kMostSentences || told.size() > kMostEvents)
    return "";
  std::string all;
  for (const std::string& sentence : sentences)
    all += (all.empty() ? "" : " ") + sentence + ".";
  return all;
}

std::string command(const Wanted& wanted) {
  std::string out = "fluxpg-sim replay --seed " + std::to_string(wanted.seed);
  if (wanted.list != "flux")
    out += " --list " + wanted.list;
  if (!wanted.replication)
    out += " --no-replication";
  if (wanted.clients)
    out += " --clients";
  if (!wanted.scenario_file.empty())
    out += " --scenario " + wanted.scenario_file;
  if (!wanted.mutant.empty())
    out += " --mutant " + wanted.mutant;
  if (wanted.nodes != 0)
    out += " --nodes " + std::to_string(wanted.nodes);
  if (wanted.minutes_of_faults != 0)
    out += " --minutes " + std::to_string(wanted.minutes_of_faults);
  if (wanted.hours_of_faults > 0)
    out += " --hours " + std::to_string(wanted.hours_of_faults);
  for (const std::string& fault : wanted.faults)
    out += (fault == wanted.faults.front() ? " --faults " : ",") + fault;
  return out + " --trace";
}

}  // namespace

bool write_report(const Wanted& wanted, timeline::Timeline report) {
  const std::string seed = " (simulated, seed " + std::to_string(wanted.seed) + ")";
  if (wanted.scenario) {
    report.title = name_of_scenario(wanted.scenario_file) + seed;
    report.story = story(report);
    report.purpose = about(wanted.scenario_file);
  } else {
    report.title = "Random faults on " + std::to_string(report.lanes.size()) + " nodes" + seed;
    report.story =
        "A new cluster meets random faults. Then all faults end, and it must recover by itself.";
  }
  report.footer = command(wanted);
  std::ofstream out(wanted.report_file);
  if (out << timeline::render_html(report) << std::flush)
    return true;
  std::cerr << "fluxpg-sim: " << wanted.report_file
            << " cannot be written: " << std::strerror(errno) << "\n";
  return false;
}

}  // namespace fluxpg::simulation
