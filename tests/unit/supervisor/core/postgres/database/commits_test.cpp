#include "supervisor/core/postgres/database/commits.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// This node n1 is the primary. n2 and n3 stream, and one of them must confirm.
struct CommitsTest : ::testing::Test {
  CommitsTest() {
    put("leader", "n1");
    put("config", R"({"synchronous_mode":"quorum"})");
    put("sync", R"({"leader":"n1","sync_standby":"n2,n3","quorum":1})");
    for (const char* key : {"members/n2", "members/n3"}) put(key, R"({"state":"running","replication_state":"streaming"})");
  }
  void put(const char* key, const std::string& value) { cluster.take(key, value, 1); }
  void go_on_alone() { put("sync", R"({"leader":"n1","sync_standby":null,"quorum":0})"); }
  Commits state() const { return commits(core.now, cluster, core.observed()); }
  std::string problem() const { return commits_problem(core.now, core.observed(), state(), cluster, {}); }

  CoreFixture core;
  record::PatroniCluster cluster;
};

TEST_F(CommitsTest, NameInSyncKeyDoesNotProveStreaming) {
  EXPECT_TRUE(nodes_that_confirm_nothing(cluster, core.observed()).empty());
  put("members/n2", R"({"state":"running","replication_state":"in archive recovery"})");
  EXPECT_EQ(state(), Commits::kReplicated);
  EXPECT_EQ(nodes_that_confirm_nothing(cluster, core.observed()), std::vector<std::string>{"n2"});
  put("members/n3", R"({"state":"starting"})");
  EXPECT_TRUE(problem().starts_with("commits wait for a standby"));
  cluster.members.erase("n3");
  EXPECT_EQ(state(), Commits::kWaiting);
}

TEST_F(CommitsTest, DeadStandbyConfirmsNothing) {
  core.dead(2);
  EXPECT_EQ(state(), Commits::kReplicated);
  put("sync", R"({"leader":"n1","sync_standby":"n2,n3","quorum":0})");
  EXPECT_EQ(state(), Commits::kWaiting) << "both must confirm";
}

TEST_F(CommitsTest, TwinDoesNotStandInForADeadStandby) {
  put("sync", R"({"leader":"n1","sync_standby":"n2","quorum":0})");
  core.dead(2);
  gossip::NodeInfo twin = info_of(4);
  twin.name = "n2";
  twin.roles = {.standing = static_cast<std::uint32_t>(Standing::kTwin)};
  core.hears(twin);
  EXPECT_EQ(state(), Commits::kWaiting);
}

TEST_F(CommitsTest, PrimaryOfAnotherClusterIsNotOurs) {
  core.persistent.life = member_of();
  cluster.primary.clear();
  gossip::NodeInfo primary = core.member_info(2);
  primary.postgres_role = "primary";
  core.hears(primary);
  EXPECT_EQ(missing_primary(cluster, core.observed()), "");
  primary.cluster = ClusterId{0xbad};
  core.hears(primary);
  EXPECT_EQ(missing_primary(cluster, core.observed()), "PostgreSQL has no primary, so nothing can be written");
}

TEST_F(CommitsTest, PrimaryAloneIsProblemUnlessOneNodeIsWanted) {
  go_on_alone();
  for (const std::uint32_t instances : {0U, 2U, 3U}) {
    core.instances = instances;
    EXPECT_TRUE(problem().starts_with("commits are on one disk only"));
  }
  core.instances = 1;
  EXPECT_EQ(state(), Commits::kSingleNode);
  EXPECT_EQ(problem(), "");
}

TEST_F(CommitsTest, StrictPrimaryWaits) {
  go_on_alone();
  for (const std::string on : {"true", "1", R"("On")"}) {
    put("config", R"({"synchronous_mode":"quorum","synchronous_mode_strict":)" + on + "}");
    EXPECT_EQ(state(), Commits::kWaiting);
  }
}

TEST_F(CommitsTest, PrimarySaysThatItWaits) {
  go_on_alone();
  put("members/n1", R"({"state":"running","waits_for_standby":true})");
  EXPECT_EQ(state(), Commits::kWaiting);
}

TEST_F(CommitsTest, SyncKeyOfFormerPrimaryProvesNothing) {
  put("leader", "n2");
  EXPECT_EQ(state(), Commits::kUnknown);
  EXPECT_EQ(nodes_that_confirm_nothing(cluster, core.observed()), (std::vector<std::string>{"n1", "n3"}));
}

TEST_F(CommitsTest, OldReadingProvesNothing) {
  core.pass(minutes(1));
  EXPECT_EQ(state(), Commits::kUnknown);
}

TEST_F(CommitsTest, AsynchronousModeIsNoProblem) {
  go_on_alone();
  put("config", R"({"synchronous_mode":false})");
  EXPECT_EQ(state(), Commits::kAsynchronous);
  EXPECT_EQ(problem(), "");
}

}  // namespace
}  // namespace fluxpg::supervisor::test
