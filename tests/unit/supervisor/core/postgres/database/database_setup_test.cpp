#include "supervisor/core/postgres/database/database_setup.hpp"

#include <functional>

#include "base/search.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using namespace test;
using record::SetupProgress;

const std::string kKey = record::setup_key("app");

class DatabaseSetupTest : public ::testing::Test {
 protected:
  DatabaseSetupTest() {
    core.config.setup = {{"database", "", true}, {"1.sql", "a"}, {"2.sh", "b"}};
    core.etcd.put(record::patroni_config_key("app"), "{}");
    core.etcd.put(kKey, record::to_json(SetupProgress{}));
    core.read();
  }

  // Ticks until no more requests follow. Returns the steps that ran. Each one ends with its error in `errors`.
  std::vector<std::string> run(DatabaseSetup& setup, bool primary = true) {
    std::vector<std::string> ran;
    for (int quiet = 0; quiet < 3; ++quiet) {
      core.pass(seconds(31));
      core.postgres.role = primary ? PostgresRole::kPrimary : PostgresRole::kReplica;
      if (sees_files) setup.handle(SetupSeen{closed, restored, core.config.setup});
      setup.tick(core.now, core.observed(), core.out);
      for (std::vector<Asked> asked = core.asked(); !asked.empty(); asked = core.asked()) {
        const bool lost = lost_answers-- > 0;
        if (lost || std::holds_alternative<etcd::Txn>(asked.front().call)) quiet = 0;
        const etcd::Result answer = core.etcd.answer(asked.front().call);
        setup.handle(core.observed(), std::get<SetupProgressStep>(asked.front().purpose),
                     lost ? failure(etcd::ErrorKind::kTimeout) : answer, core.out);
      }
      for (const RunSetupStep& step : core.done<RunSetupStep>()) {
        ran.push_back(step.name);
        if (dies_in == step.name) return ran;
        if (step.name == kAdmitClients && errors[step.name].empty()) closed = false;
        setup.handle(core.now, SetupStepEnded{step.name, errors[step.name]});
      }
    }
    return ran;
  }
  SetupProgress progress() const { return record::setup_from_json(core.etcd.keys.at(kKey).value).value(); }

  CoreFixture core{3};
  DatabaseSetup here;
  DatabaseSetup next;  // the same daemon after a restart, or the daemon of the next primary
  std::map<std::string, std::string> errors;
  std::string dies_in;
  int lost_answers = 0;
  bool closed = false;  // the database keeps clients out
  bool restored = false;
  bool sees_files = true;
};

using Steps = std::vector<std::string>;

TEST_F(DatabaseSetupTest, EachStepRunsOnceInOrder) {
  EXPECT_EQ(run(here), (Steps{"database", "1.sql", "2.sh"}));
  EXPECT_TRUE(progress().finished);
  core.config.setup.push_back({"3.sql", "c"});
  EXPECT_EQ(run(next), Steps{}) << "a file that is added later is never run";
}

TEST_F(DatabaseSetupTest, OnlyPrimaryRunsSteps) { EXPECT_EQ(run(here, false), Steps{}); }

TEST_F(DatabaseSetupTest, ClusterWithoutProgressKeyRunsNoStep) {
  core.etcd.keys.erase(kKey);
  EXPECT_EQ(run(here), Steps{});
  EXPECT_EQ(core.etcd.keys.count(kKey), 0U);
}

TEST_F(DatabaseSetupTest, FailedFileStopsLaterFilesUntilItChanges) {
  errors["1.sql"] = "ERROR: no such table";
  EXPECT_EQ(run(here), (Steps{"database", "1.sql", "database"})) << "the database step restores the roles afterwards";
  EXPECT_EQ(run(next), Steps{});
  const std::string problem = next.problem(core.observed());
  EXPECT_NE(problem.find("stopped at 1.sql: ERROR: no such table"), std::string::npos) << problem;
  errors.clear();
  core.config.setup[1].content = "corrected";
  EXPECT_EQ(run(next), (Steps{"1.sql", "2.sh"}));
  EXPECT_EQ(next.problem(core.observed()), "");
}

TEST_F(DatabaseSetupTest, FailedDatabaseStepIsRepeated) {
  errors["database"] = "ERROR: role name is reserved";
  dies_in = "database";
  EXPECT_EQ(run(here), Steps{"database"});
  here.handle(core.now, SetupStepEnded{"database", errors["database"]});
  EXPECT_EQ(run(here), Steps{"database"});
  EXPECT_NE(here.problem(core.observed()).find("tried again"), std::string::npos);
  dies_in = "";
  errors.clear();
  EXPECT_EQ(run(next), (Steps{"database", "1.sql", "2.sh"}));
}

