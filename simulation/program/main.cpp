// Fluxpg-sim: simulates thousands of clusters with faults, one per seed.
#include <CLI/CLI.hpp>
#include <iostream>

#include "base/version.hpp"
#include "simulation/program/commands.hpp"
#include "simulation/scenario/library.hpp"
#include "simulation/sim/mutants.hpp"

namespace {

using namespace fluxpg::simulation;

constexpr const char* kHelp = R"(
The same seed always gives exactly the same run, on every machine.

  fluxpg-sim run                               400 seeds with random faults
  fluxpg-sim run --seeds 1-100000 --json       more seeds; Ctrl-C prints the results so far
  fluxpg-sim run --nodes 5 --hours 2           five nodes, two hours of faults per seed
  fluxpg-sim run --faults deaf,one-way-cut     only these kinds of fault (see list-faults)
  fluxpg-sim replay --seed 17 --trace          one seed, with one line per event
  fluxpg-sim replay --seed 17 --report r.html  one seed as a timeline for a browser
  fluxpg-sim lives                             100 lives of an app on Flux, without an operator
  fluxpg-sim compare --seeds 1-500             compare fluxpg with other policies (see list-policies)

Exit codes:
  0    no violation
  1    an invariant was broken, or a cluster did not recover
       (compare: fluxpg removed a live member or created a second cluster)
  64   wrong option or scenario
  130  interrupted)";

constexpr const char* kCompareHelp = R"(
Every policy gets the same faults at the same times, one every 15 s, on a healthy cluster of 3 or 5
nodes. The table counts:
  live evicted             removed voters that had worked, with a majority, for at least 8 s
  by a late call           of these: etcd removed the voter after the caller had stopped waiting
  quorums lost             removals after which the live voters were no longer a majority
  second clusters          further clusters that had a leader
  never came back          clusters without quorum 40 minutes after all faults ended; this includes
                           clusters whose disks were lost
  hours with a dead voter  time in which a voter ran on no host
  hours without quorum     time in which etcd could not store changes
Bounds are 95 % intervals: for counts the exact interval of a Poisson mean, for hours the normal
interval of the mean.)";

constexpr const char* kScenarioHelp = R"(
--scenario FILE runs a scenario instead of random faults. It lists faults, expectations, and what must
never happen. See list-scenarios, list-faults and list-expectations. An example:
  runs: [sim]
  lasts: 10m
  let: {dead: other}
  faults:
    - {name: gone, at: 10s, fault: host-vanishes, on: dead}
    - {after: gone, at: 1s, fault: row-removed, on: dead}
  expect:
    - {after: gone, within: 135s, that: [{voters: 2}, {evicted: dead}]}
  never:
    - that: {removals: "> 1"}
--mutant NAME disables one safety rule, to show what it prevents (see list-mutants).)";

void add_replay_options(CLI::App& command, Wanted& wanted) {
  command.add_option("--policy", wanted.policy, "Replay a run of 'compare' with this policy");
  command.add_option("--seed", wanted.seed, "The seed")->required();
  command.add_option("--report", wanted.report_file,
                     "Write an HTML page with a timeline of the run to this file");
  command.add_flag("--trace", wanted.trace, "Print one line per event");
}

CLI::App* add_lives(CLI::App& app, Wanted& wanted) {
  CLI::App* command = app.add_subcommand(
      "lives",
      "Play lives of an app on Flux without an operator; exit 1 if fluxpg is to blame for an end");
  command->add_option("--seeds", wanted.seeds, "Seeds such as 1-20, or one number; default: 1-100");
  command->add_option("--events", wanted.life.events, "Events in each life")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  command
      ->add_option("--instances", wanted.life.instances,
                   "Instances; 0: from 1 to 7, and the number changes")
      ->check(CLI::Range(0, 100));
  command->add_flag("--bucket", wanted.life.has_bucket, "The app has a backup repository");
  command->add_flag("--lies", wanted.life.backends_lie,
                    "Two of the API's ten backends hide rows, and tell wrong ages and instances");
  command->add_option("--mutant", wanted.mutant,
                      "Disable this safety rule of the daemon (see list-mutants)");
  command->add_option("--jobs", wanted.jobs, "Lives to play at the same time; 0: one per core")
      ->check(CLI::Range(0, 1000));
  CLI::Option* json = command->add_flag("--json", wanted.as_json, "Print JSON");
  command->add_flag("--trace", wanted.trace, "Print one line per event")->excludes(json);
  return command;
}

int list_scenarios(const Wanted& wanted) {
  bool found = false;
  for (const std::string& name : fluxpg::scenario::library_names()) {
    if (!name.starts_with(wanted.name))
      continue;
    found = true;
    std::cout << name << "\t" << fluxpg::scenario::file_of(name) << "\n";
  }
  if (!found)
    std::cerr << "fluxpg-sim: no installed scenario begins with '" << wanted.name << "'\n";
  return found ? 0 : 64;
}

