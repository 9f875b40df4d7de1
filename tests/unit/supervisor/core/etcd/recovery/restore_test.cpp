// The restored etcd data still has the keys of the old cluster. One transaction replaces all of them or none.
#include "supervisor/core/etcd/recovery/restore.hpp"

#include "supervisor/core/etcd/recovery/survivor_survey.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

constexpr ClusterId kOld{0xaa};

// Node 1 is the only member of the recovered cluster. Its keys are from the old cluster with members 0xa1, 0xa2 and 0xa3.
struct RestoreCommit : ::testing::Test {
  RestoreCommit() {
    order.given_up.cluster = kOld;
    order.given_up.member = MemberId{0xa1};
    order.given_up.node = node_id(1);
    order.token = "token";
    core.persistent.life = life::Restored{order};
    core.etcd.keys.clear();
    for (std::uint8_t node = 1; node <= 3; ++node) {
      const record::Binding old{MemberId{0xa0U + node}, node_id(node), "n", address_of(node)};
      core.etcd.put(record::node_key("app", old.member), record::to_json(old));
    }
    core.etcd.put(record::remover_key("app"), record::to_json(record::RemoverKey{node_id(3), MemberId{0xa3}}));
  }
  // True if one transaction was sent. etcd has answered it.
  bool commits() {
    core.view = EtcdView("app", 200);
    core.read();
    restore.tick(core.now, core.observed(), core.out);
    for (const Asked& read : core.asked()) restore.committed({core.now, core.observed(), core.etcd.answer(read.call)}, core.out);
    const auto asked = core.asked();
    for (const Asked& one : asked) restore.committed({core.now, core.observed(), core.etcd.answer(one.call)}, core.out);
    transactions = calls<etcd::Txn>(asked);
    return transactions.size() == 1;
  }
  std::string stored(const std::string& key) const {
    const auto found = core.etcd.keys.find(key);
    return found == core.etcd.keys.end() ? "" : found->second.value;
  }
  CoreFixture core{1};
  RestoreOrder order;
  Restore restore;
  std::vector<etcd::Txn> transactions;  // sent in the last call of commits()
};

TEST_F(RestoreCommit, WritesFoundedKeyAndRecoveryNotice) {
  ASSERT_TRUE(commits());
  EXPECT_TRUE(core.persistent.is<life::Member>());
  const auto founded = record::founded_from_json(stored(record::founded_key("app")));
  ASSERT_TRUE(founded);
  EXPECT_EQ(founded->token, "token");
  EXPECT_EQ(founded->cluster, kCluster);
  ASSERT_EQ(founded->founders.size(), 1U);
  EXPECT_EQ(founded->founders[0].node, node_id(1));
  const auto notice = record::superseded_from_json(stored(record::superseded_key("app", kOld)));
  ASSERT_TRUE(notice);
  EXPECT_EQ(notice->successor, kCluster);
  EXPECT_TRUE(core.signing.verify(node_id(1), record::signed_bytes(*notice), notice->signature));
}

TEST_F(RestoreCommit, DeletesOldNodeKeysAndRemoverKey) {
  ASSERT_TRUE(commits());
  EXPECT_EQ(stored(record::remover_key("app")), "");
  const auto own = record::binding_from_json(stored(record::node_key("app", MemberId{1})));
  ASSERT_TRUE(own);
  EXPECT_EQ(own->node, node_id(1));
  for (std::uint8_t node = 1; node <= 3; ++node) EXPECT_EQ(stored(record::node_key("app", MemberId{0xa0U + node})), "");
}

// Patroni promotes a standby only with the votes of the other standbys in this key, and those are lost.
TEST_F(RestoreCommit, DeletesPatroniSyncKey) {
  core.etcd.put(record::patroni_sync_key("app"), R"({"leader":"n2","quorum":1,"sync_standby":"n1,n3"})");
  ASSERT_TRUE(commits());
  EXPECT_EQ(core.etcd.keys.count(record::patroni_sync_key("app")), 0U);
}

TEST_F(RestoreCommit, EveryLiveCopyMustVoteForNextPrimary) {
  for (std::uint8_t node = 2; node <= 4; ++node) {
    gossip::NodeInfo info = core.member_info(node);
    info.name = "n" + std::to_string(node);
    info.system_id = node == 3 ? "" : "7";
    core.hears(info);
  }
  ASSERT_TRUE(commits());
  EXPECT_EQ(stored(record::patroni_sync_key("app")), R"({"leader":"lost-primary","quorum":1,"sync_standby":"n2,n4"})");
}

