#include "supervisor/core/postgres/failover/failover.hpp"

#include "supervisor/core/postgres/database/commits.hpp"
#include "supervisor/core/report/failover.hpp"
#include "tests/unit/supervisor/core/postgres/failover/failover_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST_F(FailoverTest, MissingPrimaryIsReported) {
  EXPECT_EQ(missing_primary(failover.keys().cluster(), core.observed()), "");
  etcd().keys.erase(kLeader);
  run(seconds(6));
  EXPECT_EQ(missing_primary(failover.keys().cluster(), core.observed()), "PostgreSQL has no primary, so nothing can be written");
  gossip::NodeInfo next = info_of(2);
  next.postgres_role = "primary";
  core.hears(next);
  EXPECT_EQ(missing_primary(failover.keys().cluster(), core.observed()), "");
}

TEST_F(FailoverTest, DeadPrimaryIsReplacedOnceAllStandbysPromised) {
  EXPECT_EQ(report::words(failover.obstacle(core.observed())), "");
  const std::int64_t before = leader_revision();
  core.dead(3, Duration{});
  run(seconds(2));
  EXPECT_EQ(ended, std::vector<std::string>{"n3"});
  EXPECT_EQ(promise().leader_revision, before);
  EXPECT_EQ(promise().fenced, std::vector<std::string>{"n3"});
  EXPECT_EQ(leader_revision(), before) << "n2 may still confirm a commit";
  promises(2, before);
  run(seconds(1));
  EXPECT_EQ(leader_revision(), 0);
  EXPECT_EQ(etcd().keys.count("/service/app/members/n3"), 0U);
  const record::ReplacedPrimary replaced = record::replaced_from_json(etcd().keys.at(record::replaced_key("app")).value);
  EXPECT_EQ(replaced.name, "n3");
  EXPECT_EQ(replaced.promised_by, (std::vector<std::string>{"n1", "n2"}));
  EXPECT_EQ(etcd().keys.at(kSync).mod_revision, etcd().revision) << "the old primary must not change the list of its standbys any more";
}

TEST_F(FailoverTest, PrimaryStaysWhileItsEtcdOrPatroniAnswers) {
  core.dead(3, Duration{});
  promises(2, leader_revision());
  primarys_patroni_answers = true;
  run(seconds(10));
  primarys_patroni_answers = false;
  primarys_etcd_answers = true;
  run(seconds(10));
  EXPECT_EQ(ended.size(), 0U);
  EXPECT_NE(leader_revision(), 0);
}

TEST_F(FailoverTest, PromiseWaitsForEndOfWalReceiver) {
  receiver_ends.reset();
  core.dead(3, Duration{});
  run(seconds(3));
  EXPECT_EQ(ended.size(), 1U);
  EXPECT_EQ(promise().leader_revision, 0);
}

TEST_F(FailoverTest, NameIsFencedBeforeWalReceiverEnds) {
  core.dead(3, Duration{});
  for (int i = 0; i < 30 && failover.fenced().empty(); ++i) {
    for (int round = 0; round < 4; ++round) answer();
    core.pass(milliseconds(100));
    failover.tick(core.now, core.observed(), core.out);
  }
  const Actions actions = core.out.take();
  ASSERT_EQ(actions.size(), 2U);
  EXPECT_EQ(std::get<WriteHosts>(actions[0]).hosts.back(), (Host{"n3", "255.255.255.255"}));
  EXPECT_EQ(std::get<EndWalReceiver>(actions[1]).primary, "n3");
}

TEST_F(FailoverTest, FailedFenceIsAbandoned) {
  receiver_ends = WalReceiverEnded{"it has not ended"};
  core.dead(3, Duration{});
  run(seconds(3));
  EXPECT_EQ(promise().leader_revision, 0);
  EXPECT_TRUE(failover.fenced().empty());
}

TEST_F(FailoverTest, WithdrawnPromiseStopsFailover) {
  const std::int64_t before = leader_revision();
  promises(2, before);
  before_write = [this](const etcd::Txn& txn) {
    const auto* write = std::get_if<etcd::Delete>(&txn.writes.front());
    if (write != nullptr && write->key == kLeader) promises(2, 0);
  };
  core.dead(3, Duration{});
  run(seconds(5));
  EXPECT_EQ(leader_revision(), before);
}

TEST_F(FailoverTest, FenceEndsWhenOldPrimaryIsStandby) {
  promises(2, leader_revision());
  core.dead(3, Duration{});
  run(seconds(3));
  leads("n2", "n1");
  core.hears(core.member_info(3));
  run(seconds(3));
  EXPECT_EQ(failover.fenced().count("n3"), 1U) << "it may still run as a primary and acknowledge commits that this node confirms";
  etcd().put("/service/app/members/n3", member("n3", "replica"));
  run(seconds(3));
  EXPECT_TRUE(failover.fenced().empty());
}

TEST_F(FailoverTest, FenceEndsWhenPrimaryAnswersAgain) {
  core.dead(3, Duration{});
  run(seconds(3));
  ASSERT_EQ(failover.fenced().count("n3"), 1U);
  core.hears(core.member_info(3));
  run(seconds(1));
  EXPECT_TRUE(failover.fenced().empty());
  EXPECT_EQ(promise().leader_revision, 0);
}

