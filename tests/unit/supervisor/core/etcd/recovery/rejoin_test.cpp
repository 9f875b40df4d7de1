// A node joins the recovered cluster only with a recovery notice that a voter of its old cluster signed.
#include "supervisor/core/etcd/recovery/foreign_cluster.hpp"
#include "tests/unit/supervisor/core/etcd/recovery/recovery_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST_F(RejoinTest, SignedNoticeArchivesDataAndForgetsOldCluster) {
  advance(seconds(1));
  EXPECT_NE(rejoin.problem().find("another etcd cluster"), std::string::npos);
  read_notice(notice());
  advance(seconds(1));
  EXPECT_TRUE(core.done<StopEtcd>().empty());  // it waits, because another voter may be restarting
  advance(seconds(11));
  advance(seconds(3));
  EXPECT_FALSE(core.done<StopEtcd>().empty());
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
  seen.etcd.state = Process::State::kStopped;
  advance(seconds(3));
  EXPECT_TRUE(rejoin.keeps_etcd_down());
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
  seen.etcd_data = false;
  EXPECT_TRUE(advance(seconds(3)));
  EXPECT_EQ(core.persistent.life, LifeCycle(life::Unattached{ClusterId{0xc2}})) << "the cluster to join";
}

TEST_F(RejoinTest, InvalidNoticeIsIgnored) {
  record::RecoveryNotice for_other_cluster = notice();
  for_other_cluster.cluster = ClusterId{0xc7};
  for_other_cluster.signature = FakeSigning(node_id(2)).sign(record::signed_bytes(for_other_cluster));
  record::RecoveryNotice by_non_voter = notice();
  by_non_voter.node = node_id(8);
  by_non_voter.signature = FakeSigning(node_id(8)).sign(record::signed_bytes(by_non_voter));
  for (const auto& invalid : {notice(3), for_other_cluster, by_non_voter}) {
    read_notice(invalid);
    for (int i = 0; i < 20; ++i) EXPECT_FALSE(advance(seconds(3)));
    EXPECT_TRUE(core.done<StopEtcd>().empty());
  }
  read_notice(notice(), kCluster);
  for (int i = 0; i < 20; ++i) EXPECT_FALSE(advance(seconds(3))) << "the answer came from the old cluster itself";
  EXPECT_TRUE(core.done<StopEtcd>().empty());
}

TEST_F(RejoinTest, OldMajorityWaitsForOperator) {
  gossip::NodeInfo third = core.member_info(3);
  third.cluster = kCluster;
  core.hears(third);
  core.started = core.now.boot;
  seen.etcd.state = Process::State::kStopped;
  advance(seconds(1));
  EXPECT_TRUE(rejoin.keeps_etcd_down());  // until the etcd of node 2 has answered
  read_notice(notice());
  for (int i = 0; i < 20; ++i) EXPECT_FALSE(advance(seconds(3)));
  EXPECT_TRUE(rejoin.keeps_etcd_down());
  EXPECT_NE(rejoin.problem().find("--rejoin"), std::string::npos);
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
  rejoin.rejoin();
  advance(seconds(3));
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
}

// A learner does not count towards the old majority.
TEST_F(RejoinTest, LearnerOfOldClusterRejoins) {
  become_learner_of_node_2();
  seen.etcd.state = Process::State::kStopped;
  read_notice(notice());
  for (int i = 0; i < 6; ++i) advance(seconds(3));
  EXPECT_EQ(rejoin.problem().find("--rejoin"), std::string::npos) << rejoin.problem();
  EXPECT_FALSE(core.done<ArchiveEtcdData>().empty());
}

// The learner joined before the recovered node became a voter, so it does not know that voter.
TEST_F(RejoinTest, LearnerAcceptsUnknownVoterListedInNotice) {
  become_learner_of_node_2();
  seen.etcd.state = Process::State::kStopped;
  record::RecoveryNotice later = notice();
  later.member = MemberId{3};
  later.node = node_id(3);
  const auto sign = [&later] { later.signature = FakeSigning(node_id(3)).sign(record::signed_bytes(later)); };
  sign();
  read_notice(later);
  for (int i = 0; i < 6; ++i) advance(seconds(3));
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty()) << "the notice does not list its signer";
  later.voters = {{MemberId{3}, node_id(3), "node-3"}};
  sign();
  read_notice(later);
  for (int i = 0; i < 6; ++i) advance(seconds(3));
  EXPECT_FALSE(core.done<ArchiveEtcdData>().empty());
}

