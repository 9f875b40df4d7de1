#include <gmock/gmock.h>

#include "tests/unit/supervisor/core/postgres/maintenance/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using ::testing::HasSubstr;
using Answered = PatroniAnswered::Outcome;

class PlannedWork : public test::MaintenanceFixture {
 protected:
  void order(Work what, const std::string& successor = "") { work.take(core.now, WorkOrdered{what, successor}); }
  void patroni_says(Answered outcome) { work.take(core.now, PatroniAnswered{outcome, "no"}, core.out); }
  // The moves of this time, such as "restart n3? " for one that Patroni may skip.
  std::string moves(Duration time = seconds(3)) {
    run(time);
    std::string all;
    for (const auto& each : core.done<SwitchOver>()) all += each.primary + " to " + each.successor + " ";
    for (const auto& each : core.done<RestartPostgres>()) all += "restart " + each.node + (each.if_pending ? "? " : " ");
    return core.done<RestartPrograms>().empty() ? all : all + "programs ";
  }
  std::string progress() const {
    NodeStatus status;
    work.describe(status);
    return status.order.value_or(OrderView{}).text;
  }
  void wish(Work what, bool despite_unwell = false) {
    each_step = [=, this] { work.take(core.now, WorkWanted{what, despite_unwell}); };
  }
};

TEST_F(PlannedWork, StandbysRestartBeforeAndAfterThePrimary) {
  order(Work::kRestart);
  run(seconds(3));
  EXPECT_EQ(work.report(), WorkReport{Work::kRestart});
  std::string all;
  for (int step = 0; step < 6; ++step) all += moves(), patroni_says(Answered::kAgreed);
  EXPECT_EQ(all, "restart n1 restart n3 restart n2 restart n1? restart n3? ");
  EXPECT_EQ(progress(), "PostgreSQL has restarted, and all standbys stream.");
  EXPECT_FALSE(turn_is_taken());
  EXPECT_FALSE(work.report());
}

TEST_F(PlannedWork, LaterPendingRestartTouchesOnlyItsNodes) {
  for (int change = 0; change < 5; ++change) {
    std::string all;
    wish(Work::kRestart);
    for (int step = 0; step < 5; ++step) {
      all += moves();
      each_step = [] {};
      patroni_says(step == 0 ? Answered::kAgreed : Answered::kNotNeeded);
    }
    EXPECT_EQ(all, "restart n1? restart n3? restart n2? restart n1? restart n3? ") << change;
    each_step = [this] { work.take(core.now, WorkWanted{.work = Work::kRestart, .is_over = true}); };
    run(minutes(1));
  }
}

TEST_F(PlannedWork, ServerWithoutModuleRestartsAloneAndOnce) {
  bool lacks = true;
  report(2, [&lacks](std::uint8_t node, auto& said) { said.lacks_module = lacks && node == 1; });
  EXPECT_EQ(moves(), "restart n1 ");
  patroni_says(Answered::kAgreed);
  EXPECT_EQ(moves(minutes(2)), "");
  lacks = false;
  run(seconds(5));
  lacks = true;
  EXPECT_EQ(moves(), "restart n1 ") << "it had the module in between";
}

TEST_F(PlannedWork, WaitsForTheTurn) {
  core.etcd.put(record::maintenance_lock_key("app"), to_text(test::node_id(3)) + " repair n3");
  order(Work::kSwitchover);
  EXPECT_EQ(moves(), "");
  EXPECT_EQ(progress(), "Waiting for the maintenance lock, which n3 has for: repair.");
  core.etcd.keys.erase(record::maintenance_lock_key("app"));
  EXPECT_EQ(moves(), "n2 to n1 ");
}

TEST_F(PlannedWork, KeepsTheTurnUntilTheOldPrimaryIsBack) {
  order(Work::kSwitchover, "n3");
  EXPECT_EQ(moves(), "n2 to n3 ");
  leads("n3", "n3");
  standbys.erase("n2");
  patroni_says(Answered::kAgreed);
  run(seconds(20));
  EXPECT_EQ(progress(), "n3 is the primary.");
  EXPECT_TRUE(turn_is_taken());
  standbys["n2"] = true;
  run(seconds(1));
  EXPECT_FALSE(turn_is_taken());
}

TEST_F(PlannedWork, NodeThatStaysDownBlocksNoRepair) {
  order(Work::kRestart);
  EXPECT_EQ(moves(), "restart n1 ");
  standbys.erase("n1");
  patroni_says(Answered::kAgreed);
  EXPECT_EQ(moves(seconds(65)), "");
  EXPECT_FALSE(turn_is_taken());
  run(kStepTakes);
  EXPECT_EQ(progress(), "The restart did not finish: it waited in vain for n1 to catch up with the primary.");
}

