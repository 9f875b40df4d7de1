// A founder stopped before it saved that its plan was committed. It must ask other nodes for the result before its etcd starts.
#include "supervisor/core/etcd/recovery/rejoin.hpp"
#include "supervisor/core/interface/life_cycle.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

using fluxpg::testing::node_id;

constexpr ClusterId kRecovered{0xc2};

// Node 1 has started the plan "plan" with nodes 2 and 3. Its daemon has just restarted and knows no live node yet.
struct RestartedFounder : ::testing::Test {
  RestartedFounder() {
    verdict::FoundingPlan plan{1, node_id(1), "plan", 3, {}, {}};
    for (std::uint8_t n = 1; n <= 3; ++n) plan.founders.push_back({node_id(n), "n" + std::to_string(n), "https://n" + std::to_string(n)});
    core.persistent.life = life::Bootstrapping{plan};
    core.started = core.now.boot;
    core.never_heard(2);
    core.never_heard(3);
    seen.etcd.state = Process::State::kStopped;
    seen.etcd_data = true;
  }
  // Node 2 was recovered.
  void meet_recovered_node() {
    gossip::NodeInfo recovered = core.member_info(2);
    recovered.cluster = kRecovered;
    recovered.member = MemberId{0x22};
    core.hears(recovered);
  }
  record::RecoveryNotice notice() const {
    record::RecoveryNotice notice;
    notice.cluster = kCluster;
    notice.successor = kRecovered;
    notice.founding_token = "plan";
    notice.member = MemberId{0xa2};
    notice.node = node_id(2);
    for (std::uint8_t n = 1; n <= 3; ++n) notice.voters.push_back({MemberId{0xa0U + n}, node_id(n), "n" + std::to_string(n)});
    return notice;
  }
  // The etcd of node 2 answers all requests with this notice, signed by node `signer`.
  void answers(std::optional<record::RecoveryNotice> notice, std::uint8_t signer = 2) {
    for (const Asked& ask : core.asked()) {
      const auto& range = std::get<etcd::Range>(ask.call);
      EXPECT_EQ(range.key, record::superseded_prefix("app"));
      EXPECT_TRUE(range.prefix) << "it does not know the id of its cluster";
      EXPECT_EQ(ask.target.endpoint, (Endpoint{address_of(2), core.member_info(2).ports.etcd_client}));
      etcd::RangeResult result{{kRecovered, MemberId{0x22}, 1, 1}, {}, 0};
      if (notice) {
        notice->signature = FakeSigning(node_id(signer)).sign(record::signed_bytes(*notice));
        record::RecoveryNotice earlier = *notice;  // there may be notices of other clusters
        earlier.founding_token = "another";
        result.kvs.push_back({"k", record::to_json(*notice), 1, 1, {}});
        result.kvs.push_back({"l", record::to_json(earlier), 1, 1, {}});
        result.kvs.push_back({"m", "nonsense", 1, 1, {}});
      }
      rejoin.handle(core.observed(), std::get<LookupRead>(ask.purpose), etcd::Answer{result});
    }
  }
  // Advances the time. True if the founder keeps its etcd stopped.
  bool waits(Duration time) {
    core.pass(time);
    learned = rejoin.tick(core.now, core.observed(), {}, core.out);
    return rejoin.keeps_etcd_down();
  }

  CoreFixture core{0};
  Rejoin rejoin;
  HostStatus& seen = core.host;
  bool learned = false;
};

TEST_F(RestartedFounder, WaitsSixSecondsForOtherFounders) {
  EXPECT_TRUE(waits(seconds(1)));
  ASSERT_EQ(rejoin.doing().size(), 1U);
  EXPECT_NE(rejoin.doing()[0].waits_for.find("others to be heard"), std::string::npos);
  EXPECT_TRUE(waits(seconds(4)));
  EXPECT_FALSE(waits(seconds(1))) << "they may never return";
}

TEST_F(RestartedFounder, DoesNotWaitIfAllFoundersAreAlive) {
  core.hears(info_of(2));
  core.hears(info_of(3), gossip::State::kDead);
  EXPECT_TRUE(waits(seconds(1))) << "the etcd of a dead daemon may still run";
  core.hears(info_of(3));
  EXPECT_FALSE(waits(seconds(1)));
}

// Node 2 was recovered, but its daemon is down.
TEST_F(RestartedFounder, AsksSilentFounderAtSavedAddress) {
  core.persistent.peers = {{node_id(2), address_of(2), 7946}};
  core.hears(info_of(3));
  EXPECT_TRUE(waits(seconds(1)));
  answers(notice());
  waits(seconds(1));
  EXPECT_TRUE(learned);
}

TEST_F(RestartedFounder, StartsIfOtherClusterHasNoNotice) {
  meet_recovered_node();
  EXPECT_TRUE(waits(seconds(1)));
  EXPECT_NE(rejoin.doing().at(0).waits_for.find("etcd of another cluster"), std::string::npos);
  answers(std::nullopt);
  EXPECT_FALSE(waits(seconds(1)));
  EXPECT_FALSE(learned);
  EXPECT_FALSE(core.persistent.cluster());
}

TEST_F(RestartedFounder, WaitsTwentySecondsForSilentEtcd) {
  meet_recovered_node();
  EXPECT_TRUE(waits(seconds(19)));
  EXPECT_FALSE(waits(seconds(1)));
}

TEST_F(RestartedFounder, WaitsLongerIfDaemonConfirmsItsEtcd) {
  meet_recovered_node();
  waits(seconds(40));
  core.liveness.note(node_id(2), core.now.boot);
  EXPECT_TRUE(waits(seconds(19)));
  EXPECT_FALSE(waits(seconds(1)));
}

