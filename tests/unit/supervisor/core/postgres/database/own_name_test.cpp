#include "supervisor/core/postgres/database/own_name.hpp"

#include "supervisor/core/interface/node_name.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

// Another node is at 198.18.0.4, and has this node's name.
class OwnName : public ::testing::Test {
 protected:
  std::string next(const std::string& name, bool has_data, bool other_has_data, const std::string& key_at = "") {
    core.config.name = other.name = name;
    core.host.postgres_data = has_data;
    other.system_id = other_has_data ? "7001" : "";
    core.hears(other);
    patroni.members.clear();
    if (!key_at.empty()) patroni.members[name].address = key_at;
    return next_name(core.observed(), patroni);
  }

  test::CoreFixture core;
  gossip::NodeInfo other = test::info_of(4);
  record::PatroniCluster patroni;
};

TEST_F(OwnName, PatroniWaitsForTheKeyOfItsOldAddress) {
  patroni.take("members/" + core.config.name, R"({"api_url":"https://198.18.7.7:8008/patroni"})", 1);
  EXPECT_EQ(name_is_used_at(core.observed(), patroni), "198.18.7.7");
  EXPECT_EQ(next_name(core.observed(), patroni), "");
  patroni.members[core.config.name].address = core.config.address;
  EXPECT_EQ(name_is_used_at(core.observed(), patroni), "");
}

TEST_F(OwnName, NewNodeYieldsToTheOneThatMoved) {
  const std::string own = "node-198-18-0-1-" + short_text(core.observed().self());
  EXPECT_EQ(next("node-198-18-0-1", false, true), own);
  EXPECT_EQ(next("node-198-18-0-1", false, true, "198.18.0.1"), own) << "that key is from before the move";
  EXPECT_EQ(next("node-198-18-0-4", true, false), "") << "seen from the node that moved";
}

TEST_F(OwnName, NodeThatWaitsForItsCloneYields) {
  core.host.patroni.state = Process::State::kRunning;
  const std::string own = "node-198-18-0-1-" + short_text(core.observed().self());
  EXPECT_EQ(next("node-198-18-0-1", false, true, "198.18.0.1"), own);
  EXPECT_EQ(next("node-198-18-0-1", true, true, "198.18.0.1"), own) << "the clone has brought PG_VERSION, but no control file";
  core.postgres.system_id = "7001";
  EXPECT_EQ(next("node-198-18-0-1", true, true, "198.18.0.4"), "") << "it may have confirmed commits";
}

TEST(NodeName, TellsOfAMove) {
  EXPECT_FALSE(has_moved("node-198-18-0-1", "198.18.0.1"));
  EXPECT_FALSE(has_moved("node-198-18-0-1-3fa9c2d1", "198.18.0.1"));
  EXPECT_FALSE(has_moved("node-1", "198.18.0.1"));
  EXPECT_TRUE(has_moved("node-198-18-0-11", "198.18.0.1"));
}

TEST_F(OwnName, NodeThatReturnsYieldsToOneThatHasUsedTheName) {
  EXPECT_EQ(next("node-198-18-0-4", true, true), "node-198-18-0-1");
  EXPECT_EQ(next("node-198-18-0-1", true, true), "");
  EXPECT_EQ(next("node-198-18-0-4", true, true, "198.18.0.1"), "") << "its own Patroni has the key";
}

TEST_F(OwnName, NodeThatLostItsDiskKeepsItsName) {
  other.address = core.config.address;
  EXPECT_EQ(next("node-198-18-0-1", false, true), "");
}

}  // namespace
}  // namespace fluxpg::supervisor