// The learner was promoted and recovered just before this node stopped.
TEST_F(RejoinTest, VoterAcceptsNoticeOfLastKnownLearner) {
  seen.etcd.state = Process::State::kStopped;
  core.memory().learners = {{MemberId{8}, node_id(7), "node-7"}, {MemberId{7}, node_id(8), "node-7"}};
  read_notice(notice_of_node_7());
  for (int i = 0; i < 6; ++i) advance(seconds(3));
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty()) << "the member id or the node id differs";
  core.memory().learners = {{MemberId{7}, node_id(7), "node-7"}};
  read_notice(notice_of_node_7());
  for (int i = 0; i < 6; ++i) advance(seconds(3));
  EXPECT_FALSE(core.done<ArchiveEtcdData>().empty());
}

TEST_F(RejoinTest, VoterIgnoresNoticeOfUnknownNode) {
  seen.etcd.state = Process::State::kStopped;
  read_notice(notice_of_node_7());
  for (int i = 0; i < 6; ++i) advance(seconds(3));
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
}

// This node stopped before it could see that the signer had become a member.
TEST_F(RejoinTest, NoticeOfUnknownNodeKeepsEtcdStoppedForOperator) {
  seen.etcd.state = Process::State::kStopped;
  read_notice(notice_of_node_7());
  advance(seconds(1));
  EXPECT_NE(rejoin.problem().find("fluxpgctl recover --rejoin"), std::string::npos) << rejoin.problem();
  EXPECT_TRUE(rejoin.keeps_etcd_down()) << "the notice may be valid, and two clusters must not run";
  rejoin.rejoin();
  advance(seconds(3));
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
}

TEST_F(RejoinTest, InvalidNoticeDoesNotAskForOperator) {
  read_notice(notice(3));
  record::RecoveryNotice for_other_cluster = notice();
  for_other_cluster.cluster = ClusterId{0xc7};
  for_other_cluster.signature = FakeSigning(node_id(2)).sign(record::signed_bytes(for_other_cluster));
  read_notice(for_other_cluster);
  advance(seconds(1));
  EXPECT_EQ(rejoin.problem().find("--rejoin"), std::string::npos) << rejoin.problem();
  rejoin.rejoin();
  for (int i = 0; i < 6; ++i) advance(seconds(3));
  EXPECT_TRUE(core.done<StopEtcd>().empty());
}

// A member that is behind does not have the notice yet. A member without a leader can answer only from its own copy.
TEST_F(RejoinTest, LocalReadCountsOnlyIfItHasNotice) {
  core.started = core.now.boot;
  seen.etcd.state = Process::State::kStopped;
  std::vector<bool> serializable;
  const auto answer = [&](bool has_notice) {
    advance(seconds(2));
    for (const Asked& ask : core.asked()) {
      serializable.push_back(std::get<etcd::Range>(ask.call).serializable);
      if (!serializable.back()) continue;  // a member without a leader answers only local reads
      etcd::RangeResult result{{ClusterId{0xc2}, MemberId{9}, 1, 1}, {}, 0};
      if (has_notice) result.kvs.push_back({"k", record::to_json(notice()), 1, 1, {}});
      rejoin.handle(core.observed(), std::get<LookupRead>(ask.purpose), etcd::Answer{result});
    }
  };
  for (int i = 0; i < 4; ++i) answer(false);
  EXPECT_EQ(serializable, (std::vector<bool>{false, true, false, true}));
  EXPECT_TRUE(rejoin.keeps_etcd_down()) << "it may be behind";
  for (int i = 0; i < 2; ++i) answer(true);
  advance(seconds(1));
  EXPECT_NE(rejoin.doing().at(0).what.find("joining the recovered cluster"), std::string::npos);
}

TEST_F(RejoinTest, OwnMemberIsKnownWithoutNodeKey) {
  core.memory().voters[0].node = NodeId{};
  EXPECT_EQ(known_voters(core.observed()).at(0).node, core.observed().self());
}

TEST_F(RejoinTest, FoundersAreKnownFromPlanWithoutNodeKeys) {
  core.view = EtcdView{"app", 1000};
  core.memory().voters.clear();
  std::erase_if(core.etcd.keys, [](const auto& entry) { return entry.first.starts_with(record::nodes_prefix("app")); });
  core.read();
  ASSERT_FALSE(known_voters(core.observed()).at(1).node);
  verdict::FoundingPlan plan{1, node_id(1), "token", 3, {}, {}};
  for (std::uint8_t n = 1; n <= 3; ++n) plan.founders.push_back({node_id(n), "n", core.etcd.members.at(n - 1U).peer_urls.front()});
  core.member().plan = plan;
  EXPECT_EQ(known_voters(core.observed()).at(1).node, node_id(2));
}