// The entry in Patroni's members is written again when the primary returns. It would delay the next election.
TEST_F(FailoverTest, FenceSurvivesRestart) {
  core.dead(3, Duration{});
  run(seconds(3));
  failover = Failover{};
  EXPECT_FALSE(failover.ready());
  run(seconds(1));
  EXPECT_TRUE(failover.ready());
  EXPECT_EQ(failover.fenced().count("n3"), 1U);
}

TEST_F(FailoverTest, PromiseAfterRestartNeedsConfirmedFence) {
  core.dead(3, Duration{});
  run(seconds(3));
  ASSERT_EQ(promise().leader_revision, leader_revision());
  failover = Failover{};
  receiver_ends = WalReceiverEnded{"/etc/hosts cannot be written"};
  run(seconds(40));
  EXPECT_EQ(promise().leader_revision, 0);
  EXPECT_EQ(failover.fenced().count("n3"), 1U) << "another standby may have relied on the first promise";
  receiver_ends = WalReceiverEnded{};
  run(seconds(11));
  EXPECT_EQ(promise().leader_revision, leader_revision());
}

TEST_F(FailoverTest, OldFenceIsCheckedBeforeNextPromise) {
  core.dead(3, Duration{});
  run(seconds(3));
  leads("n3", "n1,n2");
  receiver_ends = WalReceiverEnded{"it follows an address"};
  run(seconds(40));
  EXPECT_NE(promise().leader_revision, leader_revision());
  EXPECT_EQ(failover.fenced().count("n3"), 1U);
}

TEST_F(FailoverTest, FenceInterruptedByRestartIsNoPromise) {
  receiver_ends.reset();
  core.dead(3, Duration{});
  run(seconds(3));
  failover = Failover{};
  failover.handle(core.now, WalReceiverEnded{}, core.out);
  run(seconds(40));
  EXPECT_EQ(ended.size(), 2U);
  EXPECT_EQ(promise().leader_revision, 0);
  EXPECT_TRUE(promise().fenced.empty());
}

// The old primary answers for a moment and takes its key again, so the end of the fence fails. The fence then belongs to the next promise.
TEST_F(FailoverTest, FenceThatDidNotEndIsPromisedAgain) {
  core.dead(3, Duration{});
  run(seconds(3));
  const std::int64_t first = promise().leader_revision;
  before_write = [this](const etcd::Txn&) {
    leads("n3", "n1,n2");
    core.dead(3, Duration{});
    before_write = nullptr;
  };
  core.hears(core.member_info(3));
  run(seconds(40));
  ASSERT_GT(promise().leader_revision, first);
  EXPECT_EQ(promise().fenced, std::vector<std::string>{"n3"}) << "after a restart this node would forget the fence";
}

// A daemon that has just started has not heard of the dead primary yet.
TEST_F(FailoverTest, FenceOfNodeUnknownToGossipStays) {
  promises(2, leader_revision());
  core.dead(3, Duration{});
  run(seconds(3));
  leads("n2", "n1");
  core.never_heard(3);
  failover = Failover{};
  run(seconds(3));
  EXPECT_TRUE(failover.ready());
  EXPECT_EQ(failover.fenced().count("n3"), 1U);
}

// The transaction with the promise is delayed. It must not count when it arrives after the fence has ended.
TEST_F(FailoverTest, LatePromiseDoesNotCount) {
  std::optional<etcd::Txn> late;
  before_write = [&late](const etcd::Txn& txn) {
    if (!late) late = txn;
  };
  core.dead(3, Duration{});
  run(seconds(3));
  ASSERT_TRUE(late);
  core.hears(core.member_info(3));
  run(seconds(1));
  ASSERT_TRUE(failover.fenced().empty());
  EXPECT_FALSE(std::get<etcd::TxnResult>(*etcd().answer(*late)).succeeded);
}

TEST_F(FailoverTest, ReportsWhyFailoverWouldTakeLonger) {
  const auto obstacle = [this] {
    run(seconds(6));
    return report::words(failover.obstacle(core.observed()));
  };
  etcd().put("/service/app/members/n4", member("n4", "replica"));
  EXPECT_EQ(obstacle(), "not every node reaches PostgreSQL by the names of the nodes yet");
  etcd().keys.erase("/service/app/members/n4");
  etcd().put("/service/app/config", R"({"synchronous_mode":"quorum","pause":true})");
  EXPECT_EQ(obstacle(), "Patroni is paused");
  etcd().put("/service/app/config", R"({})");
  EXPECT_EQ(obstacle(), "commits do not wait for a standby");
  core.config.fast_failover = false;
  EXPECT_EQ(obstacle(), "FAILOVER=expiry");
}

TEST_F(FailoverTest, NamesLiveNodesThatConfirmNoCommits) {
  const auto silent = [this] {
    run(seconds(6));
    return nodes_that_confirm_nothing(failover.keys().cluster(), core.observed());
  };
  EXPECT_EQ(silent(), std::vector<std::string>{});
  leads("n3", "n1");
  EXPECT_EQ(silent(), std::vector<std::string>{"n2"});
  core.dead(2, Duration{});
  EXPECT_EQ(silent(), std::vector<std::string>{});
}

}  // namespace
}  // namespace fluxpg::supervisor::test
