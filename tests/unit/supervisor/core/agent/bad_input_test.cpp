// Duplicate node ids, nodes of foreign clusters, one-way links and unreadable data.
#include "base/search.hpp"
#include "gossip/core/asymmetric_links.hpp"
#include "supervisor/core/agent/peer_cache.hpp"
#include "supervisor/core/etcd/member/etcd_member.hpp"
#include "supervisor/core/etcd/recovery/foreign_cluster.hpp"
#include "supervisor/core/observation/duplicate_ids.hpp"
#include "supervisor/core/observation/observer.hpp"
#include "supervisor/core/postgres/failover/hosts_file.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

constexpr TimePoint kNoon(std::chrono::hours(12));
const Endpoint kOtherEndpoint{"198.18.0.99", 7946};

TEST(DuplicateIds, NodeWithoutRunningEtcdKeepsItStopped) {
  DuplicateIds identities;
  EXPECT_FALSE(identities.keeps_etcd_down());
  EXPECT_TRUE(identities.heard(kNoon, node_id(1), kOtherEndpoint, true, {}));
  identities.serves();  // too late: its etcd did not run when the other node was heard
  EXPECT_TRUE(identities.keeps_etcd_down());
  EXPECT_EQ(identities.problems(kNoon + minutes(60)).size(), 1U) << "the other node may only be unreachable";
}

TEST(DuplicateIds, NodeWithRunningEtcdOnlyReportsConflict) {
  DuplicateIds identities;
  identities.serves();
  EXPECT_TRUE(identities.heard(kNoon, node_id(1), kOtherEndpoint, true, {}));
  EXPECT_FALSE(identities.heard(kNoon + seconds(5), node_id(1), kOtherEndpoint, true, {})) << "this is already known";
  EXPECT_FALSE(identities.keeps_etcd_down());
  EXPECT_EQ(identities.problems(kNoon + seconds(6)).size(), 1U);
  EXPECT_TRUE(identities.problems(kNoon + seconds(66)).empty());
}

TEST(DuplicateIds, ConflictOfOtherNodesIsOnlyReported) {
  DuplicateIds identities;
  EXPECT_TRUE(identities.heard(kNoon, node_id(3), kOtherEndpoint, false, {"198.18.0.3", 7946}));
  EXPECT_TRUE(identities.problems(kNoon).empty()) << "the node may have just moved";
  identities.heard(kNoon + seconds(5), node_id(3), kOtherEndpoint, false, {"198.18.0.3", 7946});
  ASSERT_EQ(identities.problems(kNoon + seconds(5)).size(), 1U);
  EXPECT_NE(identities.problems(kNoon + seconds(5))[0].find("at 198.18.0.3:7946 and at 198.18.0.99:7946"), std::string::npos);
  EXPECT_FALSE(identities.keeps_etcd_down());
}

// The others may reach only the copy, whose etcd stays down. They must not evict the original for that.
TEST(DuplicateNode, CopyWithoutEtcdIsNoSilenceOfOriginal) {
  CoreFixture core{0};
  Observer observer(core.config, core.signing, core.persistent, info_of(1), 7, core.now);
  const auto silent_for = [&] {
    return core.now.boot - observer.observed(core.now).liveness.etcd_silent_since(node_id(2), core.now.boot - minutes(60));
  };
  const auto hear = [&](gossip::NodeInfo info) {
    const gossip::Rumor news{info.id, info.incarnation, gossip::State::kAlive, {}, info};
    observer.take(core.now, MessageReceived{kRoute, gossip::Sync{info.id, true, {news}, {}}}, core.out);
  };
  hear(info_of(2));
  core.pass(minutes(20));
  EXPECT_EQ(silent_for(), minutes(20));
  gossip::NodeInfo copy = info_of(2);
  copy.address = kOtherEndpoint.address;
  hear(copy);
  EXPECT_EQ(silent_for(), Duration::zero());
}

TEST(DuplicateNode, OriginalKeepsItsNameIfGossipFollowsCopy) {
  CoreFixture core;
  core.read();
  gossip::NodeInfo copy = core.member_info(3);
  copy.address = kOtherEndpoint.address;
  copy.name = "copy";
  core.hears(copy);
  HostsFile file;
  file.tick(core.observed(), true, {}, {}, core.out);
  const auto written = core.done<WriteHosts>();
  ASSERT_EQ(written.size(), 1U);
  EXPECT_TRUE(contains(written[0].hosts, Host{core.view.bindings().at(MemberId{3}).name, address_of(3)}));
}

// The copy asks for the original before it may start etcd.
TEST(DuplicateNode, AsksWhereItJoined) {
  CoreFixture core;
  core.persistent.life = member_of(kCluster, MemberId{1}, {{MemberId{1}, node_id(1), "n1", kOtherEndpoint.address, 0}});
  EXPECT_TRUE(contains(PeerCache().seeds(core.now, core.observed()).endpoints, kOtherEndpoint));
}

