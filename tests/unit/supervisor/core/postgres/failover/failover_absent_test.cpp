#include "supervisor/core/report/failover.hpp"
#include "tests/unit/supervisor/core/postgres/failover/failover_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

struct PresentRelease : FailoverTest {
  record::ReplacedPrimary replaced() { return record::replaced_from_json(etcd().keys.at(record::replaced_key("app")).value); }
  bool sync_has(const std::string& text) { return etcd().keys.at(kSync).value.find(text) != std::string::npos; }
};

TEST_F(PresentRelease, NewPrimaryNeedsNoRest) {
  leads("n2", "n1,n3");
  promises(3, leader_revision());
  core.dead(2, Duration{});
  run(seconds(2));
  EXPECT_EQ(leader_revision(), 0);
}

TEST_F(PresentRelease, WinnerRecordsWhereTheTimeWent) {
  promises(2, leader_revision());
  core.dead(3, Duration{});
  run(seconds(2));
  leads("n1", "n2");
  etcd().put("/service/app/members/n1", R"({"takeover":[{"name":"election","ms":2050}]})");
  core.read();
  run(seconds(2));
  const auto parts = replaced().parts;
  ASSERT_EQ(parts.size(), 3U);
  EXPECT_EQ(parts[1].name, "promise");
  EXPECT_EQ(record::to_text({parts[0], parts[2]}), "3.05 s: notice 1.00 s, election 2.05 s");
}

struct SickPrimary : PresentRelease {
  void is_sick_for(int time, std::uint8_t node = 3) {
    for (int i = 0; i < time; ++i) {
      core.read();
      failover.handle(core.now, PrimarySick{node_id(node), "its disk hangs"});
      run(seconds(1));
    }
  }
  // True if n3 leads anew, falls sick, and is replaced.
  bool next_is_replaced() {
    leads("n3", "n1,n2");
    promises(2, leader_revision());
    is_sick_for(8);
    return leader_revision() == 0;
  }
  std::string problem() {
    return report::sick_primary_stays(failover.keys().cluster().primary, failover.why_sick_primary_stays(core.now, core.observed()));
  }
};

TEST_F(SickPrimary, IsReplacedAndNamedAbsent) {
  ASSERT_TRUE(next_is_replaced());
  EXPECT_TRUE(sync_has(R"("absent":["n3"])"));
  EXPECT_EQ(record::reason(replaced()), "its disk hangs");
  EXPECT_EQ(failover.fenced().count("n3"), 1U);
}

struct SlowCluster : SickPrimary {
  void refutes(int times) {
    for (int i = 0; i < times; ++i) {
      for (const gossip::State state : {gossip::State::kSuspect, gossip::State::kAlive}) {
        core.hears(core.member_info(2), state, Duration{});
        run(milliseconds(200));
      }
    }
  }
};

TEST_F(SlowCluster, DeadPrimaryGetsAtMostFiveSeconds) {
  refutes(9);
  core.dead(3, Duration{});
  run(milliseconds(4500));
  EXPECT_TRUE(ended.empty());
  run(seconds(1));
  EXPECT_EQ(ended, std::vector<std::string>{"n3"});
}

TEST_F(SlowCluster, SickPrimaryGetsMoreTime) {
  refutes(2);
  is_sick_for(7);
  EXPECT_TRUE(ended.empty());
  is_sick_for(2);
  EXPECT_EQ(ended, std::vector<std::string>{"n3"});
}

TEST_F(SlowCluster, RefutationThatComesJustTooLateCounts) {
  for (int i = 0; i < 3; ++i) {
    core.dead(2, Duration{});
    run(milliseconds(200));
    core.hears(core.member_info(2), gossip::State::kAlive, Duration{});
    run(seconds(1));
  }
  core.dead(3, Duration{});
  run(milliseconds(3500));
  EXPECT_TRUE(ended.empty());
  run(seconds(1));
  EXPECT_EQ(ended, std::vector<std::string>{"n3"});
}

TEST_F(SlowCluster, NodeThatHasJustReturnedShowsNoSlowness) {
  core.dead(2, Duration{});
  run(seconds(1));
  refutes(4);
  core.dead(3, Duration{});
  run(seconds(2));
  EXPECT_EQ(ended, std::vector<std::string>{"n3"});
}

TEST_F(SlowCluster, ReturnedNodeCountsAgainAfterFiveSeconds) {
  core.dead(2, Duration{});
  run(seconds(1));
  refutes(1);
  run(seconds(5));
  refutes(4);
  core.dead(3, Duration{});
  run(seconds(4));
  EXPECT_TRUE(ended.empty());
}