TEST_F(RestartedFounder, LearnsItsClusterFromNotice) {
  meet_recovered_node();
  waits(seconds(1));
  answers(notice());
  EXPECT_TRUE(waits(seconds(4))) << "otherwise its etcd would start in this step";
  EXPECT_TRUE(learned) << "the caller must forget what it read of the other cluster";
  EXPECT_TRUE(core.persistent.cluster());
  EXPECT_EQ(core.persistent.cluster(), kCluster);
  EXPECT_EQ(core.persistent.member(), MemberId{0xa1});
  ASSERT_EQ(core.persistent.voters().size(), 3U);
  EXPECT_EQ(core.persistent.voters()[1].node, node_id(2));
  EXPECT_EQ(core.persistent.voters()[1].address, address_of(2));
  EXPECT_EQ(core.done<Persist>().size(), 1U);
}

// The founder then behaves like any member of a replaced cluster.
TEST_F(RestartedFounder, OldMajorityWaitsForOperator) {
  meet_recovered_node();
  waits(seconds(1));
  answers(notice());
  waits(seconds(1));
  gossip::NodeInfo third = core.member_info(3);
  third.cluster = kCluster;
  core.hears(third);
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(waits(seconds(3)));
  EXPECT_NE(rejoin.problem().find("recover --rejoin"), std::string::npos);
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
  rejoin.rejoin();
  waits(seconds(3));
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
}

TEST_F(RestartedFounder, FindsItsMemberIdByName) {
  record::RecoveryNotice unread = notice();
  unread.voters[0].node = NodeId{};
  unread.voters[2].node = NodeId{};
  meet_recovered_node();
  waits(seconds(1));
  answers(unread);
  waits(seconds(1));
  EXPECT_EQ(core.persistent.member(), MemberId{0xa1});
}

TEST_F(RestartedFounder, IgnoresMemberOfOtherNodeWithSameName) {
  record::RecoveryNotice other = notice();
  other.voters[0].node = node_id(7);
  meet_recovered_node();
  waits(seconds(1));
  answers(other);
  waits(seconds(1));
  EXPECT_FALSE(learned);
}

// The daemon of node 2 stopped before its etcd answered.
TEST_F(RestartedFounder, KeepsWaitingAfterForeignMemberDies) {
  meet_recovered_node();
  waits(seconds(1));
  core.asked();
  core.hears(core.member_info(2), gossip::State::kDead);
  core.hears(info_of(3));
  EXPECT_TRUE(waits(seconds(17)));
  EXPECT_FALSE(waits(seconds(2)));
}

// The founder waits only a few seconds, so it sends local reads every second. It waits longer for an etcd of another cluster.
TEST_F(RestartedFounder, AsksSilentFoundersEverySecond) {
  core.persistent.peers = {{node_id(2), address_of(2), 7946}, {node_id(3), address_of(3), 7946}};
  std::vector<std::pair<std::string, bool>> asked;
  Purpose purpose;
  for (int i = 0; i < 4; ++i) {
    waits(seconds(1));
    for (const Asked& ask : core.asked()) {
      asked.emplace_back(ask.target.endpoint.address, std::get<etcd::Range>(ask.call).serializable);
      purpose = ask.purpose;
    }
  }
  const std::vector<std::pair<std::string, bool>> expected{
      {address_of(2), true}, {address_of(3), true}, {address_of(2), true}, {address_of(3), true}};
  EXPECT_EQ(asked, expected);
  rejoin.handle(core.observed(), std::get<LookupRead>(purpose), etcd::Answer{etcd::RangeResult{{kRecovered, MemberId{0x22}, 1, 1}, {}, 0}});
  EXPECT_TRUE(waits(seconds(10))) << "it may be behind";
}

TEST_F(RestartedFounder, DoesNotAskSilentFoundersWhileItsEtcdRuns) {
  core.persistent.peers = {{node_id(2), address_of(2), 7946}};
  seen.etcd.state = Process::State::kRunning;
  waits(seconds(1));
  EXPECT_TRUE(core.asked().empty());
}

TEST_F(RestartedFounder, IgnoresInvalidNotice) {
  record::RecoveryNotice for_other_plan = notice();
  for_other_plan.founding_token = "another";
  record::RecoveryNotice without_this_node = notice();
  without_this_node.voters.erase(without_this_node.voters.begin());
  record::RecoveryNotice by_non_founder = notice();
  by_non_founder.node = node_id(4);
  meet_recovered_node();
  waits(seconds(1));
  for (const auto& [other, signer] :
       {std::pair(for_other_plan, 2), std::pair(without_this_node, 2), std::pair(by_non_founder, 4), std::pair(notice(), 3)}) {
    answers(other, static_cast<std::uint8_t>(signer));
    EXPECT_FALSE(waits(seconds(2)));
    EXPECT_FALSE(core.persistent.cluster());
  }
}

TEST_F(RestartedFounder, DoesNotAskAboutAbandonedPlan) {
  core.persistent = abandon_bootstrap(core.persistent);
  meet_recovered_node();
  EXPECT_FALSE(waits(seconds(1)));
  EXPECT_TRUE(core.asked().empty());
}

TEST_F(RestartedFounder, LearnsItsClusterWhileItsEtcdRuns) {
  seen.etcd.state = Process::State::kRunning;
  meet_recovered_node();
  EXPECT_FALSE(waits(seconds(1)));
  answers(notice());
  waits(seconds(1));
  EXPECT_TRUE(core.persistent.cluster());
}

}  // namespace
}  // namespace fluxpg::supervisor::test
