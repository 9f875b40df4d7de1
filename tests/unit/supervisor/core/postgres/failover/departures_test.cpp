#include "tests/unit/supervisor/core/postgres/failover/failover_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// n4 has no vote, and has been dead for two minutes.
struct DeparturesTest : FailoverTest {
  DeparturesTest() {
    promises(4, 0);
    core.hears(info_of(4), gossip::State::kDead, minutes(2));
  }
  bool is_cleaned_up_with_rows(const std::vector<std::uint8_t>& rows) {
    for (int i = 0; i < 4; ++i) {
      core.lists(rows);
      run(seconds(10));
    }
    core.read();
    failover.clean_up(core.now, core.observed(), true, core.out);
    for (const Asked& one : core.asked()) std::ignore = etcd().answer(one.call);
    return !etcd().keys.contains(record::promise_key("app", "n4"));
  }
};

TEST_F(DeparturesTest, ListedNodeKeepsItsKey) {
  EXPECT_FALSE(is_cleaned_up_with_rows({1, 2, 3, 4}));
  EXPECT_TRUE(is_cleaned_up_with_rows({1, 2, 3}));
  run(seconds(6));
  EXPECT_EQ(failover.departures().nodes(), std::set{node_id(4)});
}

TEST_F(DeparturesTest, RunningPatroniKeepsItsKey) {
  etcd().put("/service/app/members/n4", member("n4", "replica"));
  EXPECT_FALSE(is_cleaned_up_with_rows({1, 2, 3}));
}

TEST_F(DeparturesTest, KeyStaysWhileItsFenceIsNeeded) {
  etcd().put(record::promise_key("app", "n4"), record::to_json(record::Promise{{"n5"}, 0, 1}));
  core.hears(info_of(5), gossip::State::kDead, minutes(2));
  EXPECT_FALSE(is_cleaned_up_with_rows({1, 2, 3, 5}));
  EXPECT_TRUE(is_cleaned_up_with_rows({1, 2, 3}));
}

TEST_F(DeparturesTest, FenceEndsOnceThisNodeFollowsAnotherPrimary) {
  promises(2, leader_revision());
  core.dead(3, Duration{});
  run(seconds(3));
  leads("n2", "n1");
  etcd().keys.erase(record::promise_key("app", "n3"));
  run(seconds(3));
  EXPECT_TRUE(failover.fenced().contains("n3"));
  failover.note_streaming(true);
  run(seconds(3));
  EXPECT_TRUE(failover.fenced().empty());
}

TEST_F(DeparturesTest, LiveNodeWritesItsKeyAgain) {
  etcd().keys.erase(record::promise_key("app", "n1"));
  run(seconds(6));
  EXPECT_TRUE(etcd().keys.contains(record::promise_key("app", "n1")));
}

TEST_F(DeparturesTest, PrimaryReleasesOnlySlotsOfDepartedNodes) {
  leads("n1", "n2,n3");
  etcd().put("/service/app/status", R"({"retain_slots":["n1","n2","n4","node_198_18_0_9"]})");
  core.read();
  run(seconds(6));
  EXPECT_EQ(failover.departures().slot_holders(), std::vector<std::string>{"node-198-18-0-9"});
}

}  // namespace
}  // namespace fluxpg::supervisor::test
