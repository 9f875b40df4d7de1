#include "supervisor/core/etcd/member/etcd_member.hpp"

#include "supervisor/core/postgres/database/patroni.hpp"
#include "tests/unit/supervisor/core/etcd/member/stopped_member.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST_F(EtcdMemberTest, RunningEtcdIsNotStarted) {
  be_member();
  for (const Process::State state : {Process::State::kRunning, Process::State::kStarting, Process::State::kUnknown}) {
    seen.etcd.state = state;
    tick();
    EXPECT_TRUE(started().empty());
  }
}

TEST_F(EtcdMemberTest, ExistingDataStartsInExistingCluster) {
  be_member();
  tick();
  const auto runs = started();
  ASSERT_EQ(runs.size(), 1U);
  EXPECT_FALSE(runs[0].new_cluster);
  EXPECT_EQ(runs[0].peer_url, "https://" + host_name(node_id(1)) + ":2380");
}

TEST_F(EtcdMemberTest, ExistingDataWaitsForCheckOfDuplicateId) {
  be_member();
  core.started = core.now.boot;
  tick();
  EXPECT_TRUE(started().empty());
  EXPECT_FALSE(member.doing().empty());
  core.pass(core.config.rules.identity_wait - milliseconds(1));
  tick();
  EXPECT_TRUE(started().empty());
  core.pass(milliseconds(1));
  tick();
  EXPECT_EQ(started().size(), 1U);
}

TEST_F(EtcdMemberTest, DuplicateIdKeepsEtcdStopped) {
  be_member();
  tick(true);
  EXPECT_TRUE(started().empty());
  EXPECT_NE(member.problem(), "");
}

TEST_F(EtcdMemberTest, StoppingNodeDoesNotStartEtcd) {
  be_member();
  core.stopping = true;
  tick();
  EXPECT_TRUE(started().empty());
}

TEST_F(EtcdMemberTest, FailedStartsAreRepeatedWithBackoff) {
  be_member();
  int starts = 0;
  for (int i = 0; i < 120; ++i) {
    tick();
    starts += static_cast<int>(started().size());
    core.pass(seconds(1));
  }
  EXPECT_GE(starts, 5);
  EXPECT_LE(starts, 10);
}

TEST_F(EtcdMemberTest, DataOfEvictedMemberIsArchived) {
  be_evicted();
  tick();
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
  EXPECT_TRUE(started().empty());
}

TEST_F(EtcdMemberTest, DataIsKeptWhileMemberIsListed) {
  be_evicted();
  core.etcd.members.push_back({MemberId{1}, "n1", {}, {}, false});
  tick();
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
}

TEST_F(EtcdMemberTest, DataIsKeptIfOtherClusterAnswers) {
  be_evicted();
  core.etcd.cluster = ClusterId{0xbad};
  tick();
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
}

TEST_F(EtcdMemberTest, DataIsKeptIfListIsOfOtherCluster) {
  be_evicted();
  refresh();
  fresh_view = false;
  core.memory().cluster = ClusterId{0xbad};
  tick();
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
}

TEST_F(EtcdMemberTest, DataIsKeptIfListIsOld) {
  be_evicted();
  refresh();
  fresh_view = false;
  core.pass(seconds(8));
  tick();
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
}

TEST_F(EtcdMemberTest, DataIsKeptAtFirstIfEtcdExitedWithOtherError) {
  be_evicted();
  seen.etcd.exit_code = 1;
  tick();
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
}

TEST_F(EtcdMemberTest, DataOfRemovedMemberIsArchivedAfterFailedStarts) {
  be_evicted();
  seen.etcd.exit_code = 2;
  std::size_t archived = 0;
  Duration waited{};
  for (; archived == 0 && waited < minutes(5); waited += seconds(1)) {
    tick();
    archived = core.done<ArchiveEtcdData>().size();
    core.pass(seconds(1));
  }
  EXPECT_EQ(archived, 1U);
  EXPECT_GE(waited, seconds(30));
  EXPECT_LE(waited, seconds(90));
}

TEST_F(EtcdMemberTest, EtcdAtOldAddressIsRestarted) {
  be_member();
  seen.etcd.state = Process::State::kRunning;
  seen.etcd_elsewhere = true;
  tick();
  tick();
  EXPECT_EQ(core.done<StopEtcd>().size(), 1U);
  EXPECT_TRUE(started().empty());
  core.pass(seconds(15));
  tick();
  EXPECT_EQ(core.done<StopEtcd>().size(), 1U) << "it was not stopped the first time";
  seen = HostStatus{{Process::State::kStopped, 0}, {}, true, false, ""};
  tick();
  const auto runs = started();
  ASSERT_EQ(runs.size(), 1U);
  EXPECT_FALSE(runs[0].new_cluster);
}

