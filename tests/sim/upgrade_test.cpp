// A major upgrade, alone and with faults at each of its stages. Clients commit all the time, and the invariants watch their rows.
#include <gtest/gtest.h>

#include <cstdlib>
#include <iostream>

#include "simulation/faults/faults.hpp"
#include "simulation/sim/replication.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::simulation {

namespace {

using Stage = supervisor::UpgradeStage;
using Step = supervisor::UpgradeStep;
using Order = supervisor::UpgradeOrdered;

const std::vector<Stage> kStagesWithWork{Stage::kChecks, Stage::kNotes, Stage::kStops,   Stage::kBuilds,
                                         Stage::kCopies, Stage::kSeals, Stage::kDecides, Stage::kOpens};

// Set FLUXPG_TRACE to see what happens.
struct UpgradeRun {
  explicit UpgradeRun(std::size_t nodes = 3, std::uint64_t seed = 1) : sim(options(nodes, seed)) {
    for (std::size_t i = 0; i < nodes; ++i) sim.start(i);
    EXPECT_TRUE(settles_on(kOldMajor));
    sim.run_for(seconds(30));
  }
  ~UpgradeRun() {
    for (const Violation& violation : sim.violations()) ADD_FAILURE() << violation.invariant << ": " << violation.what;
  }

  Options options(std::size_t nodes, std::uint64_t seed) {
    Options options{.seed = seed, .hosts = nodes, .instances = static_cast<std::uint32_t>(nodes), .replication = true};
    if (std::getenv("FLUXPG_TRACE") != nullptr) options.trace = [](const std::string& line) { std::cout << line << "\n"; };
    options.at_upgrade_stage = [this](std::size_t host, const supervisor::UpgradeReport& report) {
      if (!traps.contains(report.stage)) return;
      primary = host;
      second = report.second.empty() ? (host + 1) % sim.hosts() : sim.host_called(report.second);
      for (third = 0; third == primary || third == second;) ++third;
      sim.at(Duration::zero(), traps.extract(report.stage).mapped());
    };
    return options;
  }

  Replication& database() { return *sim.replication(); }
  Upgrading& node(std::size_t host) { return database().upgrading(host); }
  void on_all(const std::function<void(std::size_t)>& what) {
    for (std::size_t i = 0; i < sim.hosts(); ++i) what(i);
  }
  void restart(std::size_t host, Duration after = seconds(3)) {
    sim.stop_container(host);
    sim.at(after, [this, host] { sim.start_daemon(host); });
  }
  void wipe(std::size_t host) {
    restart(host);
    sim.lose_disk(host);
  }
  void lose_etcd() {
    on_all([this](std::size_t i) { restart(i); });
    on_all([this](std::size_t i) { sim.lose_etcd(i); });
  }
  void set_version(std::size_t host, std::uint32_t major = kNewMajor) {
    node(host).wanted_major = major;
    restart(host);
  }
  void raise() {
    on_all([this](std::size_t i) { set_version(i); });
  }
  bool springs() {
    return sim.run_until([this] { return traps.empty(); }, minutes(10));
  }

  bool works_on(std::uint32_t major) {
    const auto leader = database().primary();
    bool works = leader && std::as_const(sim).host(*leader).postgres_role == supervisor::PostgresRole::kPrimary;
    on_all([&](std::size_t i) {
      if (!std::as_const(sim).host(i).there) return;
      works = works && database().lineage(i).major() == major && !node(i).work && (leader == i || database().streams(i));
    });
    return works;
  }
  bool settles_on(std::uint32_t major, Duration within = minutes(10)) {
    return sim.run_until([&] { return works_on(major); }, within);
  }
  std::uint64_t stops() const {
    const auto found = sim.counts().find("happened: a primary stopped for an upgrade");
    return found == sim.counts().end() ? 0 : found->second;
  }
  std::string says(std::size_t host) {
    const supervisor::NodeStatus status = sim.snapshot(host);
    std::string text;
    for (const auto& problem : status.problems) text += with_code(problem) + "\n";
    for (const auto& warning : status.warnings) text += with_code(warning) + "\n";
    for (const auto& doing : status.doing) text += doing.what + ": " + doing.waits_for + "\n";
    return text;
  }
  void expect_old_version(std::uint64_t attempts, const std::string& reason, Duration after = minutes(6)) {
    sim.run_for(after);
    EXPECT_TRUE(works_on(kOldMajor));
    EXPECT_EQ(stops(), attempts);
    EXPECT_NE(says(0).find(reason), std::string::npos) << says(0);
  }
  // Whatever has happened, the cluster works again by itself, and a person can complete the upgrade.
  void expect_one_version() {
    sim.run_for(minutes(3));
    ASSERT_TRUE(sim.run_until([this] { return works_on(kOldMajor) || works_on(kNewMajor); }, minutes(30))) << says(0);
    EXPECT_LE(stops(), 1U);
    sim.input(0, Order{Order::What::kRetry});
    EXPECT_TRUE(settles_on(kNewMajor, minutes(40))) << says(0);
  }