auto add_lists(CLI::App& app, Wanted& wanted) {
  using List = int (*)(const Wanted&);
  std::vector<std::pair<CLI::App*, List>> lists;
  const auto add_list = [&](const char* command, const char* what, List list) {
    lists.emplace_back(app.add_subcommand(command, what), list);
    lists.back().first->add_option("name", wanted.name, "Show only this entry");
  };
  add_list("list-faults", "List the kinds of fault", list_faults);
  add_list("list-invariants", "List what is checked after every event, and why", list_invariants);
  add_list("list-excuses", "List what the checker accepts although an invariant forbids it",
           list_excuses);
  add_list("list-policies", "List the policies that can remove dead members", list_policies);
  add_list("list-mutants", "List the safety rules, and what a node does without each",
           list_mutants);
  add_list("list-expectations", "List what scenarios can wait for, expect and forbid",
           list_expectations);
  add_list("list-states", "List the protocol states that runs should reach", list_states);
  add_list("list-scenarios", "List the scenarios that come with this program, and their files",
           list_scenarios);
  return lists;
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app{
      "Simulates clusters with faults on virtual time, and checks that fluxpg makes no mistake."};
  app.footer(kHelp);
  app.require_subcommand(1);
  app.set_version_flag("--version", std::string("fluxpg-sim ") + fluxpg::version());
  Wanted wanted;
  CLI::App* run_command = app.add_subcommand(
      "run", "Run many seeds; exit 1 if an invariant is broken or a cluster does not recover");
  CLI::App* compare_command =
      app.add_subcommand("compare", "Run the same seeds under every policy, and print a table");
  CLI::App* replay_command = app.add_subcommand("replay", "Run one seed again");
  compare_command->footer(kCompareHelp);
  run_command->footer(kScenarioHelp);
  for (CLI::App* command : {run_command, replay_command}) {
    command
        ->add_option("--scenario", wanted.scenario_file,
                     "Scenario file (YAML), or a name from list-scenarios")
        ->transform(fluxpg::scenario::file_of);
    command->add_option("--mutant", wanted.mutant, "Disable this safety rule (see list-mutants)");
    command
        ->add_option("--list", wanted.list,
                     "Random runs: the Flux API, or NODES with a name for each node or one for all")
        ->check(CLI::IsMember({"flux", "names", "one-name"}));
    command->add_flag("--replication,!--no-replication", wanted.replication,
                      "Simulate commits and elections in random runs (default)");
    command->add_flag(
        "--clients", wanted.clients,
        "Random runs with replication: distant hosts, and a primary that follows its clients");
  }
  for (CLI::App* command : {run_command, compare_command, replay_command}) {
    command->add_option("--nodes", wanted.nodes, "Number of nodes; 0: the seed chooses 3 to 5")
        ->check(CLI::Range(0, 100));
    command
        ->add_option("--minutes", wanted.minutes_of_faults,
                     "Minutes with faults; 0: 3, and 25 for every 50th seed (compare: 8)")
        ->check(CLI::Range(0, 100000))
        ->capture_default_str();
    command->add_option("--hours", wanted.hours_of_faults, "Hours with faults")
        ->check(CLI::Range(0.0, 10000.0));
    command->add_option("--faults", wanted.faults, "Only these kinds of fault, separated by commas")
        ->delimiter(',');
  }
  for (CLI::App* command : {run_command, compare_command}) {
    command->add_option(
        "--seeds", wanted.seeds,
        "Seeds such as 1-100, or one number; default: 1-400, or the number in the scenario");
    command->add_option("--jobs", wanted.jobs, "Seeds to run at the same time; 0: one per core")
        ->check(CLI::Range(0, 1000));
    command->add_flag("--json", wanted.as_json, "Print JSON");
  }
  run_command->add_option("--policy", wanted.policy,
                          "Policy that removes dead members (see list-policies)");
  compare_command->add_option("--policy", wanted.policy, "Only this policy (see list-policies)");
  add_replay_options(*replay_command, wanted);
  const CLI::App* lives_command = add_lives(app, wanted);
  const auto lists = add_lists(app, wanted);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 64;
  }
  for (const auto& [command, list] : lists) {
    if (command->parsed())
      return list(wanted);
  }
  // A comparison counts hours with faults. The time after the faults is the same for all policies.
  const bool compares =
      compare_command->parsed() ||
      (!wanted.policy.empty() && (replay_command->parsed() || wanted.policy != "ours"));
  if (compares && wanted.minutes_of_faults == 0)
    wanted.minutes_of_faults = 8;
  if (const std::string what = complaint(wanted); !what.empty()) {
    std::cerr << "fluxpg-sim: " << what << "\n";
    return 64;
  }
  enable_mutant(wanted.mutant);
  if (lives_command->parsed())
    return lives(wanted);
  if (!read_scenario(wanted))
    return 64;
  if (replay_command->parsed())
    return replay(wanted);
  return compares ? compare(wanted) : run(wanted);
}
