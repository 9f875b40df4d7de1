#include "supervisor/core/postgres/disk/way_back.hpp"

#include <gtest/gtest.h>

#include "supervisor/core/postgres/disk/room.hpp"
#include "tests/support/fake_signing.hpp"

namespace fluxpg::supervisor {
namespace {

using supervisor::health::kMb;

// Three nodes with 10,000 MB each, of which the first is the primary. A disk is full with less than 756 MB unused.
class WaysBack : public ::testing::Test {
 protected:
  using Ways = std::vector<WayBack>;

  // One measurement a second.
  Ways look(std::uint64_t unused_mb, int times = 10) {
    for (; times > 0; --times) {
      now += seconds(1);
      for (std::uint8_t n = 1; n <= 3; ++n) {
        supervisor::health::Report report;
        report.primary = n == 1;
        report.streams = n != 1 && streams;
        view.take(now, {testing::node_id(n), std::optional(report)});
      }
      view.advance(now);
      Ways going = keeper.take(now, {ways, size, unused_mb * kMb, yields});
      if (!going.empty()) return going;
    }
    return {};
  }

  std::map<WayBack, std::uint64_t> ways{{WayBack::kDump, 500 * kMb}};
  std::uint64_t size = 10'000 * kMb;
  std::uint64_t yields = 0;
  bool streams = true;
  TimePoint now{};
  supervisor::ClusterView view{testing::node_id(1)};
  WayBackKeeper keeper{view};
};

TEST_F(WaysBack, StayUnlessThatKeepsWritesGoing) {
  EXPECT_EQ(look(1100), Ways{});
  EXPECT_EQ(look(200, 100), Ways{});
  EXPECT_EQ(look(900), Ways{WayBack::kDump});
  ways[WayBack::kDump] = kMb;
  for (std::uint64_t unused = 1100; unused > 0; --unused) ASSERT_EQ(look(unused, 2), Ways{});
}

TEST_F(WaysBack, OneStaysIfTheOtherSuffices) {
  ways[WayBack::kOldVersion] = 600 * kMb;
  EXPECT_EQ(look(900), Ways{WayBack::kOldVersion});
  EXPECT_EQ(look(100), (Ways{WayBack::kOldVersion, WayBack::kDump}));
}

TEST_F(WaysBack, OutlastWhatYields) {
  yields = 400 * kMb;
  EXPECT_EQ(look(800, 100), Ways{});
  yields = 0;
  EXPECT_EQ(look(800, 4), Ways{}) << "its blocks are not free yet";
  yields = 400 * kMb;
  EXPECT_EQ(look(700, 25), Ways{});
  EXPECT_EQ(look(700), Ways{WayBack::kDump}) << "it does not yield after all";
}

TEST_F(WaysBack, StayIfOnlyWalThatNeverYieldsWouldHelp) {
  yields = 3000 * kMb;
  EXPECT_EQ(look(200, 100), Ways{});
}

TEST_F(WaysBack, GoAtAnotherMarkOnEachNode) {
  std::vector<std::uint64_t> marks;
  for (std::uint8_t self = 1; self <= 3; ++self) {
    view = ClusterView(testing::node_id(self));
    std::uint64_t unused = 1200;
    while (unused > 0 && look(unused).empty()) unused -= 50;
    marks.push_back(unused);
  }
  EXPECT_EQ(marks, (std::vector<std::uint64_t>{1000, 750, 500}));
}

TEST_F(WaysBack, OutlastAWrongMeasurement) {
  EXPECT_EQ(look(800, 1), Ways{});
  size = 0;
  EXPECT_EQ(look(0), Ways{});
}

TEST_F(WaysBack, OldVersionWaitsForTheNewOne) {
  ways = {{WayBack::kOldVersion, 3000 * kMb}};
  view = ClusterView(testing::node_id(2));
  streams = false;
  EXPECT_EQ(look(300), Ways{});
  streams = true;
  EXPECT_EQ(look(300), Ways{WayBack::kOldVersion});
}

}  // namespace
}  // namespace fluxpg::supervisor