  std::map<Stage, std::function<void()>> traps;
  std::size_t primary = 0, second = 0, third = 0;  // when the last trap sprang
  Simulation sim;
};

void hit_each_stage(const std::function<void(UpgradeRun&)>& fault, const std::vector<std::size_t>& sizes = {3, 5}) {
  std::uint64_t seed = 0;
  for (const std::size_t nodes : sizes) {
    for (const Stage stage : kStagesWithWork) {
      if (nodes == 1 && stage == Stage::kCopies) continue;
      for (const Duration delay : {milliseconds(0), milliseconds(1200)}) {
        SCOPED_TRACE(std::to_string(nodes) + " nodes, " + to_text(stage) + ", seed " + std::to_string(++seed));
        UpgradeRun run(nodes, seed);
        run.traps[stage] = [&] { run.sim.at(delay, [&] { fault(run); }); };
        run.raise();
        ASSERT_TRUE(run.springs());
        run.expect_one_version();
      }
    }
  }
}

}  // namespace

TEST(Upgrade, TakesOneAttempt) {
  for (const std::size_t nodes : {1U, 2U, 3U, 4U, 5U}) {
    UpgradeRun run(nodes, nodes);
    run.raise();
    ASSERT_TRUE(run.settles_on(kNewMajor)) << nodes << " nodes: " << run.says(0);
    run.sim.run_for(minutes(1));
    EXPECT_EQ(run.stops(), 1U);
    EXPECT_EQ(run.sim.snapshot(0).postgres_major, kNewMajor);
    EXPECT_EQ(run.sim.snapshot(0).health(), supervisor::Health::kHealthy) << run.says(0);
  }
}

// ---- What it waits for ----

TEST(Upgrade, WaitsForTheLastVariable) {
  UpgradeRun run;
  run.set_version(0);
  run.set_version(1);
  run.sim.run_for(minutes(1));
  run.database().switch_over(0);
  run.expect_old_version(0, "POSTGRES_VERSION=18 on " + run.sim.host(2).name);
  run.set_version(2);
  EXPECT_TRUE(run.settles_on(kNewMajor));
}

TEST(Upgrade, WaitsForTheLastImage) {
  UpgradeRun run;
  run.node(2).has_new_programs = false;
  run.raise();
  run.expect_old_version(0, "an image with PostgreSQL 18");
}

TEST(Upgrade, WaitsOutTheSecondRestart) {
  UpgradeRun run;
  run.raise();
  run.sim.run_for(kUpgradeAfter);
  EXPECT_EQ(run.stops(), 0U);
  run.raise();
  EXPECT_TRUE(run.settles_on(kNewMajor));
}

TEST(Upgrade, WaitsForAListedNode) {
  UpgradeRun run;
  run.sim.flux().list("198.18.0.99");
  run.raise();
  run.expect_old_version(0, "198.18.0.99");
}

TEST(Upgrade, FailedRehearsalStopsNothing) {
  UpgradeRun run;
  run.on_all([&](std::size_t i) { run.node(i).fails = Step::kCheck; });
  run.raise();
  run.expect_old_version(0, "[upgrade-refused]");
  run.on_all([&](std::size_t i) { run.node(i).fails.reset(); });
  EXPECT_TRUE(run.settles_on(kNewMajor));
}

TEST(Upgrade, NeedsTheNoteOnEachVolume) {
  UpgradeRun run;
  run.node(1).cannot_save = true;
  run.raise();
  run.expect_old_version(0, "could not note");
}

// ---- Going back ----

