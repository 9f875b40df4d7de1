#include "tests/unit/supervisor/core/postgres/maintenance/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

class FirstAidTest : public test::MaintenanceFixture {
 protected:
  FirstAidTest() {
    core.host.patroni.state = Process::State::kRunning;
    report(2, [this](std::uint8_t node, auto& said) { said.fit = said.answers = node != 1 || seen.database_works; });
  }

  std::string remedies(Duration time) {
    work.repair().take(seen);
    run(time);
    std::string all;
    for (const GiveFirstAid& aid : core.done<GiveFirstAid>()) all.append(to_text(aid.kind)).append(" ");
    return core.done<SetDatabaseAside>().empty() ? all : all + "aside ";
  }
  bool asks_for_operator() const {
    NodeStatus status;
    work.describe(status);
    return status.has("remedy-failed");
  }

  DataSeen seen;
};

TEST_F(FirstAidTest, ClearsThenRestartsThenSetsAside) {
  seen.failure = seen.database.damage = "an error";
  EXPECT_EQ(remedies(seconds(4)), "clear ");
  EXPECT_EQ(remedies(seconds(5)), "restart ");
  EXPECT_EQ(remedies(seconds(8)), "aside ");
}

TEST_F(FirstAidTest, AsksForAnOperatorAndNeedsNoMajority) {
  core.dead(2), core.dead(3);
  seen.failure = "an error";
  EXPECT_EQ(remedies(minutes(10)), "clear restart ");
  EXPECT_TRUE(asks_for_operator());
  seen.database_works = true;
  EXPECT_EQ(remedies(minutes(1)), "");
  EXPECT_FALSE(asks_for_operator());
  seen.database_works = false;
  EXPECT_EQ(remedies(seconds(1)), "clear ") << "the same error, after it has worked";
}

TEST_F(FirstAidTest, ErrorWithEverNewWordsEnds) {
  std::string last;
  for (int i = 0; i < 20; ++i) seen.failure = std::to_string(i), last = remedies(seconds(20));
  EXPECT_EQ(last, "");
  EXPECT_TRUE(asks_for_operator());
}

TEST_F(FirstAidTest, PrimaryThatAnswersIsLeftAlone) {
  report(1, [](std::uint8_t, auto& said) { said.stopped = "backend process 7", said.fit = false; });
  seen.failure = "an error";
  EXPECT_EQ(remedies(minutes(3)), "");
}

TEST_F(FirstAidTest, PatronisPauseHoldsIt) {
  core.etcd.put("/service/app/config", R"({"pause":true})");
  run(seconds(15));
  seen.failure = "an error";
  EXPECT_EQ(remedies(minutes(1)), "");
}

TEST_F(FirstAidTest, FrozenStandbyContinuesThenRestartsInItsTurn) {
  report(2, [](std::uint8_t, auto& said) { said.stopped = "walreceiver process 7", said.streams = false; });
  core.etcd.put(record::maintenance_lock_key("app"), to_text(test::node_id(3)));
  EXPECT_EQ(remedies(seconds(59)), "");
  EXPECT_EQ(remedies(minutes(1)), "clear ");
  core.etcd.keys.erase(record::maintenance_lock_key("app"));
  EXPECT_EQ(remedies(minutes(5)), "restart ");
  EXPECT_TRUE(asks_for_operator());
}

TEST_F(FirstAidTest, StoppedProcessOfAWorkingStandbyOnlyContinues) {
  report(2, [](std::uint8_t, auto& said) { said.stopped = "backend process 7"; });
  EXPECT_EQ(remedies(minutes(10)), "clear ");
  EXPECT_FALSE(asks_for_operator());
}

TEST_F(FirstAidTest, LastStandbyThatConfirmsIsNotKilled) {
  report(2, [](std::uint8_t node, auto& said) { said.stopped = "postmaster process 7", said.fit = node != 1; });
  standbys.erase("n3");
  EXPECT_EQ(remedies(minutes(5)), "clear ");
  standbys["n3"] = true;
  EXPECT_EQ(remedies(seconds(10)), "restart ");
}

TEST_F(FirstAidTest, DamagedLoginClearsOnceAndAtOnce) {
  report(1, [](std::uint8_t, auto& said) { said.login_is_damaged = true; });
  EXPECT_EQ(remedies(seconds(1)), "clear ");
  EXPECT_EQ(remedies(minutes(5)), "");
}

TEST_F(FirstAidTest, SilentPatroniIsKilledOnlyBesideAWorkingEtcd) {
  core.read();
  core.pass(seconds(15));
  for (int second = 0; second < 200; ++second, core.pass(seconds(1))) work.look_after_node(core.now, core.observed(), true, core.out);
  EXPECT_TRUE(core.done<GiveFirstAid>().empty());
  patroni_is_silent = seen.database_works = true;
  EXPECT_EQ(remedies(minutes(10)), "clear kill-patroni ");
}

}  // namespace
}  // namespace fluxpg::supervisor
