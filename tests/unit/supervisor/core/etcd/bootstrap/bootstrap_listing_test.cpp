// How long the Flux API must answer before the others create a cluster without a missing node.
#include <algorithm>

#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"
#include "supervisor/core/report/bootstrap.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// Nodes 1 and 2 are alive and have no data. Flux wants three instances, and the third is unknown.
struct MissingThirdNode : ::testing::Test {
  MissingThirdNode() {
    core.lists({1, 2}, "server0");
    core.hears(info_of(2));
  }
  bool waits_for_answers(const std::set<std::string>& without = {}) const {
    const std::vector<Activity> all = report::activities_of(bootstrap_doubts(core.now, core.observed(), without));
    return std::any_of(all.begin(), all.end(),
                       [](const Activity& each) { return each.waits_for.find("may lack a row") != std::string::npos; });
  }
  void answers(const std::string& backend, int times) {
    for (int i = 0; i < times; ++i) {
      core.pass(seconds(20));
      core.lists({1, 2}, backend);
      core.hears(info_of(2));
    }
  }
  CoreFixture core{0};
};

TEST_F(MissingThirdNode, OneFluxAnswerIsNotEnough) { EXPECT_TRUE(waits_for_answers()); }

TEST_F(MissingThirdNode, RepeatedAnswersOfTwoBackendsAreEnough) {
  core.lists({1, 2}, "server1");
  answers("server0", 1);
  EXPECT_TRUE(waits_for_answers());
  answers("server0", 3);
  answers("server1", 1);
  EXPECT_FALSE(waits_for_answers());
}

TEST_F(MissingThirdNode, OperatorCanExcludeIt) { EXPECT_FALSE(waits_for_answers({address_of(3)})); }

// Found by a random seed: during `fluxpgctl recover` a node announces no cluster for a moment. The others created a second one.
TEST_F(MissingThirdNode, BlocksIfItIsUnlistedAndHasEtcdData) {
  core.hears(info_of(3));
  EXPECT_TRUE(report::activities_of(bootstrap_doubts(core.now, core.observed(), {})).empty());
  gossip::NodeInfo third = info_of(3);
  third.data = gossip::DataState::kHasEtcd;
  core.hears(third);
  const std::vector<Activity> all = report::activities_of(bootstrap_doubts(core.now, core.observed(), {}));
  ASSERT_EQ(all.size(), 1U);
  EXPECT_NE(all[0].waits_for.find(address_of(3) + " does not say"), std::string::npos);
  EXPECT_TRUE(report::activities_of(bootstrap_doubts(core.now, core.observed(), {address_of(3)})).empty());
}

TEST_F(MissingThirdNode, NoWaitOnceItIsAlive) {
  core.hears(info_of(3));
  EXPECT_FALSE(waits_for_answers());
}

}  // namespace
}  // namespace fluxpg::supervisor::test
