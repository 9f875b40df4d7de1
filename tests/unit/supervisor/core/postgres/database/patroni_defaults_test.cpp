#include "supervisor/core/postgres/database/patroni_defaults.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using namespace test;

const std::string kConfigKey = record::patroni_config_key("app");
const std::string kWrittenKey = record::patroni_written_key("app");

class PatroniDefaultsTest : public ::testing::Test {
 protected:
  PatroniDefaultsTest() { core.etcd.put(kConfigKey, R"({"maximum_lag_on_failover":1048576})"); }

  // One round: etcd answers each call at once. Returns the number of calls. `before_write` runs before the transaction arrives.
  template <class Function>
  std::size_t round(bool acts, Function before_write) {
    core.pass(seconds(10));
    core.view.refresh_soon();
    core.read();
    core.asked();
    defaults.tick(core.now, core.observed(), acts, core.out);
    std::size_t calls = 0;
    for (std::vector<Asked> asked = core.asked(); !asked.empty(); asked = core.asked()) {
      ++calls;
      if (std::holds_alternative<etcd::Txn>(asked.front().call)) before_write();
      defaults.handle(core.observed(), std::get<DefaultsStep>(asked.front().purpose), core.etcd.answer(asked.front().call), core.out);
    }
    return calls;
  }
  std::size_t round(bool acts = true) {
    return round(acts, [] {});
  }
  std::string config() const { return core.etcd.keys.at(kConfigKey).value; }

  CoreFixture core{3};
  PatroniDefaults defaults;
};

TEST_F(PatroniDefaultsTest, RemoverWritesDefaultsOnce) {
  EXPECT_EQ(round(), 2U);
  EXPECT_EQ(config(), R"({"maximum_lag_on_failover":1099511627776,"synchronous_mode":"quorum","synchronous_node_count":1})");
  EXPECT_EQ(core.etcd.keys.count(kWrittenKey), 1U);
  EXPECT_EQ(round(), 1U) << "it reads once more and changes nothing";
  EXPECT_EQ(round(), 0U);
}

TEST_F(PatroniDefaultsTest, SynchronousStandbysDependOnInstances) {
  round();
  round();
  core.instances = 5;
  round();
  EXPECT_NE(config().find(R"("synchronous_node_count":2)"), std::string::npos) << config();
}

TEST_F(PatroniDefaultsTest, NeedRemoverAndPatroniAndKnownInstances) {
  EXPECT_EQ(round(false), 0U);
  core.instances = 0;
  EXPECT_EQ(round(), 0U);
  core.instances = 3;
  core.config.runs_patroni = false;
  EXPECT_EQ(round(), 0U);
}

TEST_F(PatroniDefaultsTest, SettingsWaitUntilAllLiveNodesHaveThem) {
  core.config.postgres_settings = {{"work_mem", "8MB"}};
  const auto announce = [&](std::uint8_t node, std::optional<std::uint64_t> settings) {
    gossip::NodeInfo info = core.member_info(node);
    info.postgres_settings = settings;
    node == 1 ? core.announces(info) : core.hears(info);
  };
  announce(1, 7);
  announce(2, 7);
  round();
  EXPECT_EQ(config().find("work_mem"), std::string::npos) << "node 3 has not announced its settings";
  announce(3, 7);
  round();
  EXPECT_NE(config().find(R"("parameters":{"work_mem":"8MB"})"), std::string::npos) << config();
  announce(3, 8);
  core.config.postgres_settings.clear();
  round();
  EXPECT_NE(config().find("work_mem"), std::string::npos) << "node 3 has other settings";
  core.dead(3);
  round();
  EXPECT_EQ(config().find("work_mem"), std::string::npos) << config();
}

TEST_F(PatroniDefaultsTest, EditDuringUpdateIsKept) {
  const std::string edited = R"({"synchronous_mode":false})";
  round(true, [&] { core.etcd.put(kConfigKey, edited); });
  EXPECT_EQ(config(), edited);
  round();
  EXPECT_NE(config().find(R"("synchronous_mode":false)"), std::string::npos) << config();
}

const std::string kStrictOn = R"("synchronous_mode_strict":true)";
const std::string kStrictOff = R"("synchronous_mode_strict":false)";

TEST_F(PatroniDefaultsTest, StrictFollowsSettingUnlessThereIsOneNode) {
  round();
  for (const auto& [strict, nodes, expected] :
       {std::tuple{true, 3U, kStrictOn}, {true, 1U, kStrictOff}, {true, 2U, kStrictOn}, {false, 2U, kStrictOff}, {true, 5U, kStrictOn}}) {
    defaults = {};
    core.config.strict_commit = strict;
    core.instances = nodes;
    round();
    EXPECT_NE(config().find(expected), std::string::npos) << config();
    EXPECT_EQ(round(), 1U) << "nothing more is written";
  }
}

TEST_F(PatroniDefaultsTest, OperatorsStrictModeIsKept) {
  core.etcd.put(kConfigKey, "{" + kStrictOn + "}");
  round();
  EXPECT_NE(config().find(kStrictOn), std::string::npos) << config();
  core.config.strict_commit = true;
  round();
  core.etcd.put(kConfigKey, "{" + kStrictOff + "}");
  round();
  EXPECT_NE(config().find(kStrictOff), std::string::npos) << config();
}

}  // namespace
}  // namespace fluxpg::supervisor