TEST(Upgrade, FailedStepIsRepeatedOnlyForAPerson) {
  for (const Step step : {Step::kStop, Step::kBuild, Step::kFetch, Step::kSeal}) {
    SCOPED_TRACE(to_text(step));
    UpgradeRun run;
    run.on_all([&](std::size_t i) { run.node(i).fails = step; });
    run.raise();
    run.expect_old_version(1, "a step has failed [upgrade-failed]");
    run.on_all([&](std::size_t i) { run.node(i).fails.reset(); });
    run.lose_etcd();
    run.expect_old_version(1, "a step has failed [upgrade-failed]");
    run.sim.input(2, Order{Order::What::kRetry});
    EXPECT_TRUE(run.settles_on(kNewMajor));
  }
}

TEST(Upgrade, CancelHoldsUntilTheVariableIsRaisedAgain) {
  UpgradeRun run;
  run.traps[Stage::kBuilds] = [&] { run.sim.input(run.third, Order{Order::What::kCancel}); };
  run.raise();
  run.expect_old_version(1, "an operator cancelled it");
  run.on_all([&](std::size_t i) { run.set_version(i, kOldMajor); });
  run.sim.run_for(minutes(2));
  run.raise();
  EXPECT_TRUE(run.settles_on(kNewMajor));
}

TEST(Upgrade, HungStepEnds) {
  UpgradeRun run;
  run.on_all([&](std::size_t i) { run.node(i).takes[Step::kBuild] = std::chrono::hours(9); });
  run.raise();
  run.expect_old_version(1, "a step took more than", minutes(20));
}

TEST(Upgrade, SlowStopIsNoSickness) {
  UpgradeRun run;
  run.on_all([&](std::size_t i) { run.node(i).takes[Step::kStop] = seconds(50); });
  run.raise();
  EXPECT_TRUE(run.settles_on(kNewMajor));
}

TEST(Upgrade, StandbyThatMissedCommitsIsNotEnough) {
  UpgradeRun run;
  run.traps[Stage::kNotes] = [&] {
    run.database().bring_to_standstill(run.second, Replication::Standstill::kUntilRestart);
    // The commits go on for a moment.
    run.node(run.third).cannot_save = true;
    run.sim.at(seconds(2), [&] { run.node(run.third).cannot_save = false; });
  };
  run.raise();
  run.expect_old_version(1, "did not confirm the last WAL", minutes(10));
}

// ---- A decision that arrives late ----

TEST(Upgrade, LateDecisionLosesAgainstADiscard) {
  UpgradeRun run;
  run.traps[Stage::kSeals] = [&] { run.sim.host(run.primary).decision_delay = seconds(8); };
  run.traps[Stage::kDecides] = [&] { run.sim.at(seconds(1), [&] { run.restart(run.second, seconds(1)); }); };
  run.raise();
  run.expect_old_version(1, "[upgrade-failed]");
}

TEST(Upgrade, LateDecisionLosesAgainstAFailover) {
  UpgradeRun run;
  run.traps[Stage::kSeals] = [&] { run.sim.host(run.primary).decision_delay = seconds(70); };
  run.traps[Stage::kDecides] = [&] {
    run.sim.pause_daemon(run.primary);
    run.sim.pause_daemon(run.second);
    run.sim.at(seconds(90), [&] { run.on_all([&](std::size_t i) { run.sim.resume(i); }); });
  };
  run.raise();
  run.expect_old_version(1, "[upgrade-failed]", minutes(8));
}

// ---- After the decision ----

TEST(Upgrade, SecondCopyLeadsIfThePrimaryIsLost) {
  UpgradeRun run;
  run.traps[Stage::kOpens] = [&] { run.sim.vanish(run.primary); };
  run.raise();
  EXPECT_TRUE(run.settles_on(kNewMajor));
}

TEST(Upgrade, OldDataStaysUntilItCanClone) {
  UpgradeRun run;
  run.traps[Stage::kOpens] = [&] {
    run.sim.at(milliseconds(2500), [&] { run.on_all([&](std::size_t i) { run.database().hang_patroni(i, minutes(5)); }); });
    run.on_all([&](std::size_t i) { run.node(i).takes[Step::kSwitch] = seconds(2); });
  };
  run.raise();
  ASSERT_TRUE(run.springs());
  run.sim.run_for(minutes(4));
  EXPECT_EQ(run.database().place(run.third).system_id, kDatabase);
  EXPECT_TRUE(run.settles_on(kNewMajor));
}

