#include "supervisor/core/postgres/health/page_mending.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

// This node is the primary.
class Mending : public ::testing::Test {
 protected:
  using Damaged = PagesSeen::Damage::Kind;

  // Its report after so many seconds with this damage.
  health::Report after(int count, const std::vector<PagesSeen::Damage>& damaged) {
    health::Report own;
    for (; count > 0; --count, core.pass(seconds(1))) {
      mending.take(core.now.boot, {damaged}, core.out);
      own = {};
      own.primary = true;
      mending.fill(own);
      view.take(core.now.boot, {view.self(), own});
      mending.tick(core.out);
    }
    return own;
  }

  test::CoreFixture core;
  ClusterView view{test::node_id(1)};
  PageMending mending{view};
};

TEST_F(Mending, IndexIsRebuiltBeforeACopyIsAskedFor) {
  EXPECT_EQ(after(600, {{Damaged::kIndex, "base/5/1"}}).damage_id, 0U);
  EXPECT_EQ(core.done<RebuildIndex>().size(), 1U);
  mending.take(IndexRebuildEnded{});
  EXPECT_NE(after(40, {{Damaged::kIndex, "base/5/1"}}).damage_id, 0U);
  EXPECT_TRUE(core.done<RebuildIndex>().empty());
}

TEST_F(Mending, MapThatStaysDamagedNeedsACopy) {
  EXPECT_EQ(after(10, {{Damaged::kMap, "base/5/1_vm"}}).damage_id, 0U);
  EXPECT_NE(after(30, {{Damaged::kMap, "base/5/1_vm"}}).damage_id, 0U);
  EXPECT_EQ(core.done<ClearMap>().size(), 1U);
}

TEST_F(Mending, DamagedPrimaryRebuildsNothing) {
  EXPECT_NE(after(5, {{Damaged::kIndex, "base/5/1"}, {Damaged::kTable, "base/5/2"}}).damage_id, 0U);
  EXPECT_TRUE(core.done<RebuildIndex>().empty());
}

}  // namespace
}  // namespace fluxpg::supervisor
