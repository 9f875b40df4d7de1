// etcd's data is lost on all nodes, PostgreSQL's is not. The newest copy of the database must lead the new cluster.
#include "supervisor/core/agent/agent.hpp"
#include "supervisor/core/etcd/bootstrap/postgres_copies.hpp"
#include "supervisor/core/etcd/member/etcd_member.hpp"
#include "supervisor/core/postgres/database/patroni.hpp"
#include "supervisor/core/report/bootstrap.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

using verdict::DatabaseCopy;
using verdict::FoundingPlan;
using verdict::FoundingPromise;
using verdict::FoundingStart;

constexpr const char* kDatabase = "7300000000000000001";
constexpr const char* kOtherDatabase = "7300000000000000002";

gossip::NodeInfo copy_of(std::uint8_t node, std::uint64_t lsn, std::uint32_t timeline = 1, const std::string& system_id = kDatabase) {
  gossip::NodeInfo info = info_of(node);
  info.data = gossip::DataState::kOnlyPostgres;
  info.system_id = system_id;
  info.timeline = timeline;
  info.lsn = lsn;
  return info;
}

DatabaseCopy copy(std::uint8_t node, std::uint64_t lsn) { return {kDatabase, node_id(node), 1, lsn}; }

// This node is node 1. It has the newest of three copies.
struct BootstrapOverData : ::testing::Test {
  BootstrapOverData() {
    seen.etcd.state = seen.patroni.state = Process::State::kStopped;
    seen.postgres_data = true;
    core.lists({1, 2, 3});
    core.announces(copy_of(1, 500));
    core.hears(copy_of(2, 300));
    core.hears(copy_of(3, 400));
  }
  std::vector<Activity> obstacles() const { return report::activities_of(bootstrap_doubts(core.now, core.observed(), without)); }
  bool blocked_by(const std::string& text) const {
    const auto all = obstacles();
    return all.size() == 1 && all[0].waits_for.find(text) != std::string::npos;
  }
  void tick() { bootstrap.tick(core.now, core.observed(), core.out); }
  void promise(std::uint8_t node) {
    const FoundingPlan& plan = *core.persistent.plan();
    bootstrap.take(FoundingPromise{plan.round, plan.token, node_id(node), true, ""}, core.persistent);
  }
  FoundingPlan other_plan(std::uint8_t proposer, std::optional<DatabaseCopy> database) const {
    FoundingPlan plan{4, node_id(proposer), "token4", 3, {}, std::move(database)};
    for (std::uint8_t i = 1; i <= 3; ++i) plan.founders.push_back({node_id(i), "n" + std::to_string(i), "https://n" + std::to_string(i)});
    return plan;
  }
  FoundingPromise receive(const FoundingPlan& plan) {
    core.done<Send>();
    bootstrap.take(core.now, core.observed(), plan, kRoute, core.out);
    return std::get<FoundingPromise>(core.done<Send>().at(0).message);
  }
  void start(const FoundingPlan& plan) { bootstrap.take(core.now, core.observed(), FoundingStart{plan}, core.out); }

  CoreFixture core{0};
  HostStatus& seen = core.host;
  Bootstrap bootstrap;
  std::set<std::string> without;
};

// ---- what blocks ----

TEST_F(BootstrapOverData, CopiesOfOneDatabaseDoNotBlock) { EXPECT_TRUE(obstacles().empty()); }

TEST_F(BootstrapOverData, NodeWithoutDataDoesNotBlock) {
  core.hears(info_of(2));
  EXPECT_TRUE(obstacles().empty());
  core.announces(info_of(1));
  EXPECT_TRUE(obstacles().empty());
}

TEST_F(BootstrapOverData, SecondDatabaseBlocks) {
  core.hears(copy_of(3, 9000, 7, kOtherDatabase));
  ASSERT_EQ(obstacles().size(), 1U);
  for (const std::string& part : {std::string(kDatabase), std::string(kOtherDatabase), address_of(1), address_of(2), address_of(3)}) {
    EXPECT_TRUE(blocked_by(part)) << part;
  }
  without = {address_of(3)};
  EXPECT_TRUE(obstacles().empty()) << "an operator excluded that node";
}

TEST_F(BootstrapOverData, SilentListedNodeBlocks) {
  core.hears(copy_of(3, 400), gossip::State::kDead, minutes(1));
  EXPECT_TRUE(blocked_by(address_of(3)));
  without = {address_of(3)};
  EXPECT_TRUE(obstacles().empty());
}

