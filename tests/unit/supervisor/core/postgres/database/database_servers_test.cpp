#include "supervisor/core/postgres/database/database_servers.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

class DatabaseServersTest : public ::testing::Test {
 protected:
  DatabaseServersTest() {
    core.persistent.life = member_of();
    core.read();
  }
  // The last numbers of the addresses.
  std::string servers(const std::vector<DatabaseServer>& before = {}) const {
    std::string text;
    for (const DatabaseServer& server : database_servers(core.now, core.observed(), patroni, before)) {
      text += server.postgres.address.substr(server.postgres.address.rfind('.') + 1) + " ";
    }
    return text;
  }
  static DatabaseServer at(std::uint8_t node) { return {{address_of(node), 5432}, {address_of(node), 8008}}; }

  CoreFixture core;
  record::PatroniCluster patroni;
};

TEST_F(DatabaseServersTest, AreAllOtherNodes) {
  gossip::NodeInfo info = core.member_info(3);
  info.ports.postgres = 31000;
  info.ports.patroni = 31001;
  core.hears(info);
  EXPECT_EQ(servers(), "2 3 ");
  const DatabaseServer third = database_servers(core.now, core.observed(), patroni, {}).back();
  EXPECT_EQ(third.postgres.port, 31000);
  EXPECT_EQ(third.patroni.port, 31001);
}

TEST_F(DatabaseServersTest, SilentVoterStays) {
  core.dead(2, minutes(60));
  EXPECT_EQ(servers(), "3 2 ");
}

TEST_F(DatabaseServersTest, SilentNonMemberStaysFor15Minutes) {
  core.hears(info_of(4), gossip::State::kDead, minutes(14));
  EXPECT_EQ(servers(), "2 3 4 ");
  core.hears(info_of(4), gossip::State::kDead, minutes(16));
  EXPECT_EQ(servers(), "2 3 ");
}

TEST_F(DatabaseServersTest, NodeOfForeignClusterIsOmitted) {
  gossip::NodeInfo info = core.member_info(3);
  info.cluster = ClusterId{0xbad};
  core.hears(info);
  EXPECT_EQ(servers(), "2 ");
}

TEST_F(DatabaseServersTest, OriginalStaysIfGossipFollowsItsCopy) {
  gossip::NodeInfo copy = core.member_info(3);
  copy.address = address_of(99);
  core.hears(copy);
  EXPECT_EQ(servers(), "2 99 3 ");
  gossip::NodeInfo stranger = info_of(4);  // the node has moved, and another cluster uses its old address
  stranger.address = address_of(3);
  stranger.cluster = ClusterId{0xbad};
  core.hears(stranger);
  EXPECT_EQ(servers(), "2 99 ");
}

TEST_F(DatabaseServersTest, SavedServersAreUsedUntilGossipHasStarted) {
  core.never_heard(3);
  core.started = core.now.boot - seconds(5);
  EXPECT_EQ(servers({at(2), at(3)}), "2 3 ");
  core.started = core.now.boot - minutes(2);
  EXPECT_EQ(servers({at(2), at(3)}), "2 ");
}

TEST_F(DatabaseServersTest, SavedNodesGetOwnPorts) {
  core.config.ports.postgres = 31000;
  core.persistent.peers = {{node_id(2), address_of(2), 7946}, {node_id(1), core.config.address, 7946}};
  const auto remembered = remembered_servers(core.config, core.persistent);
  ASSERT_EQ(remembered.size(), 1U);
  EXPECT_EQ(remembered.front().postgres, (Endpoint{address_of(2), 31000}));
}

TEST_F(DatabaseServersTest, LargeClusterHasThePrimaryAndItsSuccessors) {
  for (std::uint8_t node = 4; node <= 120; ++node) core.hears(info_of(node));
  core.hears(info_of(110), gossip::State::kDead, minutes(1));
  patroni.primary = info_of(110).name;
  patroni.standbys = {info_of(100).name};
  gossip::NodeInfo promoted = info_of(120);
  promoted.postgres_role = to_text(PostgresRole::kPrimary);
  core.hears(promoted);
  EXPECT_TRUE(servers().starts_with("110 120 100 2 ")) << servers();
}

}  // namespace
}  // namespace fluxpg::supervisor::test
