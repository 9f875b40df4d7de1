#include "simulation/harness/scenario_run.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <thread>
#include <tuple>
#include <utility>

#include "base/ids.hpp"
#include "simulation/harness/container_world.hpp"
#include "simulation/harness/containers/failure.hpp"
#include "simulation/harness/containers/interrupt.hpp"
#include "simulation/harness/containers/processes.hpp"
#include "simulation/harness/cross_readers.hpp"
#include "simulation/harness/final_check.hpp"
#include "simulation/harness/health_oracle.hpp"
#include "simulation/harness/missing_roles.hpp"
#include "simulation/harness/readers.hpp"
#include "simulation/harness/sabotage.hpp"
#include "simulation/harness/timeline_recorder.hpp"
#include "simulation/scenario/events.hpp"
#include "simulation/scenario/parse.hpp"
#include "simulation/scenario/scenario_runner.hpp"

namespace fluxpg::harness {

namespace {

using scenario::Scenario;
using Clock = std::chrono::steady_clock;

constexpr Duration kStep = milliseconds(50);
constexpr Duration kUntilHealthy = minutes(5);    // a new cluster takes 30 s on an idle machine
constexpr std::uint64_t kMegabytesPerScale = 15;  // of pgbench's tables

std::size_t index_of(const std::string& node) {
  return number_from_decimal(node.substr(node.find('-') + 1)).value_or(0);
}

NodeOptions node_options(const Scenario& scenario, const RunOptions& options) {
  NodeOptions out{options.image,
                  scenario.quick,
                  scenario.variables,
                  {},
                  scenario.hosts,
                  "",
                  sabotaged_files(options.sabotage)};
  append(out.environment, options.environment);
  if (!options.report.empty())
    out.logs = options.report + "/" + scenario.name + "-logs";
  for (const std::string& name : scenario.shadow) {
    for (std::size_t node = 0; node < scenario.nodes; ++node) {
      if (name == "all" || index_of(name) == node)
        out.shadow.insert(node);
    }
  }
  return out;
}

bool reads_locally(const Scenario& scenario, const RunOptions& options) {
  bool on = false;
  for (const std::string& each : node_options(scenario, options).environment)
    on = each.starts_with("LOCAL_READS=") ? each == kLocalReads : on;
  return on;
}

Machines machines_of(const Scenario& scenario, const Sandbox& sandbox) {
  Machines machines;
  for (std::size_t node = 0; node < scenario.nodes + scenario.spares; ++node) {
    const std::string name = "node-" + std::to_string(node);
    machines.emplace_back(name, sandbox.network() + "-" + name, sandbox.subnet(),
                          static_cast<int>(11 + node));
  }
  return machines;
}

Scenario with_patience(Scenario scenario, Duration patience) {
  for (scenario::Expectation& expectation : scenario.expectations)
    expectation.within += patience;
  scenario.lasts += patience;
  return scenario;
}

// True if no fault and no expectation is open. It finishes a copy of the runner.
bool could_finish(scenario::ScenarioRunner runner) {
  const std::size_t before = runner.failures().size();
  runner.finish();
  return runner.failures().size() == before;
}

}  // namespace

// A cluster with its clients. The containers are declared first, so that they are destroyed last.
class Stage {
 public:
  // Returns when the cluster is healthy, if the scenario starts with one.
  Stage(const Scenario& scenario, const RunOptions& options, bool whole)
      : first_(scenario),
        options_(options),
        whole_(whole),
        sandbox_(options.keep),
        machines_(machines_of(scenario, sandbox_)),
        filter_(machines_, options.sabotage == Sabotage::kCutsDoNothing, scenario.hosts.round_trip),
        containers_(sandbox_, machines_, filter_, node_options(scenario, options)),
        flux_(sandbox_, options.image, scenario.instances, scenario.backends) {
    observer_.emplace(machines_, scenario::event_messages());
    writers_.emplace(machines_, Ports::kPostgres);
    if (reads_locally(scenario, options))
      cross_.emplace(machines_, *writers_);
    const auto announce = [this](const Acknowledged& row) {
      cross_ ? cross_->announce(row) : void();
    };
    applications_.emplace(machines_, Ports::kPrimary, /*impatient=*/false, announce);
    impatient_.emplace(machines_, Ports::kPrimary, /*impatient=*/true);
    if (options.storm || cross_)
      pooled_.emplace(machines_, Ports::kPool, /*impatient=*/false, announce);
    oracle_.emplace(machines_, *observer_, *writers_);
    readers_.emplace(machines_, *writers_);
    if (scenario.founded)
      found();
  }