TEST_F(BootstrapOverData, CopyWithUnknownStateBlocks) {
  core.hears(copy_of(3, 0, 0));
  EXPECT_TRUE(blocked_by(address_of(3))) << "its PostgreSQL runs, or its log cannot be read";
  core.hears(copy_of(3, 400, 1, ""));
  EXPECT_TRUE(blocked_by(address_of(3))) << "its database id cannot be read";
  gossip::NodeInfo unreadable = info_of(3);
  unreadable.data = gossip::DataState::kUnknown;
  core.hears(unreadable);
  EXPECT_TRUE(blocked_by(address_of(3)));
}

TEST_F(BootstrapOverData, EtcdDataBlocks) {
  gossip::NodeInfo info = copy_of(3, 400);
  info.data = gossip::DataState::kHasEtcd;
  core.hears(info);
  EXPECT_TRUE(blocked_by(address_of(3)));
  core.hears(core.member_info(9), gossip::State::kDead, minutes(20));
  EXPECT_EQ(obstacles().size(), 2U) << "node 9 knows a cluster";
}

// An image update recreated the containers one after the other, without etcd's volume.
TEST_F(BootstrapOverData, DeadMemberReplacedAtItsAddressDoesNotBlock) {
  gossip::NodeInfo before = core.member_info(9);
  before.address = address_of(3);
  core.hears(before, gossip::State::kDead, minutes(1));
  EXPECT_TRUE(blocked_by("knows a cluster")) << "the node that is there now has not answered yet";
  core.answers_a_probe(3);
  EXPECT_TRUE(obstacles().empty());
  before.address = address_of(1);
  core.hears(before, gossip::State::kDead, minutes(1));
  EXPECT_TRUE(obstacles().empty()) << "node 1 itself runs at that address";
}

TEST_F(BootstrapOverData, UnknownOwnDataBlocks) {
  gossip::NodeInfo unknown = info_of(1);
  unknown.data = gossip::DataState::kUnknown;
  core.announces(unknown);
  EXPECT_FALSE(obstacles().empty());
}

TEST_F(BootstrapOverData, OwnPostgresIsStoppedOnceAllNodesAreAlive) {
  core.announces(copy_of(1, 0, 0));
  seen.patroni.state = Process::State::kRunning;
  core.never_heard(3);
  tick();
  EXPECT_TRUE(core.done<StopPatroni>().empty());
  core.hears(copy_of(3, 400));
  core.pass(seconds(1));
  tick();
  EXPECT_EQ(core.done<StopPatroni>().size(), 1U);
  core.pass(seconds(1));
  tick();
  EXPECT_TRUE(core.done<StopPatroni>().empty()) << "it is not repeated at once";
}

// ---- which copy leads ----

TEST_F(BootstrapOverData, NewestCopyHasHighestTimelineThenLogEndThenLowestId) {
  const auto newest = [](std::vector<gossip::NodeInfo> infos) {
    std::vector<const gossip::NodeInfo*> nodes;
    for (const auto& info : infos) nodes.push_back(&info);
    return copies_among(nodes).furthest->node;
  };
  EXPECT_EQ(newest({copy_of(1, 300), copy_of(2, 500), copy_of(3, 400)}), node_id(2));
  EXPECT_EQ(newest({copy_of(1, 900), copy_of(2, 100, 2), copy_of(3, 400)}), node_id(2));
  EXPECT_EQ(newest({copy_of(1, 300), copy_of(2, 500), copy_of(3, 500)}), node_id(2));
  EXPECT_EQ(newest({info_of(1), copy_of(2, 100), info_of(3)}), node_id(2));
}

TEST_F(BootstrapOverData, NodeWithNewestCopyProposesAtOnce) {
  tick();
  ASSERT_TRUE(core.persistent.plan());
  EXPECT_EQ(core.persistent.plan()->database, copy(1, 500));
  EXPECT_EQ(core.persistent.plan()->founders.size(), 3U);
  EXPECT_FALSE(core.sent_before_persist());
}

TEST_F(BootstrapOverData, NodeWithOlderCopyNeverProposes) {
  core.hears(copy_of(3, 501));
  for (int i = 0; i < 300; ++i, core.pass(seconds(1))) tick();
  EXPECT_FALSE(core.persistent.plan());
  EXPECT_NE(bootstrap.doing().at(0).waits_for.find("n3, whose copy"), std::string::npos);
}

