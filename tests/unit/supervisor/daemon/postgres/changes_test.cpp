#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "supervisor/core/record/patroni_config.hpp"
#include "supervisor/daemon/config/render/postgresql.hpp"
#include "supervisor/daemon/postgres/variables/password_rules.hpp"
#include "supervisor/daemon/postgres/variables/scram.hpp"
#include "supervisor/daemon/postgres/variables/secret_change.hpp"
#include "supervisor/daemon/postgres/variables/settings_watch.hpp"

namespace fluxpg::daemon::variables {
namespace {

using Secrets = std::vector<std::string>;

Peer voter(std::size_t number, const Secrets& secrets) {
  const std::string wanted = secrets == Secrets{"old"} ? "old" : "new";
  Peer peer{{}, {{kWantedSecret, prints_of(secrets, kWantedSecret, wanted)}, {kSecretStage, {secret_stage(secrets, wanted)}}}};
  peer.row.node.bytes[0] = static_cast<std::uint8_t>(number + 1);
  peer.row.name = "n" + std::to_string(number);
  peer.row.gossip = gossip::State::kAlive;
  peer.row.role = supervisor::EtcdRole::kVoter;
  peer.row.vitals.emplace().streams = true;
  return peer;
}

Census seen_by(std::size_t self, const std::vector<Secrets>& nodes) {
  Census census{voter(self, nodes[self]), {}};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (i != self) census.others.push_back(voter(i, nodes[i]));
  }
  return census;
}

TEST(Agreement, NeedsAllLiveNodesAndAMajority) {
  Census census = seen_by(0, {{"old", "new"}, {"new"}, {"old"}});
  EXPECT_EQ(census.differing(kWantedSecret), "n2");
  EXPECT_FALSE(census.agreed(kWantedSecret));
  census.others[1].claims.clear();
  EXPECT_FALSE(census.agreed(kWantedSecret)) << "an older release";
  EXPECT_FALSE(secret_step(census).after);
  census.others[1].row.gossip = gossip::State::kDead;
  EXPECT_TRUE(census.agreed(kWantedSecret));
  census.others[0].row.gossip = gossip::State::kDead;
  EXPECT_FALSE(census.agreed(kWantedSecret));
}

TEST(Agreement, PrintDependsOnKeyAndName) {
  EXPECT_NE(prints_of({"key"}, "A", "value"), prints_of({"other"}, "A", "value"));
  EXPECT_NE(prints_of({"key"}, "A", "value"), prints_of({"key"}, "B", "value"));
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
    Census census = seen_by(0, {secrets, secrets, secrets});
    census.others[1].row.gossip = gossip::State::kDead;
    EXPECT_EQ(secret_step(census).after, secrets.front() == "old" ? std::optional(kPatienceWithUnwell) : std::nullopt);
  }
}

TEST(PasswordRule, OnlyAChangedVariableIsApplied) {
  using enum Stored;
  EXPECT_EQ(password_step(kOther, kOther, true, false), PasswordStep::kApply);
  EXPECT_EQ(password_step(kOther, kOther, false, true), PasswordStep::kWait);
  EXPECT_EQ(password_step(kOther, kSame, true, true), PasswordStep::kNone) << "ALTER ROLE";
  EXPECT_EQ(password_step(kOther, kMissing, true, false), PasswordStep::kRecord) << "ALTER ROLE under an older release";
  EXPECT_EQ(password_step(kOther, kMissing, true, true), PasswordStep::kApply);
  EXPECT_EQ(password_step(kSame, kMissing, false, false), PasswordStep::kRecord);
  EXPECT_EQ(password_step(kMissing, kOther, true, false), PasswordStep::kNone);
}

TEST(PasswordRule, StatementsHaveNoPassword) {
  const std::string sql = password_statements({"V", "hidden", {"a\"; b"}, "r"}, PasswordStep::kApply, Stored::kOther);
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