TEST_F(EtcdMemberTest, StoppingNodeKeepsEtcdAtOldAddress) {
  be_member();
  core.stopping = true;
  seen.etcd.state = Process::State::kRunning;
  seen.etcd_elsewhere = true;
  tick();
  EXPECT_TRUE(core.done<StopEtcd>().empty());
}

TEST_F(EtcdMemberTest, FounderStartsWithNameInPlan) {
  core.persistent.life = life::Bootstrapping{verdict::FoundingPlan{4, node_id(2), "token4", 3, {{node_id(1), "then", "https://a"}}}};
  tick();
  const auto runs = started();
  ASSERT_EQ(runs.size(), 1U);
  EXPECT_EQ(runs[0].name, "then");
}

TEST_F(EtcdMemberTest, FailedArchivingIsRepeated) {
  be_evicted();
  tick();
  core.done<ArchiveEtcdData>();
  core.pass(seconds(2));
  tick();  // the data is still there
  EXPECT_TRUE(started().empty());
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
}

TEST_F(EtcdMemberTest, EvictedNodeJoinsAgainAsLearner) {
  be_evicted();
  tick();
  seen.etcd_data = false;
  seen.etcd.state = Process::State::kExited;
  core.pass(seconds(2));
  tick();
  EXPECT_TRUE(started().empty()) << "it was not added yet";
  EXPECT_EQ(core.persistent.member(), MemberId{});
  EXPECT_EQ(core.persistent.cluster(), kCluster) << "its PostgreSQL data still belongs to that cluster";
  core.etcd.members.push_back({MemberId{0xadd}, "", {"https://" + host_name(node_id(1)) + ":2380"}, {}, true});
  tick();
  const auto runs = started();
  ASSERT_EQ(runs.size(), 1U);
  EXPECT_EQ(runs[0].initial_cluster.size(), 3U) << "the same members as in etcd's list";
  EXPECT_FALSE(runs[0].new_cluster);
  EXPECT_EQ(core.persistent.member(), MemberId{0xadd});
  EXPECT_EQ(core.done<Persist>().back().state.member(), MemberId{0xadd}) << "before its etcd has started";
}

TEST_F(EtcdMemberTest, VoterWithoutDataDoesNotStart) {
  core.etcd.members[0].learner = false;  // a voter with the URL of this node, which has no data
  tick();
  EXPECT_TRUE(started().empty());
  EXPECT_NE(member.problem().find("data is gone"), std::string::npos);
}

TEST_F(EtcdMemberTest, LearnerThatLostItsDataDoesNotStart) {
  core.etcd.members[0].learner = true;
  core.persistent.life = member_of();
  tick();
  EXPECT_TRUE(started().empty());
  EXPECT_NE(member.problem(), "");
}

TEST_F(EtcdMemberTest, LearnerThatHasRunBeforeNeedsItsData) {
  core.etcd.members[0].learner = true;
  core.persistent.life = member_of(kCluster, MemberId{0x777});  // an older copy of this node's state
  tick();
  EXPECT_TRUE(started().empty());
  EXPECT_NE(member.problem().find("data is gone"), std::string::npos);
}

TEST_F(EtcdMemberTest, FounderStartsWithMembersInPlan) {
  core.persistent.life = life::Bootstrapping{
      verdict::FoundingPlan{4, node_id(2), "token4", 3, {{node_id(1), "n1", "https://a"}, {node_id(2), "n2", "https://b"}}}};
  tick();
  const auto runs = started();
  ASSERT_EQ(runs.size(), 1U);
  EXPECT_TRUE(runs[0].new_cluster);
  EXPECT_EQ(runs[0].token, "token4");
  EXPECT_EQ(runs[0].initial_cluster, (std::vector<std::pair<std::string, std::string>>{{"n1", "https://a"}, {"n2", "https://b"}}));
}

TEST_F(EtcdMemberTest, FounderThatMissedStartWaits) {
  core.persistent.life = life::Promised{verdict::FoundingPlan{4, node_id(2), "token4", 3, {{node_id(1), "n1", "https://a"}}}};
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"token4", kCluster, 4, {}, 0}));
  tick();
  EXPECT_TRUE(started().empty()) << "Bootstrap starts it when another founder says so";
}

TEST_F(EtcdMemberTest, AbandonedPlanIsNotStartedEvenIfCommitted) {
  core.persistent.life = life::Promised{verdict::FoundingPlan{4, node_id(2), "token4", 3, {{node_id(1), "n1", "https://a"}}}};
  core.persistent.abandoned_token = "token4";
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"token4", kCluster, 4, {}, 0}));
  tick();
  EXPECT_TRUE(started().empty()) << "its disk is empty, so its etcd has forgotten its votes";
  EXPECT_NE(member.problem().find("data is gone"), std::string::npos);
}