TEST_F(SlowCluster, CalmMinuteEndsThePatience) {
  refutes(4);
  run(minutes(1));
  core.dead(3, Duration{});
  run(seconds(2));
  EXPECT_EQ(ended, std::vector<std::string>{"n3"});
}

TEST_F(SickPrimary, FenceEndsWhenReportsEnd) {
  is_sick_for(5);
  EXPECT_EQ(ended.size(), 1U);
  EXPECT_EQ(promise().leader_revision, leader_revision());
  run(seconds(6));
  EXPECT_TRUE(failover.fenced().empty());
  EXPECT_EQ(promise().leader_revision, 0);
}

TEST_F(SickPrimary, ReportAboutAnotherNodeChangesNothing) {
  is_sick_for(5, 2);
  EXPECT_TRUE(ended.empty());
}

TEST_F(SickPrimary, StaysWithExpiryOrAPause) {
  const auto stays_because = [this](const std::string& why) {
    EXPECT_FALSE(next_is_replaced());
    EXPECT_EQ(problem(), "the sick primary n3 is not replaced: " + why);
  };
  core.config.fast_failover = false;
  stays_because("FAILOVER=expiry");
  core.config.fast_failover = true;
  etcd().put(record::paused_key("app"), "{}");
  stays_because("evictions are paused");
  etcd().keys.erase(record::paused_key("app"));
  etcd().put("/service/app/config", R"({"synchronous_mode":"quorum","pause":true})");
  stays_because("Patroni is paused");
  EXPECT_TRUE(ended.empty());
}

TEST_F(SickPrimary, ThirdInARowWaits) {
  ASSERT_TRUE(next_is_replaced());
  ASSERT_TRUE(next_is_replaced());
  ASSERT_FALSE(next_is_replaced());
  EXPECT_NE(problem().find("common cause"), std::string::npos);
  EXPECT_TRUE(failover.fenced().empty());
  is_sick_for(300);
  ASSERT_EQ(leader_revision(), 0);
  ASSERT_FALSE(next_is_replaced());
  is_sick_for(500);
  EXPECT_NE(leader_revision(), 0) << "the wait doubles";
  core.dead(3, Duration{});
  is_sick_for(3);
  EXPECT_EQ(leader_revision(), 0) << "a dead primary never waits";
}

TEST_F(SickPrimary, HealthyMinuteEndsTheRow) {
  ASSERT_TRUE(next_is_replaced());
  ASSERT_TRUE(next_is_replaced());
  leads("n3", "n1,n2");
  run(seconds(70));
  EXPECT_TRUE(next_is_replaced());
  EXPECT_EQ(replaced().sick_in_a_row, 1);
}

TEST_F(SickPrimary, LaggingEtcdEndsNoFence) {
  leads("n2", "n1,n3");
  etcd().put("/service/app/members/n3", member("n3", "replica"));
  const Etcd earlier = etcd();
  leads("n3", "n1,n2");
  is_sick_for(2);
  etcd() = earlier;
  run(seconds(2));
  EXPECT_EQ(failover.fenced().count("n3"), 1U);
}

// Two of n1, n2, n4 and n5 confirm each commit. n3 and n5 are dead, and n2 has promised.
struct FiveNodes : PresentRelease {
  FiveNodes() {
    leads("n3", "n1,n2,n4,n5", 2);
    promises(2, leader_revision());
    core.dead(3, Duration{});
    core.dead(5, Duration{});
  }
};

TEST_F(FiveNodes, DeadStandbyIsLeftOut) {
  promises(4, leader_revision());
  run(seconds(2));
  ASSERT_EQ(leader_revision(), 0);
  EXPECT_TRUE(sync_has(R"("absent":["n5","n3"])") && sync_has(R"("quorum":2)"));
  EXPECT_EQ(replaced().promised_by, (std::vector<std::string>{"n1", "n2", "n4"}));
}

TEST_F(FiveNodes, LiveStandbyIsLeftOutOnlyIfPrimaryIsSick) {
  promises(4, leader_revision());
  core.hears(core.member_info(5));
  run(seconds(10));
  EXPECT_NE(leader_revision(), 0);
  failover.handle(core.now, PrimarySick{node_id(3), "its disk hangs"});
  run(seconds(2));
  EXPECT_EQ(leader_revision(), 0);
}

TEST_F(FiveNodes, TwoPromisesOfFourAreTooFew) {
  run(seconds(10));
  EXPECT_NE(leader_revision(), 0);
}

TEST_F(FiveNodes, AllMustPromiseIfOneConfirmsACommit) {
  leads("n3", "n1,n2,n4,n5", 3);
  for (const int node : {2, 4}) promises(node, leader_revision());
  run(seconds(10));
  EXPECT_NE(leader_revision(), 0);
}

}  // namespace
}  // namespace fluxpg::supervisor::test