TEST_F(DatabaseSetupTest, FileStartedByOtherPrimaryIsNotRunAgain) {
  dies_in = "1.sql";
  EXPECT_EQ(run(here), (Steps{"database", "1.sql"}));
  dies_in = "";
  EXPECT_EQ(run(next), Steps{"database"});
  EXPECT_NE(next.problem(core.observed()).find("interrupted"), std::string::npos);
}

TEST_F(DatabaseSetupTest, SecondFailureDoesNotReleaseFailedFile) {
  dies_in = "1.sql";
  run(here);
  here.handle(core.now, SetupStepEnded{"1.sql", "server closed the connection"});
  dies_in = "database";
  ASSERT_EQ(run(here), Steps{"database"});
  here.handle(core.now, SetupStepEnded{"database", "the database system is starting up"});
  dies_in = "";
  EXPECT_EQ(run(here), Steps{"database"});
  EXPECT_NE(here.problem(core.observed()).find("stopped at 1.sql: server closed"), std::string::npos);
}

TEST_F(DatabaseSetupTest, NewEarlierFileWaitsForFailedFile) {
  errors["1.sql"] = "ERROR: no such table";
  run(here);
  errors.clear();
  core.config.setup.insert(core.config.setup.begin() + 1, {"0.sql", "c"});
  EXPECT_EQ(run(next), Steps{});
  core.config.setup[2].content = "corrected";
  EXPECT_EQ(run(next), (Steps{"0.sql", "1.sql", "2.sh"}));
}

TEST_F(DatabaseSetupTest, EndOfInterruptedFileIsNotTakenForAnotherStep) {
  dies_in = "1.sql";
  run(here);
  dies_in = "database";
  ASSERT_EQ(run(next), Steps{"database"});
  next.handle(core.now, SetupStepEnded{"1.sql", ""});
  run(next);
  EXPECT_EQ(progress().running, "database");
}

TEST_F(DatabaseSetupTest, PausesBetweenFailuresGrow) {
  core.postgres.role = PostgresRole::kPrimary;
  std::vector<int> began;
  for (int second = 0; second < 130; ++second, core.pass(seconds(1))) {
    for (int step = 0; step < 10; ++step) {  // the agent steps after each input
      here.tick(core.now, core.observed(), core.out);
      for (const Asked& asked : core.asked())
        here.handle(core.observed(), std::get<SetupProgressStep>(asked.purpose), core.etcd.answer(asked.call), core.out);
      for (const RunSetupStep& each : core.done<RunSetupStep>()) {
        began.push_back(second);
        here.handle(core.now, SetupStepEnded{each.name, "ERROR: role name is reserved"});
      }
    }
  }
  EXPECT_EQ(began, (std::vector{0, 1, 3, 7, 15, 31, 61, 91, 121}));
}

TEST_F(DatabaseSetupTest, LostAnswersRepeatNoStep) {
  for (int lost = 1; lost < 8; ++lost) {
    core.etcd.put(kKey, record::to_json(SetupProgress{}));
    lost_answers = lost;
    DatabaseSetup setup;
    EXPECT_EQ(run(setup), (Steps{"database", "1.sql", "2.sh"})) << lost;
  }
}

// Requests take effect and are answered in any order. One that has timed out may still take effect.
TEST_F(DatabaseSetupTest, SlowEtcdRepeatsNoStep) {
  core.postgres.role = PostgresRole::kPrimary;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    core.etcd.put(kKey, record::to_json(SetupProgress{}));
    Random random(seed);
    DatabaseSetup setup;
    std::vector<std::function<void()>> under_way;
    Steps ran;
    const auto reply = [&](SetupProgressStep step, const etcd::Result& result) {
      under_way.emplace_back([&, step, result] { setup.handle(core.observed(), step, result, core.out); });
    };
    for (int turn = 0; turn < 2000 && !(progress().finished && under_way.empty()); ++turn) {
      if (under_way.empty() || random.below(4) == 0) {
        core.pass(seconds(1));
        setup.tick(core.now, core.observed(), core.out);
      } else {
        std::swap(under_way[random.below(under_way.size())], under_way.back());
        const auto happen = std::move(under_way.back());
        under_way.pop_back();
        happen();
      }
      for (const Asked& asked : core.asked()) {
        const auto step = std::get<SetupProgressStep>(asked.purpose);
        const bool times_out = random.below(4) == 0;
        if (times_out) reply(step, failure(etcd::ErrorKind::kTimeout));
        under_way.emplace_back([&, step, times_out, call = asked.call] {
          const etcd::Result result = core.etcd.answer(call);
          if (!times_out) reply(step, result);
        });
      }
      for (const RunSetupStep& step : core.done<RunSetupStep>()) {
        ran.push_back(step.name);
        under_way.emplace_back([&, step] { setup.handle(core.now, SetupStepEnded{step.name, ""}); });
      }
    }
    ASSERT_EQ(ran, (Steps{"database", "1.sql", "2.sh"})) << "seed " << seed;
    ASSERT_TRUE(progress().finished) << "seed " << seed;
  }
}