TEST_F(EtcdMemberTest, RemovedFounderSavesThatItAbandonsPlan) {
  be_evicted();
  core.persistent = NodeState{};
  core.persistent.life = life::Bootstrapping{verdict::FoundingPlan{4, node_id(2), "token4", 3, {{node_id(1), "n1", "https://a"}}}};
  tick();
  EXPECT_EQ(started().size(), 1U) << "it does not know that its plan was committed";
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"token4", kCluster, 4, {}, 0}));
  core.pass(seconds(40));
  tick();
  EXPECT_TRUE(started().empty());
  EXPECT_TRUE(core.persistent.is<life::Abandoning>());
  EXPECT_EQ(core.done<Persist>().size(), 1U);
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty()) << "this follows, also after a crash";
}

// Damaged data keeps etcd from learning that it was removed.
TEST_F(EtcdMemberTest, RemovedFounderWithDamagedDataAbandonsPlanAfterFailedStarts) {
  be_evicted();
  seen.etcd.exit_code = 2;
  core.persistent = NodeState{};
  core.persistent.life = life::Bootstrapping{verdict::FoundingPlan{4, node_id(2), "token4", 3, {{node_id(1), "n1", "https://a"}}}};
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"token4", kCluster, 4, {}, 0}));
  tick();
  EXPECT_TRUE(core.persistent.is<life::Bootstrapping>()) << "one failed start says nothing";
  for (int i = 0; i < 90 && core.persistent.is<life::Bootstrapping>(); ++i) {
    core.pass(seconds(1));
    tick();
  }
  EXPECT_TRUE(core.persistent.is<life::Abandoning>());
}

TEST_F(EtcdMemberTest, FounderSavesMembershipAfterCommit) {
  fresh_view = false;
  core.persistent.life = life::Bootstrapping{verdict::FoundingPlan{4, node_id(2), "token4", 3, {{node_id(1), "n1", "https://a"}}}};
  seen.etcd.state = Process::State::kRunning;
  core.read();
  tick();
  EXPECT_FALSE(core.persistent.cluster());
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"token4", kCluster, 4, {}, 0}));
  core.read();
  tick();
  EXPECT_TRUE(core.persistent.cluster());
  EXPECT_EQ(core.persistent.member(), MemberId{1});
  EXPECT_EQ(core.done<Persist>().size(), 1U);
}

TEST_F(EtcdMemberTest, MembershipInOtherClusterIsNotSaved) {
  fresh_view = false;
  be_member();
  core.persistent.life = member_of(ClusterId{0xbad}, MemberId{7});
  seen.etcd.state = Process::State::kRunning;
  core.read();
  tick();
  EXPECT_EQ(core.persistent.cluster(), ClusterId{0xbad});
  EXPECT_EQ(core.persistent.member(), MemberId{7});
  EXPECT_TRUE(core.done<Persist>().empty());
}

TEST_F(EtcdMemberTest, EarlierAnswerOfStoppedEtcdIsNotSaved) {
  fresh_view = false;
  core.read();
  seen.etcd = {Process::State::kExited, 0};
  tick();
  EXPECT_EQ(core.persistent.member(), MemberId{});
}

TEST(DatabaseCreator, IsFounderWithLowestAddress) {
  CoreFixture core;
  EXPECT_FALSE(leads_or_makes_database(core.observed())) << "there is no cluster yet";
  record::Founded founded{"t", kCluster, 1, {{node_id(2), "n2", ""}, {node_id(1), "n1", ""}}, 0};
  core.etcd.put(record::founded_key("app"), record::to_json(founded));
  core.read();
  EXPECT_TRUE(leads_or_makes_database(core.observed()));
  CoreFixture other;
  founded.founders = {{node_id(3), "n3", ""}, {node_id(2), "n2", ""}};
  other.etcd.put(record::founded_key("app"), record::to_json(founded));
  other.read();
  EXPECT_FALSE(leads_or_makes_database(other.observed()));
}

TEST(PatroniHosts, StartWithOwnEtcdAndOmitLearners) {
  CoreFixture core;
  std::swap(core.etcd.members[0], core.etcd.members[2]);
  core.etcd.members[1].learner = true;
  core.read();
  const auto hosts = patroni_hosts(core.observed());
  ASSERT_EQ(hosts.size(), 2U);
  EXPECT_EQ(hosts[0], (Endpoint{host_name(node_id(1)), 2379}));
  EXPECT_EQ(hosts[1], (Endpoint{host_name(node_id(3)), 2379}));
}

TEST(EndpointOfUrl, NeedsHttpsHostAndPort) {
  EXPECT_EQ(endpoint_of_url("https://n-1:2379"), (Endpoint{"n-1", 2379}));
  for (const char* bad : {"", "n-1:2379", "https://n-1", "https://:2379", "https://n-1:0", "https://n-1:65536", "https://n-1:x"}) {
    EXPECT_FALSE(endpoint_of_url(bad)) << bad;
  }
}

}  // namespace
}  // namespace fluxpg::supervisor::test
