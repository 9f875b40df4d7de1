#include "supervisor/core/postgres/database/replica_clone.hpp"

#include "supervisor/core/postgres/database/database.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using namespace test;

class ReplicaCloneTest : public ::testing::Test {
 protected:
  ReplicaCloneTest() {
    gossip::NodeInfo primary = core.member_info(2);
    primary.postgres_role = "primary";
    core.hears(primary);
    core.read();
  }
  // One round: etcd answers each call at once. Returns how often PostgreSQL is to be cloned.
  std::size_t round(ReplicaClone& node) {
    core.pass(seconds(31));
    core.asked();
    node.tick(core.now, core.observed(), core.out);
    for (std::vector<Asked> asked = core.asked(); !asked.empty(); asked = core.asked()) {
      if (const auto* revoked = std::get_if<etcd::RevokeLease>(&asked.front().call)) {
        std::erase_if(core.etcd.keys, [&](const auto& key) { return key.second.lease == revoked->lease; });
      }
      node.handle(core.observed(), std::get<CloneStep>(asked.front().purpose), core.etcd.answer(asked.front().call), core.out);
    }
    return core.done<CloneReplica>().size();
  }

  CoreFixture core{3};
  ReplicaClone clone;
  ReplicaClone other;  // runs on another node
};

TEST_F(ReplicaCloneTest, ClonesOneNodeAtATime) {
  core.persistent.clones_postgres = true;
  EXPECT_EQ(round(clone), 1U);
  EXPECT_EQ(round(other), 0U);
  core.persistent.clones_postgres = false;
  clone.handle(ReplicaSeen{false});
  round(clone);
  EXPECT_EQ(core.etcd.keys.count(record::clone_key("app")), 0U);
  EXPECT_EQ(round(other), 1U);
}

// The old and the new cluster may have used the same timeline for different writes, so the old data must be replaced.
TEST_F(ReplicaCloneTest, ClonesDataOfAnAbandonedCluster) {
  core.persistent.clones_postgres = true;
  EXPECT_EQ(round(clone), 1U);
  EXPECT_EQ(round(clone), 1U) << "Patroni did not answer";
  core.persistent.clones_postgres = false;
  EXPECT_EQ(round(clone), 0U);
}

TEST_F(ReplicaCloneTest, AbandonedDataThatWasElectedIsKept) {
  Database database;
  const auto still_clones = [&](const std::string& leader, const std::string& promoted) {
    core.etcd.put("/service/app/leader", leader);
    core.etcd.put("/service/app/sync", R"({"leader":")" + promoted + R"("})");
    for (int second = 0; second < 20; ++second, core.pass(seconds(1))) {
      database.tick(core.now, core.observed(), false, core.out);
      for (const Asked& one : core.asked()) {
        if (const auto* step = std::get_if<FailoverStep>(&one.purpose))
          database.take(*step, {core.now, core.observed(), core.etcd.answer(one.call)}, core.out);
      }
    }
    return core.persistent.clones_postgres;
  };
  core.persistent.clones_postgres = true;
  core.postgres.role = PostgresRole::kPrimary;
  EXPECT_TRUE(still_clones("n2", "n1"));
  EXPECT_TRUE(still_clones("n1", record::kLostPrimary)) << "the leader key is left from the old cluster";
  EXPECT_FALSE(still_clones("n1", "n1"));
  EXPECT_FALSE(database.clone().doing());
}

TEST_F(ReplicaCloneTest, NeedsPrimary) {
  core.hears(core.member_info(2));
  core.persistent.clones_postgres = true;
  EXPECT_EQ(round(clone), 0U);
  gossip::NodeInfo primary = core.member_info(3);
  primary.postgres_role = "primary";
  core.hears(primary);
  EXPECT_EQ(round(clone), 1U);
}

}  // namespace
}  // namespace fluxpg::supervisor
