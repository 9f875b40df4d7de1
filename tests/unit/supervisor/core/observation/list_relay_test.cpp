#include "supervisor/core/observation/list_relay.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST(ListRelayTest, AnswerWithUnreadableRowIsNotPassedOn) {
  CoreFixture core;
  ListRelay relay;
  const auto copies_of = [&](const discovery::Good& answer) {
    relay.take(gossip::ListRequest{node_id(2)}, {});
    relay.take(core.now, core.observed(), answer, core.out);
    return core.done<Send>().size();
  };
  EXPECT_EQ(copies_of({.backend = "b", .rows = {{address_of(1)}}}), 1U);
  EXPECT_EQ(copies_of({.backend = "b", .rows = {{address_of(1)}}, .unreadable = 1}), 0U);
}

}  // namespace
}  // namespace fluxpg::supervisor::test