TEST(Upgrade, BootstrapKeepsTheNewVersionBesideOldData) {
  UpgradeRun run;
  run.traps[Stage::kOpens] = [&] { run.sim.stop_container(run.third); };
  run.raise();
  ASSERT_TRUE(run.springs());
  run.sim.run_for(minutes(1));
  run.lose_etcd();
  EXPECT_TRUE(run.settles_on(kNewMajor)) << run.says(0);
}

TEST(Upgrade, OldDataThatWentOnIsNotReplaced) {
  gossip::NodeInfo upgraded;
  upgraded.system_id = "2";
  upgraded.predecessor = {"1", 5};
  EXPECT_TRUE(supervisor::succeeds(upgraded, "1", 5));
  EXPECT_FALSE(supervisor::succeeds(upgraded, "1", 6));
  EXPECT_FALSE(supervisor::succeeds(upgraded, "3", 5));
}

TEST(Upgrade, OldVersionStaysAWeekIfThereIsRoom) {
  UpgradeRun run;
  run.raise();
  ASSERT_TRUE(run.settles_on(kNewMajor));
  const std::size_t leader = *run.database().primary();
  run.sim.jump_wall_clock(leader, std::chrono::hours(6 * 24));
  run.sim.jump_wall_clock((leader + 1) % 3, std::chrono::hours(8 * 24));
  run.database().fill_disk((leader + 2) % 3, minutes(3));
  run.sim.run_for(minutes(3));
  run.on_all([&](std::size_t i) { EXPECT_EQ(run.node(i).old_version.has_value(), i != (leader + 1) % 3) << i; });

  run.database().dump_and_grow(0, 1000 * supervisor::health::kMb);
  run.sim.run_for(minutes(2));
  run.on_all([&](std::size_t i) { EXPECT_EQ(run.node(i).old_version.has_value(), i == (leader + 2) % 3) << i; });
}

// ---- Faults at each stage ----

TEST(Upgrade, SurvivesAKilledPrimary) {
  hit_each_stage([](UpgradeRun& run) { run.restart(run.primary, seconds(50)); }, {1, 2, 3});
}

TEST(Upgrade, SurvivesAKilledDaemon) {
  hit_each_stage(
      [](UpgradeRun& run) {
        run.sim.kill_daemon(run.primary);
        run.sim.start_daemon(run.primary);
      },
      {3});
}

TEST(Upgrade, SurvivesALostPrimary) {
  hit_each_stage([](UpgradeRun& run) { run.wipe(run.primary); });
}

TEST(Upgrade, SurvivesALostStandby) {
  hit_each_stage([](UpgradeRun& run) { run.wipe(run.second); }, {3});
}

TEST(Upgrade, SurvivesTheLossOfEtcd) {
  hit_each_stage([](UpgradeRun& run) { run.lose_etcd(); }, {1, 3, 5});
}

TEST(Upgrade, SurvivesRandomFaults) {
  const std::vector<std::string> kinds{"host-vanishes",  "container-killed", "daemon-killed",     "daemon-crashes-at-action",
                                       "host-cut-off",   "one-way-cut",      "processes-stopped", "slow-etcd",
                                       "very-slow-etcd", "lost-answers",     "gossip-cut-off",    "etcd-killed",
                                       "leader-churn",   "patroni-hangs",    "postgres-killed",   "postgres-cut-off",
                                       "switchover",     "restart-ordered"};
  const char* wanted = std::getenv("FLUXPG_UPGRADE_SEEDS");
  for (std::uint64_t seed = 1; seed <= (wanted == nullptr ? 80 : std::stoull(wanted)); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    UpgradeRun run(3 + seed % 3, seed);
    run.traps[kStagesWithWork[seed % kStagesWithWork.size()]] = [] {};
    run.raise();
    ASSERT_TRUE(run.springs());
    run.sim.begin_fault_random(seed);
    for (int fault = 0; fault < 4; ++fault) {
      inject_random_fault(run.sim, run.sim.hosts(), minutes(1), kinds, {});
      run.sim.run_for(run.sim.fault_random().below(seconds(6)));
    }
    run.sim.run_for(seconds(70));
    end_all_faults(run.sim);
    run.expect_one_version();
  }
}

}  // namespace fluxpg::simulation