TEST_F(RestoreCommit, KeepsClaimedTimeline) {
  core.etcd.put(record::patroni_sync_key("app"), R"({"leader":"n3","quorum":0,"sync_standby":"n2","timeline":13})");
  gossip::NodeInfo info = core.member_info(2);
  info.name = "n2";
  info.system_id = "7";
  core.hears(info);
  ASSERT_TRUE(commits());
  EXPECT_EQ(stored(record::patroni_sync_key("app")), R"({"leader":"lost-primary","quorum":0,"sync_standby":"n2","timeline":13})");
}

TEST_F(RestoreCommit, NoticeNamesBootstrapPlanOfOldCluster) {
  core.persistent.life = member_of();
  const life::Member founder{{kCluster}, MemberId{1}, verdict::FoundingPlan{1, node_id(1), "ours", 3, {}, {}}};
  const auto plan_in_notice = [&] {
    core.persistent.life = founder;
    MajorityLoss loss;
    loss.cluster = kCluster;
    loss.voters = 3;
    loss.needed = loss.majority_with = loss.majority_without = 2;
    loss.live = 1;
    Survivor self;
    self.self = true;
    self.copy = EtcdCopy::kOfVoter;
    loss.survivors = {self};
    EXPECT_EQ(restore.begin(core.now, core.observed(), loss, {"app", {}}, core.out), "");
    return core.persistent.restore_order()->given_up.founding_token;
  };
  EXPECT_EQ(plan_in_notice(), "ours") << "without a leader, only the saved state has the plan";
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"read", kCluster, 1, {}, 0, {}}));
  core.read();
  EXPECT_EQ(plan_in_notice(), "read");
}

// Members that an operator removed leave their node keys behind. etcd accepts 128 operations per transaction.
TEST_F(RestoreCommit, TransactionHasLimitedSize) {
  for (std::uint64_t member = 0x1000; member < 0x1100; ++member) {
    core.etcd.put(record::node_key("app", MemberId{member}), record::to_json(record::Binding{MemberId{member}, node_id(9), "n", ""}));
  }
  ASSERT_TRUE(commits());
  EXPECT_LE(transactions[0].writes.size(), 128U);
}

TEST_F(RestoreCommit, VoidsOpenDecisionOfOldCluster) {
  record::Record open;
  open.change = {record::Kind::kRemove, MemberId{0xa3}, node_id(3), "n3", "", record::Rule::kUnlisted, "dead"};
  core.etcd.put(record::record_key("app"), record::to_json(open));
  const Epoch epoch{static_cast<std::uint64_t>(core.etcd.revision)};
  ASSERT_TRUE(commits());
  for (const std::string& key : {record::record_key("app"), record::history_key("app", epoch)}) {
    const auto closed = record::record_from_json(stored(key));
    ASSERT_TRUE(closed) << key;
    EXPECT_EQ(closed->outcome, record::Outcome::kVoid);
    EXPECT_EQ(closed->closed_by, node_id(1));
    EXPECT_EQ(closed->epoch, epoch);
  }
}

TEST_F(RestoreCommit, DeletesMalformedRecord) {
  core.etcd.put(record::record_key("app"), "nonsense");
  ASSERT_TRUE(commits());
  EXPECT_EQ(core.etcd.keys.count(record::record_key("app")), 0U);
}

// The old etcd may still run. The restored copy replaces its data only after it has stopped.
TEST_F(RestoreCommit, DoesNotWriteToOldCluster) {
  order.given_up.cluster = kCluster;
  core.persistent.life = life::Restored{order};
  EXPECT_FALSE(commits());
}

TEST_F(RestoreCommit, NeedsLeader) {
  core.etcd.leader = {};
  EXPECT_FALSE(commits());
}

// The answer to the first transaction was lost, and node 2 has joined since.
TEST_F(RestoreCommit, RepeatedCommitKeepsLaterChanges) {
  ASSERT_TRUE(commits());
  core.persistent.life = life::Restored{order};
  core.etcd.put(record::node_key("app", MemberId{2}), record::to_json(record::Binding{MemberId{2}, node_id(2), "n2", ""}));
  core.pass(seconds(3));
  ASSERT_TRUE(commits());
  EXPECT_NE(stored(record::node_key("app", MemberId{2})), "");
  EXPECT_TRUE(core.persistent.is<life::Member>()) << "etcd refuses it, so it was committed before";
}

}  // namespace
}  // namespace fluxpg::supervisor::test