  bool fits(const Scenario& scenario) const {
    const auto cluster = [](const Scenario& s) {
      return std::tie(s.nodes, s.spares, s.instances, s.backends, s.quick, s.shadow, s.hosts);
    };
    return cluster(scenario) == cluster(first_) &&
           reads_locally(scenario, options_) == cross_.has_value();
  }

  // `round` is 0 if no other round follows. Otherwise the clients continue, and the cluster is
  // healthy at the end.
  Result play(const Scenario& scenario, std::size_t round) {
    if (scenario.variables != variables_)
      change_variables(scenario);
    const bool again = round > 0;
    Result result;
    result.file = scenario.file;
    result.scenario = scenario.name;
    if (const auto claim = oracle_->take_violation())
      result.violations.push_back("before the scenario, " + *claim);
    const auto failovers_before = std::ssize(observer_->failovers());
    TimelineRecorder recorder(machines_, *observer_, *writers_);
    const auto say = [this](const std::string& line) { tell(line); };
    const auto record = [&] { recorder.look(Clock::now() - began_); };
    ContainerWorld world({machines_, containers_, filter_, flux_, *observer_, say, record},
                         *writers_);
    began_ = Clock::now();
    tell("the scenario begins");
    try {
      judge(scenario, again, world, recorder, result);
    } catch (const NotInForce& fault) {
      result.violations.push_back("this fault had no effect, so the run tested nothing: " +
                                  fault.sentence);
      recorder.add_violation(world.now(), result.violations.back());
    }
    result.faults = world.faults();
    const Clock::time_point end = Clock::now();
    if (const auto claim = oracle_->take_violation())
      result.violations.push_back(*claim);
    if (!again) {
      oracle_.reset();
      applications_->stop();
      impatient_->stop();
      readers_->stop();
      writers_->stop();
    }
    if (cross_)
      judge_cross_reads(result);
    auto acknowledged = writers_->acknowledged();
    for (const Acknowledged& row : applications_->acknowledged())
      acknowledged.push_back(row);
    for (const Acknowledged& row : impatient_->acknowledged())
      acknowledged.push_back(row);
    if (pooled_)
      std::ranges::copy(pooled_->acknowledged(), std::back_inserter(acknowledged));
    result.acknowledged = static_cast<std::size_t>(
        std::count_if(acknowledged.begin(), acknowledged.end(),
                      [this](const Acknowledged& row) { return row.at >= began_; }));
    result.write_outage = writers_->longest_outage(began_, end);
    result.application_outage = applications_->longest_outage(began_, end);
    result.seconds = static_cast<std::size_t>(to_ms(end - began_) / 1000);
    result.seconds_with_rows = writers_->seconds_with_rows(began_, end);
    tell("comparing " + std::to_string(acknowledged.size()) +
         " acknowledged rows with the databases");
    const FinalState state =
        check_databases(machines_, *observer_, acknowledged, scenario.may_lose);
    readers_->hand_over(result, state.given_up);
    if (scenario.may_lose)
      tell(std::to_string(state.given_up.size()) + " rows are missing after the announced time");
    const auto failovers = observer_->failovers();
    result.failovers.assign(failovers.begin() + failovers_before, failovers.end());
    result.clusters = state.clusters;
    result.voters = world.voters();
    if (state.lost)
      result.lost = state.lost->size();
    result.violations.insert(result.violations.end(), state.violations.begin(),
                             state.violations.end());
    if (options_.storm && result.lost == 0U)
      append(result.violations, check_every_copy(machines_, acknowledged));
    if (state.primary)
      append(result.violations, check_ports(machines_, *observer_));
    if (!options_.report.empty())
      write_report(scenario.name + (again ? "-" + std::to_string(round) : ""),
                   recorder.finish(result, began_, end - began_));
    return result;
  }

 private:
  // The calm between two rounds of a storm is short, so the storm judges their sum.
  void judge_cross_reads(Result& result) {
    cross_->hand_over(result);
    if (const auto few = too_few_local(*result.cross_reads); few && !options_.storm)
      result.violations.push_back(*few);
  }

  void write_report(const std::string& name, const timeline::Timeline& timeline) const {
    const std::filesystem::path page = std::filesystem::path(options_.report) / (name + ".html");
    std::error_code ignored;
    std::filesystem::create_directories(options_.report, ignored);
    if (!(std::ofstream(page) << timeline::render_html(timeline)))
      throw Failure{kExitUnavailable, page.string() + " cannot be written"};
    tell("report: " + page.string());
  }

  void tell(const std::string& line) const {
    if (!options_.tell)
      return;
    const std::lock_guard lock(telling_);
    const auto tenths = to_ms(Clock::now() - began_) / 100;
    options_.tell("[" + std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " s] " +
                  line);
  }