TEST_F(PlannedWork, TurnOutlastsTheDaemon) {
  wish(Work::kSecret);
  EXPECT_EQ(moves(), "programs ");
  work = Maintenance(judge, sound);
  standbys.erase("n1");
  report(2, [](std::uint8_t, auto&) {});
  run(seconds(30));
  EXPECT_TRUE(turn_is_taken());
  standbys["n1"] = true;
  run(seconds(1));
  EXPECT_FALSE(turn_is_taken());
}

TEST_F(PlannedWork, BothPausesHoldIt) {
  core.etcd.put(record::paused_key("app"), "");
  order(Work::kSwitchover);
  EXPECT_EQ(moves(seconds(31)), "");
  EXPECT_EQ(progress(), "The switchover did not begin: it waited in vain for evictions to be resumed.");
  core.etcd.keys.erase(record::paused_key("app"));
  core.etcd.put("/service/app/config", R"({"pause":true})");
  wish(Work::kSecret);
  EXPECT_EQ(moves(seconds(20)), "");
  core.etcd.put("/service/app/config", "{}");
  EXPECT_EQ(moves(seconds(20)).substr(0, 9), "programs ");
}

TEST_F(PlannedWork, NewLeaderStopsTheMove) {
  before_write = [this] { core.etcd.put("/service/app/leader", "n2"); };
  order(Work::kRestart);
  EXPECT_EQ(moves(), "");
}

TEST_F(PlannedWork, SleepStopsTheMove) {
  before_write = [this] { core.pass(seconds(9)), core.read(); };
  order(Work::kRestart);
  EXPECT_EQ(moves(), "");
}

TEST_F(PlannedWork, LastStandbyStays) {
  core.etcd.keys.erase("/service/app/members/n3");
  standbys.erase("n3");
  order(Work::kRestart);
  EXPECT_EQ(moves(), "");
  EXPECT_EQ(progress(), "Waiting for another standby, because commits need n1.");
  core.instances = 0;
  EXPECT_EQ(moves(), "") << "the size of the cluster is not known yet";
  core.instances = 2;
  EXPECT_EQ(moves(), "restart n1 ") << "a cluster of two has no other";
}

TEST_F(PlannedWork, VanishedStandbyDoesNotCount) {
  core.dead(3);  // the primary still has its WAL sender
  leaves = true;
  run(seconds(5));
  EXPECT_FALSE(work.answer_to_leave().granted);
  core.hears(core.member_info(3));
  run(seconds(5));
  EXPECT_TRUE(work.answer_to_leave().granted);
}

TEST_F(PlannedWork, RestartWaitsForEveryNode) {
  core.etcd.put("/service/app/members/n4", "{}");
  order(Work::kRestart);
  EXPECT_EQ(moves(), "");
  EXPECT_THAT(progress(), HasSubstr("n4 to catch up"));
}

TEST_F(PlannedWork, RestartSkipsANewcomerThatHasNoCopyYet) {
  core.etcd.put("/service/app/members/n0", R"({"role":"uninitialized","tags":{"standing":"no-vote"}})");
  order(Work::kRestart);
  EXPECT_EQ(moves(), "restart n1 ");
}

TEST_F(PlannedWork, FirstStepOfASecretNeedNotWaitForEver) {
  standbys.erase("n3");
  wish(Work::kSecret);
  EXPECT_EQ(moves(), "");
  wish(Work::kSecret, true);
  EXPECT_EQ(moves(seconds(5)), "programs ");
}

TEST_F(PlannedWork, PrimaryHandsOverBeforeItsProgramsRestart) {
  leads("n1", "n1");
  wish(Work::kSecret);
  EXPECT_EQ(moves(), "n1 to n2 ");
  leads("n2", "n2");
  patroni_says(Answered::kAgreed);
  EXPECT_EQ(moves(), "programs ");
}

TEST_F(PlannedWork, PrimaryThatCouldNotStopDoesNotHandOver) {
  leads("n1", "n1");
  core.etcd.put("/service/app/sync", R"({"quorum":0,"leader":"n1","sync_standby":"n2,n3"})");
  wish(Work::kSecret);
  EXPECT_EQ(moves(), "");
}

TEST_F(PlannedWork, SettingsGetThreeAttempts) {
  wish(Work::kRestart);
  std::string all;
  for (int i = 0; i < 6; ++i) all += moves(seconds(15)), patroni_says(Answered::kFailed);
  EXPECT_EQ(all, "restart n1? restart n1 restart n1 ");
}