TEST_F(BootstrapOverData, StartsOnceAllNodesHavePromised) {
  tick();
  promise(2), promise(3);
  tick();
  EXPECT_TRUE(core.persistent.is<life::Bootstrapping>());
}

TEST_F(BootstrapOverData, PlanIsReplacedIfItsCopyIsNoLongerNewest) {
  tick();
  promise(2), promise(3);
  core.hears(copy_of(3, 450));
  tick();
  EXPECT_TRUE(core.persistent.started_plan()) << "still older than the copy of node 1";
  bootstrap = Bootstrap{}, core.persistent = NodeState{};
  tick();
  promise(2), promise(3);
  core.hears(copy_of(3, 600));
  tick();
  EXPECT_FALSE(core.persistent.started_plan()) << "it is newer than the copy in the plan";
  core.announces(copy_of(1, 700));
  tick();
  EXPECT_EQ(core.persistent.plan()->round, 2U);
  EXPECT_EQ(core.persistent.plan()->database, copy(1, 700));
}

// ---- promising ----

TEST_F(BootstrapOverData, PromiseForNewestCopyIsSaved) {
  core.hears(copy_of(2, 600));
  const FoundingPlan plan = other_plan(2, copy(2, 600));
  EXPECT_TRUE(receive(plan).promised);
  EXPECT_EQ(*core.done<Persist>().at(0).state.plan(), plan);
}

TEST_F(BootstrapOverData, PlanWithoutNewestCopyIsRefused) {
  EXPECT_FALSE(receive(other_plan(2, std::nullopt)).promised) << "it would create an empty database";
  EXPECT_FALSE(receive(other_plan(2, copy(2, 300))).promised) << "the copy of node 1 is newer";
  EXPECT_FALSE(receive(other_plan(2, copy(1, 400))).promised) << "the copy of node 1 ends elsewhere";
  EXPECT_FALSE(receive(other_plan(2, DatabaseCopy{kOtherDatabase, node_id(2), 9, 9})).promised);
  core.announces(info_of(1));
  EXPECT_FALSE(receive(other_plan(2, copy(2, 300))).promised) << "node 3 has a newer copy, and a node without data knows that too";
  EXPECT_TRUE(receive(other_plan(3, copy(3, 400))).promised);
}

TEST_F(BootstrapOverData, PlanWithUnknownCopyIsRefused) {
  for (std::uint8_t i = 2; i <= 3; ++i) core.hears(info_of(i));
  core.announces(info_of(1));
  EXPECT_FALSE(receive(other_plan(2, copy(2, 300))).promised);
  EXPECT_TRUE(receive(other_plan(2, std::nullopt)).promised);
}

// ---- starting ----

TEST_F(BootstrapOverData, PlanIsNotStartedIfOwnCopyChanged) {
  core.hears(copy_of(2, 600));
  const FoundingPlan plan = other_plan(2, copy(2, 600));
  ASSERT_TRUE(receive(plan).promised);
  for (const gossip::NodeInfo& changed : {copy_of(1, 700), copy_of(1, 0, 0), copy_of(1, 500, 1, kOtherDatabase)}) {
    core.announces(changed);
    start(plan);
    EXPECT_FALSE(core.persistent.started_plan());
  }
  core.announces(copy_of(1, 500));
  start(plan);
  EXPECT_EQ(core.persistent.started_plan()->token, "token4");
}

TEST_F(BootstrapOverData, LeadingCopyMustEqualPromisedOne) {
  const FoundingPlan plan = other_plan(1, copy(1, 500));
  EXPECT_TRUE(agrees(copy_of(1, 500), plan));
  EXPECT_FALSE(agrees(copy_of(1, 499), plan));
  EXPECT_FALSE(agrees(info_of(1), plan)) << "the copy is gone";
  EXPECT_TRUE(agrees(info_of(2), plan));
  EXPECT_TRUE(agrees(copy_of(2, 499), plan));
  EXPECT_TRUE(agrees(copy_of(2, 500), plan)) << "as new as the leading copy, not newer";
  EXPECT_FALSE(agrees(copy_of(2, 501), plan));
  EXPECT_FALSE(agrees(copy_of(2, 499), other_plan(1, std::nullopt)));
}