TEST_F(RejoinTest, LiveMajorityRejectsRecoveryForGood) {
  read_notice(notice());
  for (int i = 0; i < 12; ++i) {
    EXPECT_EQ(core.memory().rejected_recovery, ClusterId{}) << "the etcd answer may be from before a suspension of this host";
    core.read();  // the own etcd has a leader
    EXPECT_FALSE(advance(seconds(1)));
    EXPECT_NE(rejoin.problem().find("its majority lives"), std::string::npos);
    if (i >= 10) break;
  }
  EXPECT_EQ(core.memory().rejected_recovery, ClusterId{0xc2});
  seen.etcd.state = Process::State::kStopped;  // restarted later, while node 3 is down
  for (int i = 0; i < 20; ++i) EXPECT_FALSE(advance(seconds(3)));
  EXPECT_FALSE(rejoin.keeps_etcd_down());
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
  EXPECT_NE(rejoin.problem().find("recover --rejoin"), std::string::npos) << "if the majority is lost later, an operator must decide";
  rejoin.rejoin();
  for (int i = 0; i < 6; ++i) advance(seconds(3));
  EXPECT_FALSE(core.done<ArchiveEtcdData>().empty());
}

TEST_F(RejoinTest, LiveClusterYieldsToItsOnlyStandby) {
  record::RecoveryNotice automatic = notice();
  automatic.automatic = true;
  read_notice(automatic);
  patroni.quorum_commit = true;
  const auto stops_within = [this](int time) {
    for (int i = 0; i < time; ++i) core.read(), advance(seconds(1));
    return !core.done<StopEtcd>().empty();
  };
  patroni.standbys = {"n2", "n3"};
  EXPECT_FALSE(stops_within(9));
  EXPECT_NE(rejoin.problem().find("its majority lives"), std::string::npos);
  patroni.standbys = {"n2"};
  EXPECT_TRUE(stops_within(12));
}

TEST_F(RejoinTest, VoterWithoutNodeKeyIsKnownByName) {
  core.view = EtcdView{"app", 1000};
  for (KnownVoter& voter : core.memory().voters) {
    if (voter.member == MemberId{2}) voter = {MemberId{2}, NodeId{}, "node-2", "", 0};
  }
  seen.etcd.state = Process::State::kStopped;
  const auto listed_as = [this](const std::string& name) {
    record::RecoveryNotice named = notice();
    named.voters = {{MemberId{2}, node_id(2), name}};
    named.signature = FakeSigning(node_id(2)).sign(record::signed_bytes(named));
    read_notice(named);
    for (int i = 0; i < 6; ++i) advance(seconds(3));
    return !core.done<ArchiveEtcdData>().empty();
  };
  EXPECT_FALSE(listed_as("another"));
  EXPECT_TRUE(listed_as("node-2"));
}

TEST_F(RejoinTest, EtcdStaysDownBesideALargerCluster) {
  core.started = core.now.boot;
  EXPECT_EQ(blocked_by_larger_cluster(core.now, core.observed()), "");
  gossip::NodeInfo second = core.member_info(4);
  second.cluster = ClusterId{0xc2};
  core.hears(second);
  EXPECT_NE(blocked_by_larger_cluster(core.now, core.observed()), "");
}

// A restore leaves no notice.
TEST_F(RejoinTest, YieldsOnlyToAPrimaryOfItsOwnDatabase) {
  gossip::NodeInfo primary = core.member_info(2);
  primary.cluster = ClusterId{0xc2};
  primary.postgres_role = "primary";
  core.postgres.system_id = "7";
  for (const std::string database : {"8", "7"}) {
    primary.system_id = database;
    core.hears(primary);
    for (int second = 0; second < 40; ++second) advance(seconds(1));
    EXPECT_EQ(core.done<StopEtcd>().empty(), database == "8");
  }
}

TEST_F(RejoinTest, ClusterWithALeaderYieldsToNoPrimary) {
  gossip::NodeInfo primary = core.member_info(2);
  primary.cluster = ClusterId{0xc2};
  primary.postgres_role = "primary";
  core.hears(primary);
  for (int second = 0; second < 40; ++second) core.read(), advance(seconds(1));
  EXPECT_TRUE(core.done<StopEtcd>().empty());
}

}  // namespace
}  // namespace fluxpg::supervisor::test
