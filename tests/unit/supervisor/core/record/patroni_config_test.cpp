#include "supervisor/core/record/patroni_config.hpp"

#include <gtest/gtest.h>

namespace fluxpg::record {
namespace {

constexpr WantedPatroniConfig kQuorum{true, 3};
constexpr WantedPatroniConfig kQuorumOfFive{true, 5};
constexpr WantedPatroniConfig kOff{false, 3};

struct Case {
  const char* name;
  const char* config;
  const char* written;
  WantedPatroniConfig wish;
  const char* config_after;  // nullptr: nothing changes
  const char* written_after;
};

class PatroniConfig : public ::testing::TestWithParam<Case> {};

TEST_P(PatroniConfig, Follows) {
  const Case& c = GetParam();
  const auto update = update_patroni_config(c.config, c.written, c.wish);
  if (c.config_after == nullptr) {
    EXPECT_FALSE(update) << update->config << "\n" << update->written;
    return;
  }
  ASSERT_TRUE(update);
  EXPECT_EQ(update->config, c.config_after);
  EXPECT_EQ(update->written, c.written_after);
  EXPECT_FALSE(update_patroni_config(update->config, update->written, c.wish)) << "a second run changes nothing";
}

#define QUORUM R"("synchronous_mode":"quorum","synchronous_node_count":1,"maximum_lag_on_failover":1099511627776})"

INSTANTIATE_TEST_SUITE_P(
    All, PatroniConfig,
    ::testing::Values(
        Case{"ClusterOfAnEarlierVersion", R"({"ttl":20,"maximum_lag_on_failover":1048576,"postgresql":{"use_slots":true}})", "", kQuorum,
             R"({"ttl":20,"maximum_lag_on_failover":1099511627776,"postgresql":{"use_slots":true},)"
             R"("synchronous_mode":"quorum","synchronous_node_count":1})",
             "{" QUORUM},
        Case{"NewCluster", R"({"synchronous_mode":"quorum","maximum_lag_on_failover":1099511627776})", "", kQuorum,
             R"({"synchronous_mode":"quorum","maximum_lag_on_failover":1099511627776,"synchronous_node_count":1})", "{" QUORUM},
        Case{"OperatorsValuesOfAnEarlierVersion",
             R"({"synchronous_mode":true,"synchronous_node_count":3,"maximum_lag_on_failover":33554432})", "", kQuorum, nullptr, nullptr},
        Case{"OneOperatorsValue", R"({"synchronous_mode":false})", "", kQuorum,
             R"({"synchronous_mode":false,"synchronous_node_count":1,"maximum_lag_on_failover":1099511627776})",
             R"({"synchronous_node_count":1,"maximum_lag_on_failover":1099511627776})"},
        // Patroni has restored its configuration from PostgreSQL's data directory, and fluxpg's key
        // is lost.
        Case{"FiveNodesAfterEtcdWasLost", "{" QUORUM, "", kQuorumOfFive,
             R"({"synchronous_mode":"quorum","synchronous_node_count":2,"maximum_lag_on_failover":1099511627776})",
             R"({"synchronous_mode":"quorum","synchronous_node_count":2,"maximum_lag_on_failover":1099511627776})"},
        Case{"UpToDate", "{" QUORUM, "{" QUORUM, kQuorum, nullptr, nullptr},
        Case{"OperatorGoesBackToAFormerDefault",
             R"({"synchronous_mode":"quorum","synchronous_node_count":1,"maximum_lag_on_failover":1048576})", "{" QUORUM, kQuorum, nullptr,
             nullptr},
        Case{"OperatorTurnsItOff", R"({"synchronous_mode":"off","synchronous_node_count":1,"maximum_lag_on_failover":1099511627776})",
             "{" QUORUM, kQuorum, nullptr, nullptr},
        Case{"TwoMoreNodes", "{" QUORUM, "{" QUORUM, kQuorumOfFive,
             R"({"synchronous_mode":"quorum","synchronous_node_count":2,"maximum_lag_on_failover":1099511627776})",
             R"({"synchronous_mode":"quorum","synchronous_node_count":2,"maximum_lag_on_failover":1099511627776})"},
        Case{"TwoNodesLess", R"({"synchronous_mode":"quorum","synchronous_node_count":2,"maximum_lag_on_failover":1099511627776})",
             R"({"synchronous_mode":"quorum","synchronous_node_count":2,"maximum_lag_on_failover":1099511627776})", kQuorum, "{" QUORUM,
             "{" QUORUM},
        Case{"SwitchedOff", "{" QUORUM, "{" QUORUM, kOff,
             R"({"synchronous_mode":false,"synchronous_node_count":1,"maximum_lag_on_failover":1073741824})",
             R"({"synchronous_mode":false,"synchronous_node_count":1,"maximum_lag_on_failover":1073741824})"},
        Case{"NoObject", "[]", "", kQuorum, nullptr, nullptr}, Case{"NoJson", "{", "", kQuorum, nullptr, nullptr},
        Case{"OurKeyWasDamaged", R"({"maximum_lag_on_failover":1048576})", "{", kQuorum, nullptr, nullptr}),
    [](const auto& one) { return std::string(one.param.name); });

#undef QUORUM

// Applies several POSTGRES_SETTINGS in turn, and returns Patroni's final parameters.
std::string parameters_after(std::string config, const std::vector<std::map<std::string, std::string>>& wishes) {
  std::string written;
  for (const auto& parameters : wishes) {
    const auto update = update_patroni_config(config, written, {true, 3, parameters});
    if (!update) continue;
    config = update->config;
    written = update->written;
  }
  const std::size_t at = config.find(R"("parameters":)");
  return at == std::string::npos ? "" : config.substr(at + 13, config.find('}', at) - at - 12);
}

TEST(PatroniParameters, OperatorValuesStay) {
  using Wishes = std::vector<std::map<std::string, std::string>>;
  const std::string edited = R"({"postgresql":{"parameters":{"work_mem":"1GB"}}})";
  EXPECT_EQ(parameters_after("{}", Wishes{{{"work_mem", "8MB"}}}), R"({"work_mem":"8MB"})");
  EXPECT_EQ(parameters_after("{}", Wishes{{{"work_mem", "8MB"}}, {{"work_mem", "9MB"}}}), R"({"work_mem":"9MB"})");
  EXPECT_EQ(parameters_after("{}", Wishes{{{"work_mem", "8MB"}}, {}}), "{}");
  EXPECT_EQ(parameters_after(edited, Wishes{{{"work_mem", "8MB"}}, {}}), R"({"work_mem":"1GB"})");
  const auto update = update_patroni_config(edited, R"({"parameters":{"work_mem":"8MB"}})", {true, 3, {{{"work_mem", "9MB"}}}});
  ASSERT_TRUE(update);
  EXPECT_NE(update->config.find(R"("work_mem":"1GB")"), std::string::npos) << "edited after fluxpg wrote it";
}

TEST(PatroniNodeCount, FiveNodesNeedTwoStandbys) {
  for (const std::uint32_t nodes : {1U, 2U, 3U, 4U, 5U, 6U, 7U, 9U}) {
    const auto update = update_patroni_config("{}", "", {true, nodes});
    ASSERT_TRUE(update);
    const std::string count = nodes < 5 ? "1" : "2";
    EXPECT_NE(update->config.find(R"("synchronous_node_count":)" + count + ","), std::string::npos) << update->config;
  }
}

TEST(PatroniParameters, OlderClusterGetsMoreSlotsFromSixNodesOn) {
  using Wishes = std::vector<std::map<std::string, std::string>>;
  const std::string older = R"({"postgresql":{"parameters":{"max_wal_senders":20}}})";
  const std::string raised = R"({"max_wal_senders":20,"max_replication_slots":"300"})";
  EXPECT_EQ(update_patroni_config(older, "", {true, 5})->config.find("max_replication_slots"), std::string::npos);
  const PatroniUpdate grown = update_patroni_config(older, "", {true, 6}).value();
  EXPECT_FALSE(update_patroni_config(grown.config, grown.written, {true, 6}));
  EXPECT_EQ(parameters_after(grown.config, Wishes(1)), raised) << "also after it has shrunk again";
  EXPECT_EQ(parameters_after(grown.config, Wishes{{{"max_replication_slots", "40"}}}),
            R"({"max_wal_senders":20,"max_replication_slots":"40"})");
}

}  // namespace
}  // namespace fluxpg::record
