#include "supervisor/core/observation/gone.hpp"

#include "tests/unit/supervisor/core/loss_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

class GoneTest : public LossTest {
 protected:
  GoneTest() {
    flux_lists({1, 2, 3}, seconds(20));
    falls_silent(2);
  }
  bool is_gone(const std::string& name = "n2") { return gone(core.now, core.observed(), bearer_of(core.observed(), name)).has_value(); }
};

TEST_F(GoneTest, NeedsTwoMinutesWithoutARow) {
  flux_lists({1, 3}, seconds(120));
  EXPECT_FALSE(is_gone());
  flux_lists({1, 3}, seconds(10));
  EXPECT_TRUE(is_gone());
  core.lists({1, 2, 3});
  EXPECT_FALSE(is_gone());
}

TEST_F(GoneTest, NodeThatIsHeardIsNotGone) {
  flux_lists({1}, minutes(5));
  EXPECT_FALSE(is_gone("n3"));
}

TEST_F(GoneTest, UnreadableRowMayBeItsOwn) {
  for (int i = 0; i < 30; ++i) {
    core.pass(seconds(10));
    const discovery::Good answer{"server" + std::to_string(i % 2), {{address_of(1)}, {address_of(3)}}, {}, 1};
    core.listing.handle(core.now, answer);
    core.omissions.take(core.now.boot, answer, true);
  }
  flux_lists({1, 3}, seconds(110));
  EXPECT_FALSE(is_gone());
  flux_lists({1, 3}, seconds(20));
  EXPECT_TRUE(is_gone());
}

TEST_F(GoneTest, OneBackendIsNotEnough) {
  for (int i = 0; i < 30; ++i) core.pass(seconds(10)), core.lists({1, 3});
  EXPECT_FALSE(is_gone());
}

TEST_F(GoneTest, AnswersMustListOneOfOurs) {
  flux_lists({8, 9}, minutes(5));
  EXPECT_FALSE(is_gone());
}

TEST_F(GoneTest, OutageBeginsTheTimeAnew) {
  flux_lists({1, 3}, seconds(60));
  core.pass(minutes(6));
  flux_lists({1, 3}, seconds(70));
  EXPECT_FALSE(is_gone());
}

TEST_F(GoneTest, WithNodesOnlyAnOperatorSaysSo) {
  core.config.listing.from_nodes = true;
  flux_lists({1, 3}, minutes(5));
  EXPECT_FALSE(is_gone());
  core.omissions.declare(core.now.boot, address_of(2));
  EXPECT_TRUE(is_gone());
  flux_lists({1, 3}, minutes(5));
  falls_silent(2);
  EXPECT_FALSE(is_gone()) << "it has answered since then";
}

TEST_F(GoneTest, MovedVolumesGetTheTimeToCall) {
  gossip::NodeInfo empty = info_of(2);
  empty.id = node_id(12);
  empty.name = "n12";
  core.hears(empty);
  core.answers_a_probe(12);
  flux_lists({1, 2, 3}, seconds(50));
  EXPECT_FALSE(is_gone());
  flux_lists({1, 2, 3}, seconds(10));
  EXPECT_TRUE(is_gone());
}

TEST_F(GoneTest, UnknownNodeMayHaveAnySilentRow) {
  flux_lists({1, 2, 3}, minutes(5));
  EXPECT_FALSE(is_gone("n9"));
  flux_lists({1, 3}, minutes(5));
  EXPECT_TRUE(is_gone("n9"));
}

}  // namespace
}  // namespace fluxpg::supervisor::test