TEST_F(DatabaseSetupTest, EmptySetupIsFinishedAtOnce) {
  core.config.setup.clear();
  EXPECT_EQ(run(here), Steps{});
  EXPECT_TRUE(progress().finished);
}

TEST_F(DatabaseSetupTest, FileThatAppearsDuringSetupIsNoStep) {
  dies_in = "1.sql";
  run(here);
  core.config.setup.push_back({"unpacked.sql", "c"});
  here.handle(core.now, SetupStepEnded{"1.sql", ""});
  EXPECT_EQ(run(here), Steps{"2.sh"});
}

TEST_F(DatabaseSetupTest, CorrectionDuringFailingRunCounts) {
  dies_in = "1.sql";
  run(here);
  core.config.setup[1].content = "corrected";
  run(here);
  dies_in = "";
  here.handle(core.now, SetupStepEnded{"1.sql", "ERROR: no such table"});
  EXPECT_EQ(run(here), (Steps{"database", "1.sql", "2.sh"}));
}

TEST_F(DatabaseSetupTest, ChangeDuringEarlierStepIsNoCorrection) {
  dies_in = "1.sql";
  run(here);
  core.config.setup[2].content = "changed";
  run(here);
  sees_files = false;  // the next step begins before the daemon's next look
  errors["2.sh"] = "ERROR: no such table";
  here.handle(core.now, SetupStepEnded{"1.sql", ""});
  EXPECT_EQ(run(here), (Steps{"2.sh", "database"}));
  sees_files = true;
  EXPECT_EQ(run(here), Steps{});
}

TEST_F(DatabaseSetupTest, OtherFileOnNextPrimaryIsNoCorrection) {
  for (const bool is_interrupted : {false, true}) {
    SCOPED_TRACE(is_interrupted);
    core.etcd.put(kKey, record::to_json(SetupProgress{}));
    DatabaseSetup first;
    DatabaseSetup second;
    core.config.setup[1].content = "the second's";
    run(second, false);
    core.config.setup[1].content = "the first's";
    errors["1.sql"] = "ERROR: no such table";
    dies_in = is_interrupted ? "1.sql" : "";
    run(first);
    errors.clear();
    dies_in = "";
    SetupProgress of_first = progress();
    of_first.node = testing::node_id(99);
    core.etcd.put(kKey, record::to_json(of_first));
    core.config.setup[1].content = "the second's";
    EXPECT_FALSE(contains(run(second), "1.sql"));
    core.config.setup[1].content = "corrected";
    EXPECT_EQ(run(second), (Steps{"1.sql", "2.sh"}));
  }
}

TEST_F(DatabaseSetupTest, RestartWithCorrectionEndsHangingFile) {
  dies_in = "1.sql";
  run(here);
  dies_in = "";
  core.config.setup[1].content = "corrected";
  EXPECT_EQ(run(next), (Steps{"database", "1.sql", "2.sh"}));
}

TEST_F(DatabaseSetupTest, ReturnToFirstContentCounts) {
  errors["1.sql"] = "ERROR: no such table";
  run(here);
  core.config.setup[1].content = "no better";
  run(here);
  errors.clear();
  core.config.setup[1].content = "a";
  EXPECT_EQ(run(here), (Steps{"1.sql", "2.sh"}));
}

TEST(SetupProgress, InterruptionNamesTheContentThatWasBegun) {
  const NodeId first = testing::node_id(1);
  const NodeId second = testing::node_id(2);
  const SetupProgress begun = next_progress({}, {{"1.sql", "new"}}, first, {}).value();
  const SetupProgress failed = next_progress(begun, {{"1.sql", "old"}}, second, {}).value();
  EXPECT_FALSE(next_progress(failed, {{"1.sql", "new"}}, second, {}));
}

TEST(SetupProgress, FileThatAnEarlierReleaseBeganIsNotRunAgain) {
  const SetupProgress first_run{false, {}, "1.sql", testing::node_id(1)};
  const SetupProgress corrected{false, {}, "1.sql", testing::node_id(1), "1.sql", "old", "ERROR: no such table"};
  for (const SetupProgress& begun : {first_run, corrected}) {
    const SetupProgress failed = next_progress(begun, {{"1.sql", "new"}}, testing::node_id(2), {}).value();
    EXPECT_FALSE(next_progress(failed, {{"1.sql", "new"}}, testing::node_id(2), {}));
  }
}