// Node 1 has data of kCluster. Nodes 2 and 3 are alive and belong to another cluster.
struct ForeignCluster : ::testing::Test {
  ForeignCluster() {
    core.persistent.life = member_of();
    for (const std::uint8_t node : {std::uint8_t{2}, std::uint8_t{3}}) {
      gossip::NodeInfo info = core.member_info(node);
      info.cluster = ClusterId{0xbad};
      core.hears(info);
      core.liveness.note(node_id(node), core.now.boot);
    }
  }
  std::size_t starts() {
    core.host = {{Process::State::kStopped, 0}, {}, true, false, ""};
    EtcdMember member;
    member.tick(core.now, core.observed(), false, core.out);
    problem = member.problem();
    return core.done<RunEtcd>().size();
  }
  CoreFixture core;
  std::string problem;
};

TEST_F(ForeignCluster, KeepsOwnEtcdStoppedIfLarger) {
  EXPECT_EQ(starts(), 0U);
  EXPECT_NE(problem.find("stay down here"), std::string::npos);
}

TEST_F(ForeignCluster, DelaysStartOnlyBrieflyIfSilent) {
  core.liveness.note(node_id(2), core.now.boot - minutes(1));
  EXPECT_EQ(starts(), 1U);
  core.started = core.now.boot - seconds(10);
  core.config.rules.identity_wait = seconds(3);
  EXPECT_EQ(starts(), 0U) << "the other etcds were not asked yet";
}

// Nodes of the replaced cluster keep their etcd stopped until an etcd of the recovered cluster answers.
TEST_F(ForeignCluster, DoesNotBlockIfItWasReplaced) {
  core.started = core.now.boot - seconds(10);
  core.config.rules.identity_wait = seconds(3);
  core.persistent.recovered_from = ClusterId{0xfe};
  EXPECT_EQ(starts(), 0U) << "this node replaced a different cluster";
  core.persistent.recovered_from = core.gossip.members().at(node_id(2)).info.cluster;
  EXPECT_EQ(starts(), 1U);
}

TEST_F(ForeignCluster, DoesNotBlockIfEquallyLarge) {
  gossip::NodeInfo ours = core.member_info(4);
  ours.cluster = kCluster;
  core.hears(ours);
  EXPECT_EQ(starts(), 1U);
}

TEST_F(ForeignCluster, IsIgnoredByNodeWithoutData) {
  core.persistent = {};
  EXPECT_EQ(blocked_by_larger_cluster(core.now, core.observed()), "");
}

// Node 2 refuses connections to its gossip port, but its own pings arrive.
struct AsymmetricLinksTest : ::testing::Test {
  AsymmetricLinksTest() {
    core.gossip.handle(core.now, gossip::ConnectionLost{info_of(2).gossip_endpoint(), true});
    core.gossip.handle(core.now, gossip::ConnectionLost{info_of(2).gossip_endpoint(), true});
  }
  void seconds_pass(int count, bool pings) {
    for (int i = 0; i < count; ++i) {
      if (pings) links.pinged(core.now.boot, node_id(2));
      links.look(core.now.boot, core.gossip);
      core.pass(seconds(1));
    }
  }
  CoreFixture core;
  gossip::AsymmetricLinks links;
};

TEST_F(AsymmetricLinksTest, UnreachableNodeThatPingsIsReported) {
  seconds_pass(9, true);
  EXPECT_TRUE(links.problems(core.now.boot, core.gossip).empty());
  seconds_pass(3, true);
  const auto problems = links.problems(core.now.boot, core.gossip);
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_NE(problems[0].find("the gossip port of n2 (198.18.0.2:7946) cannot be reached from this node"), std::string::npos) << problems[0];
}

TEST_F(AsymmetricLinksTest, SilentNodeIsNotReported) {
  seconds_pass(30, false);
  EXPECT_TRUE(links.problems(core.now.boot, core.gossip).empty());
}

TEST_F(AsymmetricLinksTest, OwnNodeIsReportedIfNoOtherReachesIt) {
  gossip::LinkRow row{node_id(3), 1, {{core.signing.id(), {gossip::LinkState::kCut, 0}}}};
  core.gossip.handle(core.now, gossip::Received{kRoute, gossip::Sync{node_id(3), false, {}, {row}}});
  seconds_pass(12, false);
  const auto problems = links.problems(core.now.boot, core.gossip);
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_NE(problems[0].find("cannot be reached by any other node"), std::string::npos) << problems[0];
}

TEST(UnreadableData, KeepsEtcdStopped) {
  CoreFixture core;
  core.persistent.life = member_of();
  core.host = {{Process::State::kStopped, 0}, {}, false, false, "/d cannot be read: Input/output error."};
  EtcdMember member;
  member.tick(core.now, core.observed(), false, core.out);
  EXPECT_TRUE(core.done<RunEtcd>().empty());
}

}  // namespace
}  // namespace fluxpg::supervisor::test
