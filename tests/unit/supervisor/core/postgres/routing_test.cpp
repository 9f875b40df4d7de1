#include "supervisor/core/postgres/routing/routing.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

class PlannedStop : public ::testing::Test {
 protected:
  PlannedStop() { view.meet({}, {{.id = test::node_id(1)}, {.id = test::node_id(2), .name = "node-2"}}, false); }
  void decide() {
    view.take(core.now.boot, {view.self(), std::optional(routing.report(core.now))});
    routing.decide(core.now, core.observed(), {}, true, core.out);
  }

  test::CoreFixture core;
  ClusterView view{test::node_id(1)};
  Routing routing{view, core.config};
};

TEST_F(PlannedStop, ServerThatIsDownNeedsNoHold) {
  routing.take(ServerSeen{ServerState::kDown});
  routing.take(core.now, PrimaryWillStop{seconds(5)}, core.out);
  decide();
  EXPECT_EQ(routing.report(core.now).hold, 0U);
  EXPECT_EQ(core.done<LetPrimaryStop>().size(), 1U);
}

TEST_F(PlannedStop, IsNotedWithoutTheLeaderKey) {
  view.take(core.now.boot, {test::node_id(2), std::optional(RouteReport{"node-2", ServerState::kPrimary, 100, 7})});
  decide();
  NodeStatus status;
  routing.describe(core.now, status);
  EXPECT_EQ(status.held_by, "node-2");
}

}  // namespace
}  // namespace fluxpg::supervisor