TEST_F(PlannedWork, SuccessorHasLeastToReplay) {
  report(2, [](std::uint8_t node, auto& said) { said.replayed -= node == 1 ? 900000U : node == 3 ? 100000U : 0U; });
  order(Work::kSwitchover);
  EXPECT_EQ(moves(), "n2 to n3 ");
}

TEST_F(PlannedWork, SuccessorMustConfirmAndBeAllowed) {
  standbys["n1"] = false;
  core.etcd.put("/service/app/members/n3", R"({"tags":{"nofailover":true}})");
  order(Work::kSwitchover);
  EXPECT_EQ(moves(), "");
}

TEST_F(PlannedWork, FullPrimaryNeedsASuccessorWithRoom) {
  leads("n1", "n1");
  report(1, [](std::uint8_t node, auto& said) {
    said.lacks_mb = node == 1 ? 1 : 0;
    said.roomy = node == 3;
    if (node == 3) said.replayed = 1000;  // its room will be used up
  });
  EXPECT_EQ(moves(seconds(20)), "");
  report(1, [](std::uint8_t node, auto& said) { said.lacks_mb = node == 1 ? 1 : 0, said.roomy = node == 3; });
  EXPECT_EQ(moves(seconds(5)), "n1 to n3 ");
}

// The full disk may end this node's etcd just when Patroni writes the request.
TEST_F(PlannedWork, FailedFlightGetsASecondAttemptSoon) {
  run(minutes(1));
  leads("n1", "n1");
  report(1, [](std::uint8_t node, auto& said) { said.lacks_mb = node == 1 ? 1 : 0, said.roomy = node == 3; });
  EXPECT_EQ(moves(seconds(10)), "n1 to n3 ");
  patroni_says(Answered::kFailed);
  EXPECT_EQ(moves(seconds(15)), "n1 to n3 ");
  patroni_says(Answered::kFailed);
  EXPECT_EQ(moves(seconds(55)), "") << "each attempt may end the clients' transactions";
  EXPECT_EQ(moves(seconds(10)), "n1 to n3 ");
}

TEST_F(PlannedWork, RefusedSettingsAreTriedOnNoOtherNode) {
  core.etcd.put("/service/app/members/n3", R"({"refuses_settings":true})");
  wish(Work::kRestart);
  EXPECT_EQ(moves(seconds(20)), "");
  order(Work::kRestart);
  EXPECT_EQ(moves(), "restart n3 ");
}

TEST_F(PlannedWork, DamagedPrimaryNeedsASuccessorVerifiedSince) {
  leads("n1", "n1");
  for (const std::uint64_t searched : {4U, 5U}) {
    report(1, [searched](std::uint8_t node, auto& said) {
      said.damage_id = node == 1 ? 5 : 0;
      if (node == 3) said.verified_for = {searched};
    });
    EXPECT_EQ(moves(seconds(10)), searched == 5 ? "n1 to n3 " : "");
  }
}

TEST_F(PlannedWork, DamagedStandbyNeedsAVerifiedPrimaryAndAnotherStandby) {
  const auto is_replaced = [this](bool verified) {
    report(2, [verified](std::uint8_t node, auto& said) {
      said.damage_id = node == 1 ? 5 : 0;
      if (verified) said.verified_for = {5};
    });
    run(seconds(10));
    return !core.done<SetDatabaseAside>().empty();
  };
  EXPECT_FALSE(is_replaced(false));
  standbys.erase("n3");
  EXPECT_FALSE(is_replaced(true));
  standbys["n3"] = true;
  EXPECT_TRUE(is_replaced(true));
}

TEST_F(PlannedWork, SecondLeaveIgnoresTheKeyOfTheFirst) {
  core.etcd.members.pop_back();
  standbys.erase("n3");
  leaves = true;
  run(seconds(5));
  EXPECT_FALSE(work.answer_to_leave().granted) << "n3 has no vote, but stays";
  gossip::NodeInfo first = test::info_of(3);
  first.leaving = true;
  core.hears(first);
  run(seconds(5));
  EXPECT_TRUE(work.answer_to_leave().granted);
}

TEST_F(PlannedWork, LeaveOfAPrimaryWithoutSuccessorIsRefused) {
  leads("n1", "n1");
  standbys.clear();
  leaves = true;
  run(seconds(35));
  EXPECT_THAT(work.answer_to_leave().refusal, HasSubstr("no healthy replica"));
}

}  // namespace
}  // namespace fluxpg::supervisor