class ClosedDatabaseTest : public DatabaseSetupTest {
 protected:
  ClosedDatabaseTest() { closed = true; }
  bool says(const DatabaseSetup& setup, const std::string& words) {
    return setup.problem(core.observed()).find(words) != std::string::npos;
  }
  bool is_well(const DatabaseSetup& setup) { return setup.problem(core.observed()).empty() && setup.unfinished(core.observed()).empty(); }
  void lose_etcd() { core.etcd.put(kKey, record::to_json(SetupProgress{true, {}})); }
};

TEST_F(ClosedDatabaseTest, ClientsAreAdmittedLast) {
  dies_in = "2.sh";
  EXPECT_EQ(run(here), (Steps{"database", "1.sql", "2.sh"}));
  EXPECT_NE(here.unfinished(core.observed()).find("under way (2.sh)"), std::string::npos);
  here.handle(core.now, SetupStepEnded{"2.sh", ""});
  EXPECT_EQ(run(here), Steps{kAdmitClients});
  EXPECT_TRUE(is_well(here));
}

TEST_F(ClosedDatabaseTest, NextPrimaryAdmitsClientsAndStandbyWaits) {
  dies_in = kAdmitClients;
  run(here);
  dies_in = "";
  EXPECT_EQ(run(next, false), Steps{});
  EXPECT_NE(next.unfinished(core.observed()), "");
  EXPECT_EQ(run(next), Steps{kAdmitClients});
  EXPECT_TRUE(is_well(next));
}

TEST_F(ClosedDatabaseTest, LateSightOfClosedDatabaseStillAdmitsClients) {
  closed = false;
  run(here);
  closed = true;
  EXPECT_EQ(run(here), Steps{kAdmitClients});
}

TEST_F(ClosedDatabaseTest, FailedFileKeepsClientsOutUntilKeyIsDeleted) {
  errors["1.sql"] = "ERROR: no such table";
  EXPECT_EQ(run(here), (Steps{"database", "1.sql", "database"}));
  EXPECT_TRUE(says(here, "Clients stay out"));
  EXPECT_TRUE(says(here, "etcdctl del " + kKey));
  EXPECT_EQ(here.unfinished(core.observed()), "");
  core.etcd.keys.erase(kKey);
  EXPECT_EQ(run(here), Steps{kAdmitClients});
  EXPECT_TRUE(is_well(here));
}

TEST_F(ClosedDatabaseTest, RemovedFilesAdmitClients) {
  errors["1.sql"] = "ERROR: no such table";
  run(here);
  core.config.setup.clear();
  EXPECT_EQ(run(here), Steps{kAdmitClients});
}

TEST_F(ClosedDatabaseTest, FailedAdmissionIsToldAndRepeated) {
  errors[kAdmitClients] = "FATAL: the database system is shutting down";
  EXPECT_GT(std::ranges::count(run(here), kAdmitClients), 1);
  EXPECT_TRUE(says(here, "clients could not be admitted: FATAL"));
  errors.clear();
  EXPECT_EQ(run(here), Steps{kAdmitClients});
  EXPECT_TRUE(is_well(here));
}

TEST_F(ClosedDatabaseTest, LostRecordRunsNoFileAndAsksOperator) {
  lose_etcd();
  EXPECT_EQ(run(here), Steps{"database"}) << "this step takes the superuser's rights back";
  EXPECT_TRUE(says(here, "no record of whether 1.sql has run"));
  core.etcd.keys.erase(kKey);
  EXPECT_EQ(run(here), Steps{kAdmitClients});
}

TEST_F(ClosedDatabaseTest, LostRecordWithoutFilesNeedsNoOperator) {
  core.config.setup.resize(1);
  lose_etcd();
  EXPECT_EQ(run(here), (Steps{"database", kAdmitClients}));
}

TEST_F(ClosedDatabaseTest, LostRecordLeavesOpenDatabaseAlone) {
  closed = false;
  lose_etcd();
  EXPECT_EQ(run(here), Steps{});
  EXPECT_TRUE(is_well(here));
}

TEST_F(ClosedDatabaseTest, BackupOfUnfinishedSetupAsksOperator) {
  restored = true;
  core.config.setup.clear();
  EXPECT_EQ(run(here), Steps{});
  EXPECT_TRUE(says(here, "comes from a backup"));
  core.etcd.keys.erase(kKey);
  EXPECT_EQ(run(here), Steps{kAdmitClients});
}

}  // namespace
}  // namespace fluxpg::supervisor
