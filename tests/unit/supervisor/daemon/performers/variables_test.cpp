#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "supervisor/core/postgres/variables/passwords.hpp"
#include "supervisor/core/postgres/variables/secret_change.hpp"
#include "supervisor/core/record/patroni_config.hpp"
#include "supervisor/daemon/config/render/postgresql.hpp"
#include "supervisor/daemon/performers/variables/roles.hpp"
#include "supervisor/daemon/performers/variables/scram.hpp"
#include "supervisor/daemon/performers/variables/secret_keeper.hpp"
#include "supervisor/daemon/probes/database/settings_watch.hpp"
#include "supervisor/daemon/runtime/own_variables.hpp"

namespace fluxpg::daemon::variables {
namespace {

using Secrets = std::vector<std::string>;

using supervisor::Agreement;
using supervisor::kPatienceWithUnwell;
using supervisor::kWantedSecret;
using supervisor::PasswordStep;

supervisor::NodeVariables voter(std::size_t number, const Secrets& secrets) {
  const std::string wanted = secrets == Secrets{"old"} ? "old" : "new";
  supervisor::NodeVariables each{
      {.id = NodeId{{static_cast<std::uint8_t>(number + 1)}}, .name = "n" + std::to_string(number), .role = supervisor::EtcdRole::kVoter}};
  each.variables[supervisor::kSecretStage] = {secret_stage(secrets, wanted)};
  for (const std::string& key : secrets) each.variables[kWantedSecret].push_back(key + wanted);
  each.serves = true;
  return each;
}

supervisor::SecretStep secret_step(const Agreement& agreement) { return supervisor::secret_step(agreement, {}); }

Agreement seen_by(std::size_t self, const std::vector<Secrets>& nodes) {
  Agreement agreement{voter(self, nodes[self]), {}};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (i != self) agreement.others.push_back(voter(i, nodes[i]));
  }
  return agreement;
}

TEST(Agreement, NeedsAllLiveNodesAndAMajority) {
  Agreement agreement = seen_by(0, {{"old", "new"}, {"new"}, {"old"}});
  EXPECT_EQ(agreement.differing(kWantedSecret), "n2");
  EXPECT_FALSE(agreement.agreed(kWantedSecret));
  agreement.others[1].variables.clear();
  EXPECT_FALSE(agreement.agreed(kWantedSecret)) << "it is silent";
  EXPECT_FALSE(secret_step(agreement).after);
  agreement.others[1].node.state = gossip::State::kDead;
  EXPECT_TRUE(agreement.agreed(kWantedSecret));
  agreement.others[0].node.state = gossip::State::kDead;
  EXPECT_FALSE(agreement.agreed(kWantedSecret));
}

TEST(Agreement, FingerprintDependsOnKeyAndName) {
  Settings settings;
  settings.secrets = {"s"};
  settings.replication_password = "s";
  settings.secret_is_password = true;
  const auto read = own_variables(settings, {{}, {{1}}, {}});
  EXPECT_NE(read.own.at(kWantedSecret), own_variables(settings, {{}, {{2}}, {}}).own.at(kWantedSecret));
  EXPECT_NE(read.own.at(kWantedSecret), read.replication.at(supervisor::ReplicationPassword::kOfVariable));
}

TEST(SecretChange, EndsWithoutASplitInAnyOrder) {
  for (unsigned seed = 0; seed < 30; ++seed) {
    std::mt19937 random(seed);
    std::vector<Secrets> nodes(1 + seed % 5, Secrets{"old"});
    const auto may_step = [&](std::size_t i) { return nodes[i].size() > 1 && secret_step(seen_by(i, nodes)).after; };
    for (int round = 0; round < 300; ++round) {
      const std::size_t i = random() % nodes.size();
      if (may_step(i)) {
        for (std::size_t other = 0; other < nodes.size(); ++other) ASSERT_EQ(may_step(other), other == i);
        nodes[i] = next_secrets(nodes[i], "new");
      }
      if (nodes[i] == Secrets{"old"}) nodes[i].emplace_back("new");
      for (const Secrets& other : nodes)
        ASSERT_EQ(std::ranges::count(other, nodes[i].front()) + std::ranges::count(nodes[i], other.front()), 2);
    }
    EXPECT_EQ(nodes, std::vector<Secrets>(nodes.size(), Secrets{"new"}));
  }
}

TEST(SecretChange, AbsentVoterIsNeverLockedOut) {
  for (const Secrets& secrets : {Secrets{"old", "new"}, Secrets{"new", "old"}}) {
    Agreement agreement = seen_by(0, {secrets, secrets, secrets});
    agreement.others[1].node.state = gossip::State::kDead;
    EXPECT_EQ(secret_step(agreement).after, secrets.front() == "old" ? std::optional(kPatienceWithUnwell) : std::nullopt);
  }
}

TEST(PasswordRule, OnlyAChangedVariableIsApplied) {
  using enum supervisor::RolesSeen::Stored;
  EXPECT_EQ(password_step(kOther, kOther, true, false), PasswordStep::kApply);
  EXPECT_EQ(password_step(kOther, kOther, false, true), PasswordStep::kWait);
  EXPECT_EQ(password_step(kOther, kSame, true, true), PasswordStep::kNone) << "ALTER ROLE";
  EXPECT_EQ(password_step(kOther, kMissing, true, false), PasswordStep::kRecord) << "ALTER ROLE before the first record";
  EXPECT_EQ(password_step(kOther, kMissing, true, true), PasswordStep::kApply);
  EXPECT_EQ(password_step(kSame, kMissing, false, false), PasswordStep::kRecord);
  EXPECT_EQ(password_step(kMissing, kOther, true, false), PasswordStep::kNone);
}

TEST(PasswordRule, StatementsHaveNoPassword) {
  const std::string sql = password_statements({"V", "hidden", {"a\"; b"}, "r"}, {0, true, true});
  EXPECT_NE(sql.find(R"(ALTER ROLE "a""; b" PASSWORD 'SCRAM-SHA-256$)"), std::string::npos);
  EXPECT_EQ(sql.find("hidden"), std::string::npos);
}

TEST(Scram, AgreesWithLibpq) {
  for (const std::string password : {"pa$$'\\", "ä€", "md50123456789abcdef0123456789abcdef"}) {
    EXPECT_TRUE(scram::matches(scram::for_login(password), password));
    EXPECT_FALSE(scram::matches(scram::of_bytes(password), password + " "));
  }
  for (const char* odd : {"", "md5", "SCRAM-SHA-256$2000000000:YQ==$a:b", "SCRAM-SHA-256$1:=$a:b"}) EXPECT_FALSE(scram::matches(odd, "a"));
}

TEST(ChangedSettings, ReplaceAndRestoreTheFirstValues) {
  const std::string first = R"({"max_connections":")" + std::to_string(render::kMaxConnections) + R"(","wal_level":"replica"})";
  const PostgresSettings wanted{{"max_connections", "500"}, {"wal_level", "logical"}};
  const auto set = record::update_patroni_config(R"({"postgresql":{"parameters":)" + first + "}}", "", {true, 3, wanted}).value();
  EXPECT_NE(set.config.find(R"({"max_connections":"500","wal_level":"logical"})"), std::string::npos);
  EXPECT_NE(record::update_patroni_config(set.config, set.written, {true, 3, PostgresSettings{}}).value().config.find(first),
            std::string::npos);
}

TEST(ChangedSettings, OverridesAreFound) {
  EXPECT_EQ(overridden({{"a", "1"}, {"b", "1"}, {"c", "1"}}, {{"a", "1"}, {"b", "2"}}), (std::set<std::string>{"b", "c"}));
}

TEST(ChangedSettings, MovedOneIsTheOperatorsOnceItChanges) {
  EXPECT_EQ(moved_settings(R"({"moved_from_auto_conf": {"a": "1", "b": "1", "c": "1"},
                               "postgresql": {"parameters": {"a": "1", "b": "2", "d": "1"}}})"),
            std::set<std::string>{"a"});
  for (const char* other : {"", "[]", "{}", R"({"moved_from_auto_conf": 1})", R"({"moved_from_auto_conf": {"a": "1"}, "postgresql": 1})"})
    EXPECT_TRUE(moved_settings(other).empty()) << other;
}

}  // namespace
}  // namespace fluxpg::daemon::variables
