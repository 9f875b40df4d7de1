// Fluxpg-harness: runs scenarios on real containers while clients write.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <random>

#include "base/random.hpp"
#include "base/version.hpp"
#include "simulation/harness/containers/failure.hpp"
#include "simulation/harness/containers/interrupt.hpp"
#include "simulation/harness/scenario_run.hpp"
#include "simulation/harness/selftest.hpp"
#include "simulation/harness/storm.hpp"
#include "simulation/scenario/library.hpp"
#include "simulation/scenario/words.hpp"

namespace fluxpg::harness {

namespace {

struct Wanted {
  std::vector<std::string> files;
  RunOptions options;
  bool json = false;
  std::size_t times = 1;
  std::size_t random_minutes = 0;
  std::uint64_t seed = 0;
  std::string only;
};

// Reads all files before the first run, so that a mistake in the last file is found at once.
std::vector<scenario::Scenario> load_all(const Wanted& wanted) {
  std::vector<scenario::Scenario> scenarios;
  std::size_t nodes = 0;
  for (const std::string& file : wanted.files) {
    scenarios.push_back(load_scenario(file));
    nodes = std::max(nodes, scenarios.back().nodes + scenarios.back().spares);
    const bool shares = Rounds::can_share(scenarios.back());
    if (wanted.random_minutes > 0 && !shares)
      throw Failure{
          kExitUsage,
          file + ": this scenario may replace nodes, so it cannot be one of several random faults"};
    if (wanted.times > 1 && !shares)
      wanted.options.tell(file + ": each round gets a new cluster, because nodes may be replaced");
  }
  check_machine(wanted.options.image, nodes);
  return scenarios;
}

void play_at_random(const Wanted& wanted, const std::vector<scenario::Scenario>& scenarios,
                    const std::function<void(const scenario::Scenario&)>& play) {
  wanted.options.tell("random faults for " + std::to_string(wanted.random_minutes) +
                      " minutes; repeat with --seed " + std::to_string(wanted.seed));
  Random random(wanted.seed);
  const auto end = std::chrono::steady_clock::now() + minutes(wanted.random_minutes);
  while (std::chrono::steady_clock::now() < end)
    play(scenarios[random.below(scenarios.size())]);
}

int run_files(const Wanted& wanted) {
  const std::vector<scenario::Scenario> scenarios = load_all(wanted);
  remove_leftovers();
  std::ostream& people = wanted.json ? std::cerr : std::cout;
  std::vector<Result> results;
  Rounds rounds(wanted.options,
                !wanted.options.brief && wanted.times == 1 && wanted.random_minutes == 0);
  const bool once = wanted.files.size() == 1 && wanted.times == 1 && wanted.random_minutes == 0;
  const auto play = [&](const scenario::Scenario& scenario) {
    results.push_back(once ? run_scenario(scenario, wanted.options) : rounds.play(scenario));
    if (wanted.json)
      std::cout << to_json(results.back()) << std::endl;
    people << to_text(results.back()) << std::endl;
    if (!once && wanted.options.keep && !results.back().passed())
      throw Failure{kExitViolation,
                    "this round failed, and its containers stay until the next run"};
  };
  const auto summarise = [&] {
    if (results.size() < 2)
      return;
    if (wanted.json)
      std::cout << to_json(results) << std::endl;
    people << "\n" << to_table(results);
  };
  try {
    if (wanted.random_minutes > 0) {
      play_at_random(wanted, scenarios, play);
    } else {
      for (const scenario::Scenario& scenario : scenarios) {
        for (std::size_t round = 0; round < wanted.times; ++round)
          play(scenario);
      }
    }
  } catch (const Failure&) {  // such as Ctrl-C
    summarise();
    throw;
  }
  summarise();
  return std::all_of(results.begin(), results.end(),
                     [](const Result& result) { return result.passed(); })
             ? 0
             : kExitViolation;
}

int list_faults() {
  for (const scenario::FaultWord& word : scenario::fault_words()) {
    if (find_effect(word.name) != nullptr)
      std::cout << word.name << ": " << word.what << "\n";
  }
  return 0;
}

CLI::App* define_storm(CLI::App& app, Storm& storm, RunOptions& options) {
  CLI::App* const command = app.add_subcommand(
      "storm", "plays rounds of three random faults or planned actions at once, on one cluster");
  command->add_option("--seed", storm.seed, "the same number gives the same rounds")
      ->capture_default_str();
  command->add_option("--rounds", storm.rounds)->check(CLI::Range(1, 1000))->capture_default_str();
  command->add_option("--nodes", storm.nodes)->check(CLI::Range(3, 9))->capture_default_str();
  command
      ->add_option("--report", options.report,
                   "writes a page per round, the nodes' logs and failed rounds into this folder")
      ->type_name("DIR");
  return command;
}

CLI::App* define_run(CLI::App& app, Wanted& wanted, bool& original) {
  CLI::App* const run = app.add_subcommand(
      "run", "runs scenario files one after the other, on the same cluster if possible");
  run->add_option("FILE", wanted.files,
                  "scenarios with 'runs: real': files, or names from `fluxpg-sim list-scenarios`")
      ->required()
      ->transform(scenario::file_of);
  CLI::Option* const times =
      run->add_option("--times", wanted.times,
                      "play each file so often, on one cluster if possible, and end with a table")
          ->check(CLI::Range(1, 1000))
          ->capture_default_str();
  CLI::Option* const random =
      run->add_option("--random", wanted.random_minutes,
                      "play random files out of these on one cluster, for so many minutes")
          ->type_name("MINUTES")
          ->check(CLI::Range(1, 10000))
          ->excludes(times);
  wanted.seed = std::random_device()();
  run->add_option("--seed", wanted.seed, "choose the same files as an earlier run with --random")
      ->needs(random);
  run->add_option("--patience", wanted.options.patience_seconds,
                  "each expectation may be met so much later, for a busy machine")
      ->type_name("SECONDS")
      ->check(CLI::Range(0, 3600));
  run->add_flag("--json", wanted.json,
                "one line of JSON per run, and one for the table, on standard output; progress "
                "goes to standard error");
  run->add_flag("--brief", wanted.options.brief,
                "end each scenario as soon as its expectations with 'after' are met");
  run->add_flag("--until-decided", wanted.options.until_decided,
                "end each scenario when its faults are over and all its expectations are met");
  run->add_flag(
      "--keep", wanted.options.keep,
      "leave the containers until the next run; with several rounds, end after a failed one");
  run->add_option("--report", wanted.options.report,
                  "writes an HTML page per file, and the nodes' logs, into this folder")
      ->type_name("DIR");
  run->add_flag("--original-updater", original,
                "fluxpgd evicts as the original updater did: at once, if one answer of the Flux "
                "API lacks a member");
  return run;
}

int run_program(int argc, char** argv) {
  Wanted wanted;
  bool original = false;
  CLI::App app(
      "Runs scenarios on real containers while clients write, and checks that no acknowledged row "
      "is lost.",
      "fluxpg-harness");
  app.require_subcommand(1);
  app.set_version_flag("--version", std::string("fluxpg-harness ") + version());
  app.footer(
      "Exit codes: 0 passed, 1 a violation, 64 a mistake in a file or in the command, 69 Docker, "
      "image, memory or permission is missing.");
  if (const char* image = std::getenv("FLUXPG_IMAGE"); image != nullptr && *image != 0)
    wanted.options.image = image;
  const auto add_options = [&wanted](CLI::App* command) {
    command->add_option("--image", wanted.options.image, "image of the nodes")
        ->capture_default_str();
    command
        ->add_option("--set", wanted.options.environment,
                     "environment of every node, such as SYNCHRONOUS=off; may be repeated")
        ->type_name("NAME=VALUE")
        ->allow_extra_args(false);  // otherwise it would take the scenario files, too
    command->add_flag_callback(
        "--local-reads", [&wanted] { wanted.options.environment.emplace_back(kLocalReads); },
        "starts the nodes with LOCAL_READS=on; clients then read each new row through the other "
        "nodes' pools");
  };
  add_options(define_run(app, wanted, original));
  Storm storm;
  add_options(define_storm(app, storm, wanted.options));
  CLI::App* const list = app.add_subcommand("list", "lists the faults that the harness supports");
  CLI::App* const selftest = app.add_subcommand(
      "selftest",
      "breaks the daemon and the harness on purpose, and checks that each mistake is reported");
  add_options(selftest);
  selftest
      ->add_option("--only", wanted.only, "only the mistakes whose description contains this word")
      ->type_name("WORD");
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : kExitUsage;
  }
  if (original)
    wanted.options.sabotage = Sabotage::kDaemonEvictsAtOnce;
  std::ostream& progress = wanted.json ? std::cerr : std::cout;
  wanted.options.tell = [&progress](const std::string& line) { progress << line << std::endl; };
  if (app.got_subcommand("storm"))
    return run_storm(storm, wanted.options);
  if (list->parsed())
    return list_faults();
  return selftest->parsed() ? run_selftest(wanted.options, wanted.only) : run_files(wanted);
}

}  // namespace

}  // namespace fluxpg::harness

int main(int argc, char** argv) {
  fluxpg::harness::hold_back_signals();
  try {
    return fluxpg::harness::run_program(argc, argv);
  } catch (const fluxpg::harness::Failure& failure) {
    std::cerr << "fluxpg-harness: " << failure.sentence << "\n";
    return failure.exit_code;
  }
}