  // What the cluster still lacks; empty if all roles are filled and PostgreSQL accepts writes.
  std::string missing() const {
    if (std::string lacks = missing_roles(machines_, *observer_, flux_); !lacks.empty())
      return lacks;
    if (!applications_->primary())
      return "a row through port 5433";
    return writers_->primary() ? "" : "a row to be acknowledged";
  }

  // Returns what the cluster still lacks after 5 minutes; empty if it is healthy. Calls `meanwhile`
  // many times per second.
  std::string wait_until_healthy(Duration settled, const std::function<void()>& meanwhile) const {
    const Clock::time_point end = Clock::now() + kUntilHealthy;
    std::string last = "a first look";
    for (Clock::time_point well = Clock::now(); !last.empty() || Clock::now() - well < settled;
         std::this_thread::sleep_for(kStep)) {
      stop_if_interrupted();
      meanwhile();
      const std::string now = missing();
      if (!now.empty())
        well = Clock::now();
      if (!now.empty() && now != last)
        tell("waiting for " + now);
      last = now;
      if (!now.empty() && Clock::now() > end)
        break;
    }
    return last;
  }

  void found() {
    const Descriptor turn = turn_to_start();
    std::vector<std::size_t> all;
    for (std::size_t node = 0; node < first_.nodes; ++node) {
      all.push_back(node);
      flux_.list(machines_[node].address());
    }
    tell("starting " + std::to_string(all.size()) + " nodes in " + sandbox_.subnet() + "0/24");
    containers_.start(all);
    require_health(first_.settled);
    if (first_.hosts.database > 0)
      fill_database();
    sabotage(options_.sabotage, containers_, all);
  }

  void require_health(Duration settled) {
    const std::string lacks = wait_until_healthy(settled, [] {});
    if (lacks.empty())
      return;
    const std::string why = "the cluster is not healthy after 5 minutes; it still lacks " + lacks +
                            ". " + load_of_machine();
    throw Failure{kExitUnavailable, why + " The logs are in " + containers_.keep_logs()};
  }

  // Ends when the standbys have replayed it, because a backlog would be another scenario.
  void fill_database() {
    const std::string scale =
        std::to_string((first_.hosts.database + kMegabytesPerScale - 1) / kMegabytesPerScale);
    tell("writing " + std::to_string(first_.hosts.database) + " MB");
    const char* const script = R"sh(export PGUSER=postgres; pgbench -iq -s "$0"; psql -c CHECKPOINT
      end=$(psql -Atc 'SELECT pg_current_wal_flush_lsn()')
      while [ -n "$(psql -Atc "SELECT 1 FROM pg_stat_replication WHERE replay_lsn < '$end'")" ]; do sleep 1; done)sh";
    const Output output = containers_.exec(writers_->acknowledged().back().node,
                                           {"sh", "-ec", script, scale}, minutes(60));
    if (!output.ok())
      throw Failure{kExitUnavailable, "the database cannot be filled: " + output.err};
    require_health(first_.settled);
  }

  // New containers on the old volumes cost less than a new database.
  void change_variables(const Scenario& scenario) {
    tell("replacing the containers, because this scenario has other variables");
    variables_ = scenario.variables;
    containers_.set_environment(node_options(scenario, options_).environment);
    Containers::Nodes running;
    for (std::size_t node = 0; node < machines_.size(); ++node) {
      if (machines_[node].init != 0)
        running.push_back(node);
    }
    containers_.kill(running);
    for (const std::size_t node : running)
      containers_.remove(node);
    containers_.start(running);
    require_health(scenario.settled);
  }

  static bool all_voters_work(const ContainerWorld& world) {
    std::size_t work = 0;
    for (std::size_t node = 0; node < world.nodes(); ++node)
      work += world.is_voter(node) && world.works(node) ? 1U : 0U;
    return work > 0 && work >= world.voters();
  }

