// The first set-up of the database, with random faults while its steps run.
#include <gtest/gtest.h>

#include "simulation/faults/faults.hpp"
#include "tests/sim/scene.hpp"

namespace fluxpg::simulation {

namespace {

using supervisor::SetupStep;

// Plays the daemon's part of the set-up, and checks each step that an agent orders.
class SetupRun {
 public:
  explicit SetupRun(std::uint64_t seed) : random_(seed), sim(options(seed)) {
    sim.start_all();
    show_files();
  }

  bool has_begun() const { return has_begun_; }
  bool is_open() const { return is_open_; }

  // As the message tells an operator to: a file that has failed, or was interrupted, runs again once it has changed.
  void correct_stopped_file() {
    const auto progress = record::setup_from_json(sim.cluster()->keys.at(record::setup_key(kApp)).value).value();
    for (SetupStep& step : steps_) {
      if (!step.repeatable && step.name == progress.failed && step.content == progress.content) step.content += "'";
    }
  }

 private:
  Options options(std::uint64_t seed) {
    const auto nodes = static_cast<std::uint32_t>(3 + seed % 3);
    Options options{.seed = seed, .hosts = nodes, .instances = nodes, .replication = true};
    options.setup_steps = [this] { return steps_; };
    options.run_setup_step = [this](std::size_t host, const std::string& name) { run(host, name); };
    return options;
  }

  void show_files() {
    for (std::size_t host = 0; host < sim.hosts(); ++host) {
      const bool has_server = std::as_const(sim).host(host).postgres_role != supervisor::PostgresRole::kUnknown;
      sim.input(host, supervisor::SetupSeen{.is_closed = has_server && !is_open_, .steps = steps_});
    }
    sim.at(seconds(1), [this] { show_files(); });
  }

  void check(const std::string& name) {
    const auto step = std::ranges::find(steps_, name, &SetupStep::name);
    for (auto earlier = steps_.begin(); earlier != step; ++earlier)
      EXPECT_TRUE(succeeded_.contains(earlier->name)) << name << " runs before " << earlier->name << " has succeeded";
    if (step == steps_.end() || step->repeatable) return;
    EXPECT_TRUE(begun_.emplace(name, step->content).second) << name << " runs again, although it has not changed";
    EXPECT_FALSE(is_open_) << name << " runs although clients are admitted";
  }

  void run(std::size_t host, const std::string& name) {
    has_begun_ = true;
    check(name);
    const bool fails = random_.below(5) == 0;
    sim.at(random_.below(seconds(10)), [this, host, name, fails, life = std::as_const(sim).host(host).life] {
      const Host& machine = std::as_const(sim).host(host);
      if (!machine.daemon || machine.life != life) return;
      if (fails || machine.postgres_role != supervisor::PostgresRole::kPrimary)
        return sim.input(host, supervisor::SetupStepEnded{name, "the statement has failed"});
      succeeded_.insert(name);
      is_open_ = is_open_ || name == supervisor::kAdmitClients;
      sim.input(host, supervisor::SetupStepEnded{name, ""});
    });
  }

  Random random_;
  std::vector<SetupStep> steps_{{"the role", "", true}, {"a.sql", "a"}, {"b.sh", "b"}, {"c.sql", "c"}};
  std::set<std::pair<std::string, std::string>> begun_;  // names and contents of files
  std::set<std::string> succeeded_;
  bool has_begun_ = false;
  bool is_open_ = false;

 public:
  Scene sim;  // last, because it calls the functions above
};

TEST(FirstSetUp, SurvivesRandomFaults) {
  const std::vector<std::string> kinds{"host-vanishes",  "container-killed", "daemon-killed",     "daemon-crashes-at-action",
                                       "host-cut-off",   "one-way-cut",      "processes-stopped", "slow-etcd",
                                       "very-slow-etcd", "lost-answers",     "etcd-killed",       "leader-churn",
                                       "patroni-hangs",  "postgres-killed",  "postgres-cut-off",  "switchover"};
  const char* wanted = std::getenv("FLUXPG_SETUP_SEEDS");
  for (std::uint64_t seed = 1; seed <= (wanted == nullptr ? 60 : std::stoull(wanted)) && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SetupRun run(seed);
    ASSERT_TRUE(run.sim.run_until([&run] { return run.has_begun(); }, minutes(5)));
    run.sim.begin_fault_random(seed);
    for (int fault = 0; fault < 6; ++fault) {
      run.sim.run_for(run.sim.fault_random().below(seconds(12)));
      inject_random_fault(run.sim, run.sim.hosts(), seconds(40), kinds, {});
      run.correct_stopped_file();
    }
    run.sim.run_for(seconds(50));
    end_all_faults(run.sim);
    for (int minute = 0; minute < 30 && !run.is_open(); ++minute) {
      run.sim.run_for(minutes(1));
      run.correct_stopped_file();
    }
    EXPECT_TRUE(run.is_open());
  }
}

}  // namespace

}  // namespace fluxpg::simulation
