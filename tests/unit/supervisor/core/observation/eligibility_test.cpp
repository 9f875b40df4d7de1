#include "supervisor/core/observation/eligibility.hpp"

#include <gtest/gtest.h>

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

struct EligibilityTest : ::testing::Test {
  EligibilityTest() { core.persistent.life = member_of(); }

  void blames(std::uint8_t voter, bool does = true) {
    Eligibility other;
    other.take(PortsSeen{{node_id(1)}, {}});
    other.tick(core.now, core.observed());
    gossip::NodeInfo info = core.member_info(voter);
    if (does) info.roles = gossip::Roles{.unreached = other.unreached()};
    core.hears(info);
  }
  Standing after(Duration time) {
    for (const TimePoint end = core.now.boot + time; core.now.boot < end; core.pass(seconds(1))) own.tick(core.now, core.observed());
    return own.standing();
  }
  // The oldest row first. The answers come 4 s apart.
  void answer(const std::vector<std::uint8_t>& nodes, const std::string& backend) {
    discovery::Good good{backend, {}};
    for (const std::uint8_t node : nodes) good.rows.push_back({address_of(node), 16127, WallPoint(seconds(good.rows.size()))});
    own.take(core.now, core.observed(), good);
    after(seconds(4));
  }
  Standing after_answers(const std::vector<std::uint8_t>& nodes) {
    for (int i = 0; i < 6; ++i) answer(nodes, i % 2 == 0 ? "a" : "b");
    return own.standing();
  }

  CoreFixture core;
  Eligibility own;
};

TEST_F(EligibilityTest, ClosedPortCostsRolesSlowly) {
  blames(2);
  blames(3);
  EXPECT_EQ(after(seconds(5)), Standing::kEligible);
  EXPECT_EQ(after(seconds(55)), Standing::kUnreachable);
  EXPECT_FALSE(own.must_hand_over(core.now));
  after(seconds(65));
  EXPECT_TRUE(own.must_hand_over(core.now));
  blames(2, false);
  EXPECT_EQ(after(seconds(20)), Standing::kUnreachable);
  EXPECT_EQ(after(seconds(20)), Standing::kEligible);
}

TEST_F(EligibilityTest, RestartOfTheDaemonGivesNoNewTime) {
  core.postgres.role = PostgresRole::kReplica;
  core.started = core.now.boot;
  blames(2);
  blames(3);
  EXPECT_EQ(after(seconds(1)), Standing::kUnreachable);
}

TEST_F(EligibilityTest, OneOfTwoWitnessesIsNotEnough) {
  blames(2);
  EXPECT_EQ(after(minutes(1)), Standing::kEligible);
}

TEST_F(EligibilityTest, CutLinksBlameNobody) {
  blames(2);
  blames(3);
  own.take(PortsSeen{{node_id(2), node_id(3)}, {}});
  EXPECT_EQ(after(minutes(1)), Standing::kEligible);
}

TEST_F(EligibilityTest, StoppedEtcdIsNoClosedPort) {
  own.take(PortsSeen{{}, {node_id(2)}});
  after(seconds(1));
  EXPECT_EQ(own.unreached().size(), 1U);
  core.liveness.refused(node_id(2), core.now.boot);
  after(seconds(1));
  EXPECT_TRUE(own.unreached().empty());
}

TEST_F(EligibilityTest, AgeMattersOnlyBeyondInstances) {
  EXPECT_EQ(after_answers({2, 3, 1}), Standing::kEligible);
  EXPECT_EQ(after_answers({2, 3, 4, 1}), Standing::kSurplus);
  EXPECT_EQ(after_answers({2, 3, 1, 4}), Standing::kEligible);
  EXPECT_FALSE(own.awaits_list(core.now, core.observed()));
}

TEST_F(EligibilityTest, UnlistedNodeIsSurplusOnceItIsReplaced) {
  EXPECT_EQ(after_answers({2, 3}), Standing::kEligible);
  EXPECT_TRUE(own.awaits_list(core.now, core.observed()));
  EXPECT_EQ(after_answers({2, 3, 4}), Standing::kSurplus);
  EXPECT_EQ(after_answers({3, 4}), Standing::kSurplus);
}

TEST_F(EligibilityTest, OneBackendMakesNoSurplus) {
  answer({1, 2, 3}, "a");
  for (int i = 0; i < 20; ++i) answer({2, 3, 4, 1}, "liar");
  EXPECT_EQ(own.standing(), Standing::kEligible);
}

TEST_F(EligibilityTest, OperatorsNumberMakesNoSurplus) {
  core.config.rules.expected_nodes = 3;
  EXPECT_EQ(after_answers({2, 3, 4, 1}), Standing::kEligible);
}

TEST_F(EligibilityTest, TwinWaitsAlsoWhileTheOriginalIsDown) {
  gossip::NodeInfo original = core.member_info(2);
  original.address = address_of(1);
  core.hears(original, gossip::State::kDead);
  EXPECT_EQ(after(seconds(1)), Standing::kEligible) << "a member keeps its name";
  core.persistent.life = life::Unattached{};
  EXPECT_EQ(after(seconds(1)), Standing::kTwin);
}

}  // namespace
}  // namespace fluxpg::supervisor::test