  void judge(const Scenario& scenario, bool again, ContainerWorld& world,
             TimelineRecorder& recorder, Result& result) {
    const Scenario patient = with_patience(scenario, seconds(options_.patience_seconds));
    scenario::ScenarioRunner runner(patient, world);
    const auto is_over = [&] {
      return runner.over() || (options_.until_decided && runner.decided()) ||
             (world.now() >= scenario.lasts && could_finish(runner));
    };
    Duration complete{};  // when all voters worked for the last time
    bool incomplete = false;
    std::size_t told = 0;
    const auto violated = [&](Duration at, const std::string& what) {
      result.violations.push_back(what);
      recorder.add_violation(at, what);
      tell("VIOLATION " + what);
    };
    const auto take_failures = [&] {
      for (; told < runner.failures().size(); ++told)
        violated(runner.failures()[told].at, runner.failures()[told].what);
    };
    bool faults_ended = false;  // also those without an end of their own
    const auto has_ended = [&](const FaultRecord& fault) { return faults_ended || fault.ended; };
    const auto look = [&] {
      world.advance();
      if (cross_)
        cross_->note_calm(std::ranges::all_of(world.faults(), has_ended) && missing().empty());
      recorder.look(world.now());
      const bool was_incomplete = std::exchange(incomplete, !all_voters_work(world));
      if (incomplete)
        return;
      if (was_incomplete)
        result.voters_back = std::max(*result.voters_back, world.now() - complete);
      complete = world.now();
    };
    const auto advance = [&] {
      look();
      runner.advance();
      take_failures();
    };
    // The end of a fault must not help the applications, so it waits for their next row.
    Clock::time_point open = Clock::now();
    const auto applications_wait = [&] {
      return writers_->primary() && applications_->last_row() < open;
    };
    while (!is_over() && (whole_ || !runner.answered() || applications_wait())) {
      if (!runner.answered())
        open = Clock::now(), result.answered = world.now();
      stop_if_interrupted();
      std::this_thread::sleep_for(kStep);
      advance();
    }
    const bool over = is_over();
    if (over)
      runner.finish();
    take_failures();
    if (again) {
      world.end_faults();
      faults_ended = true;
      const std::string lacks = over ? wait_until_healthy(scenario.settled, look)
                                     : wait_until_healthy(scenario.settled, advance);
      if (!lacks.empty())
        violated(world.now(),
                 "the cluster is not healthy 5 minutes after the faults; it still lacks " + lacks +
                     ". " + load_of_machine());
    }
    if (incomplete)
      result.voters_back.reset();
  }

  const Scenario first_;  // the cluster was made for it
  const RunOptions& options_;
  const bool whole_;
  scenario::Names variables_ = first_.variables;
  mutable std::mutex telling_;
  Clock::time_point began_ = Clock::now();
  Sandbox sandbox_;
  Machines machines_;
  PacketFilter filter_;
  Containers containers_;
  FluxApi flux_;
  std::optional<Observer> observer_;
  std::optional<Writers> writers_;
  std::optional<Readers> readers_;
  std::optional<CrossReaders> cross_;
  std::optional<Writers> applications_;
  std::optional<Writers> impatient_;
  std::optional<Writers> pooled_;
  std::optional<HealthOracle> oracle_;
};

Scenario load_scenario(const std::string& file) {
  auto scenario = scenario::load(file);
  if (!scenario)
    throw Failure{kExitUsage, scenario.error()};
  if (!scenario->in_containers)
    throw Failure{
        kExitUsage,
        file +
            ":1: this scenario only runs in the simulator, because 'runs' does not contain real"};
  for (const scenario::Step& step : scenario->steps) {
    if (find_effect(step.fault.name) == nullptr)
      throw Failure{kExitUsage, file + ":" + std::to_string(step.line) +
                                    ": the harness cannot do '" + step.fault.name + "'"};
  }
  if (!scenario->addresses.empty())
    throw Failure{kExitUsage, file + ":1: the harness chooses the addresses itself"};
  return std::move(*scenario);
}

Result run_scenario(const Scenario& scenario, const RunOptions& options) {
  return Stage(scenario, options, !options.brief).play(scenario, 0);
}

Rounds::Rounds(const RunOptions& options, bool whole) : options_(options), whole_(whole) {}
Rounds::~Rounds() = default;

bool Rounds::can_share(const Scenario& scenario) {
  // The end of a round does not undo these.
  const std::set<std::string> lasting = {"app-installed", "app-removed", "app-killed",
                                         "instances-set"};
  for (const scenario::Step& step : scenario.steps) {
    if (lasting.contains(step.fault.name))
      return false;
  }
  return scenario.founded && std::any_of(scenario.nevers.begin(), scenario.nevers.end(),
                                         [](const scenario::Never& never) {
                                           return never.since.step.empty() &&
                                                  to_text(never.that) == "removals > 0";
                                         });
}

Result Rounds::play(const Scenario& scenario) {
  const bool shared = options_.storm || can_share(scenario);
  if (!shared || (stage_ && !stage_->fits(scenario)))
    stage_.reset();
  if (!shared)
    return run_scenario(scenario, options_);
  if (!stage_)
    stage_ = std::make_unique<Stage>(scenario, options_, whole_);
  Result result = stage_->play(scenario, ++round_);
  if (!result.passed())
    stage_.reset();
  return result;
}

}  // namespace fluxpg::harness
