// For how long a node listens for a copy of its volume when all nodes restart.
#include "tests/unit/supervisor/core/etcd/member/stopped_member.hpp"

namespace fluxpg::supervisor::test {
namespace {

// Node 1 has just started at its old address, and the other voters announce no running PostgreSQL.
struct RestartOfAllNodes : EtcdMemberTest {
  RestartOfAllNodes() {
    be_member();
    for (std::uint8_t node = 1; node <= 3; ++node) {
      KnownVoter& voter = core.memory().voters.emplace_back();
      voter.node = node_id(node);
      voter.address = address_of(node);
      if (node > 1) announces(node, "unknown");
    }
    core.started = core.now.boot;
  }
  void announces(std::uint8_t node, const char* role) {
    gossip::NodeInfo info = core.member_info(node);
    info.postgres_role = role;
    core.hears(info);
  }
  Duration time_to_start() {
    for (tick(); started().empty() && core.now.boot - core.started < seconds(10); tick()) core.pass(milliseconds(100));
    return core.now.boot - core.started;
  }
};

TEST_F(RestartOfAllNodes, MajorityWaitsOnlyForTheFirstAnswers) {
  core.never_heard(3);
  EXPECT_EQ(time_to_start(), milliseconds(500));
}

TEST_F(RestartOfAllNodes, MovedVolumeWaitsInFull) {
  core.memory().voters[0].address = address_of(9);
  EXPECT_EQ(time_to_start(), core.config.rules.identity_wait);
}

TEST_F(RestartOfAllNodes, VolumeThatMovedEarlierWaitsInFull) {
  core.config.name = "node-198-18-0-12";
  EXPECT_EQ(time_to_start(), core.config.rules.identity_wait);
}

TEST_F(RestartOfAllNodes, WaitBeginsWhenTheOthersAreHeard) {
  core.config.name = "node-198-18-0-1";
  core.never_heard(2);
  core.never_heard(3);
  tick();
  core.pass(seconds(2));
  announces(2, "unknown");
  EXPECT_EQ(time_to_start(), milliseconds(2500));
}

TEST_F(RestartOfAllNodes, NodeBesideRunningOnesWaitsInFull) {
  announces(3, "replica");
  EXPECT_EQ(time_to_start(), core.config.rules.identity_wait);
}

TEST_F(RestartOfAllNodes, NodeWithoutAListWaitsInFull) {
  core.listing = discovery::Listing({});
  EXPECT_EQ(time_to_start(), core.config.rules.identity_wait);
}

TEST_F(RestartOfAllNodes, NodeThatHearsNoOtherWaitsInFull) {
  core.never_heard(2);
  core.never_heard(3);
  EXPECT_EQ(time_to_start(), core.config.rules.identity_wait);
}

}  // namespace
}  // namespace fluxpg::supervisor::test