TEST_F(BootstrapOverData, CommitWritesDatabaseIdForPatroni) {
  tick();
  promise(2), promise(3);
  tick();
  for (const auto& founder : core.persistent.plan()->founders) {
    core.etcd.members.push_back({MemberId{founder.node.bytes[0]}, founder.name, {founder.peer_url}, {}, false});
  }
  core.etcd.leader = core.etcd.asked;
  core.read();
  bootstrap.commit(core.now, core.observed(), core.out);
  const auto txns = calls<etcd::Txn>(core.asked());
  ASSERT_EQ(txns.size(), 1U);
  std::ignore = core.etcd.answer(txns[0]);
  ASSERT_EQ(core.etcd.keys.count(record::patroni_initialize_key("app")), 1U);
  EXPECT_EQ(core.etcd.keys.at(record::patroni_initialize_key("app")).value, kDatabase);
  EXPECT_TRUE(record::setup_from_json(core.etcd.keys.at(record::setup_key("app")).value).value().finished) << "no file runs again";
  core.read(), core.read();
  EXPECT_EQ(core.view.founded()->database, copy(1, 500));
  EXPECT_EQ(core.view.database(), kDatabase) << "known before Patroni has started";
}

// ---- the agent as a whole ----

// A daemon that has just started first learns that there is PostgreSQL data, and later which database it is.
TEST(SingleNode, WaitsUntilItKnowsItsDatabaseAndKeepsIt) {
  CoreFixture core{0};
  Agent agent(core.config, core.signing, core.persistent, core.now);
  NodeState saved;
  const auto handle = [&](const Input& input) {
    for (const Action& action : agent.handle(core.now, input)) {
      if (const auto* persist = std::get_if<Persist>(&action)) saved = persist->state;
    }
    core.pass(seconds(1));
  };
  handle(InstancesKnown{1});
  handle(ListingAnswered{discovery::Good{"server1", {{address_of(1)}}}});
  const HostStatus seen{{Process::State::kStopped, 0}, {Process::State::kStopped, 0}, false, true, ""};
  for (int i = 0; i < 20; ++i) handle(seen), handle(Tick{});
  handle(PostgresSeen{PostgresRole::kUnknown, kDatabase});
  for (int i = 0; i < 20; ++i) handle(Tick{});
  EXPECT_FALSE(saved.plan());
  handle(PostgresSeen{PostgresRole::kUnknown, kDatabase, 3, 700});
  handle(Tick{}), handle(Tick{});
  ASSERT_TRUE(saved.started_plan());
  ASSERT_TRUE(saved.plan()->database);
  EXPECT_EQ(saved.plan()->database->system_id, kDatabase);
  EXPECT_EQ(saved.plan()->database->lsn, 700U);
}

// ---- which PostgreSQL starts first ----

struct DatabaseLeader : ::testing::Test {
  void commit_with_copy_of(std::uint8_t node) {
    record::Founded founded{"t", kCluster, 1, {{node_id(1), "n1", ""}, {node_id(2), "n2", ""}}, 0, copy(node, 500)};
    core.etcd.put(record::founded_key("app"), record::to_json(founded));
    core.announces(copy_of(1, 300));
    core.read();
  }
  bool leads() const { return leads_or_makes_database(core.observed()); }
  CoreFixture core;
};

TEST_F(DatabaseLeader, NodeWithNewestCopyLeads) {
  commit_with_copy_of(1);
  EXPECT_TRUE(leads());
}

TEST_F(DatabaseLeader, DeadLeaderIsNotReplacedWhileItIsMember) {
  commit_with_copy_of(2);
  EXPECT_FALSE(leads());
  core.dead(2, minutes(60));
  EXPECT_FALSE(leads());
}

TEST_F(DatabaseLeader, RemovedLeaderIsReplacedByNextNewestCopy) {
  commit_with_copy_of(2);
  core.dead(2);
  std::erase_if(core.etcd.members, [](const etcd::Member& member) { return member.id == MemberId{2}; });
  core.read();
  const auto third = [this](std::uint64_t lsn, std::uint8_t node = 3) {
    gossip::NodeInfo info = core.member_info(node);
    info.system_id = kDatabase, info.timeline = 1, info.lsn = lsn;
    return info;
  };
  core.hears(third(400));
  EXPECT_FALSE(leads()) << "node 3 has a newer copy";
  core.hears(third(400), gossip::State::kDead);
  EXPECT_TRUE(leads());
  core.hears(third(300));
  EXPECT_TRUE(leads()) << "the lowest id decides between equal copies";
  core.announces(info_of(1));
  EXPECT_FALSE(leads()) << "node 1 has no copy";
}

}  // namespace
}  // namespace fluxpg::supervisor::test
