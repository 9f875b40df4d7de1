#include <gtest/gtest.h>

#include "tests/unit/supervisor/core/view/reporters.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST(OwnReport, IsRepeatedUntilItIsWithdrawn) {
  Reporters two(2);
  std::string sent;
  two.passes = [&sent](std::size_t, const ReportHeard& heard) {
    sent += std::get<std::optional<WorkReport>>(heard.part) ? "work " : "none ";
    return true;
  };
  two.set(0, WorkReport{});
  two.set(0, WorkReport{});
  two.pass(1);
  EXPECT_EQ(sent, "work ");
  two.pass(1);
  two.set(0, std::optional<WorkReport>());
  two.pass(5);
  EXPECT_EQ(sent, "work work none ");
  EXPECT_TRUE(two.views[1].parts<WorkReport>().empty());
}

TEST(ClusterView, RepetitionRefreshesWithoutBeingNews) {
  ClusterView view{NodeId{{1}}};
  const ReportHeard heard{NodeId{{2}}, WorkReport{}};
  EXPECT_TRUE(view.take(TimePoint{}, heard));
  view.advance(TimePoint{seconds(7)});
  EXPECT_TRUE(view.parts<WorkReport>().empty());
  EXPECT_FALSE(view.take(TimePoint{seconds(7)}, heard));
  EXPECT_EQ(view.parts<WorkReport>().size(), 1U);
}

TEST(ClusterView, FloodOfAuthorsIsBoundedAndForgotten) {
  ClusterView view{NodeId{{1}}};
  for (unsigned i = 0; i < 20'000; ++i)
    view.take(TimePoint{}, {NodeId{{2, static_cast<std::uint8_t>(i), static_cast<std::uint8_t>(i >> 8)}}, WorkReport{}});
  const ReportHeard late{NodeId{{3}}, WorkReport{}};
  EXPECT_FALSE(view.take(TimePoint{}, late));
  view.advance(TimePoint{minutes(5)});
  view.meet({}, {}, false);
  EXPECT_TRUE(view.take(TimePoint{minutes(5)}, late));
}

// Thirty nodes that have had no news for long. The tests follow the vitals of the first.
class ManyReports : public ::testing::Test, protected Reporters {
 protected:
  static constexpr std::size_t kVoter = 1, kOther = 15;

  ManyReports() : Reporters(30) {
    for (std::size_t node = 0; node < 30; ++node) set(node, RouteReport{"name"});
    vitals.streams = true;
    has_free(9);
    pass(180);
  }
  void has_free(std::uint64_t mb) {
    vitals.free_mb = mb;
    vitals.roomy = mb > 0;
    set(0, vitals);
  }
  std::optional<std::uint64_t> known_to(std::size_t reader) const {
    const health::Report* report = views[reader].report_of(views[0].self());
    return report == nullptr ? std::nullopt : std::optional(report->free_mb);
  }

  health::Report vitals;
};

TEST_F(ManyReports, FiguresComeInTurnAndNewsAtOnce) {
  has_free(8);
  EXPECT_EQ(known_to(kVoter), 8U);
  EXPECT_EQ(known_to(kOther), 9U);
  for (int second = 0; second < 60; ++second) {
    pass(1);
    ASSERT_EQ(views[kOther].parts<RouteReport>().size(), 29U);
  }
  EXPECT_EQ(known_to(kOther), 8U);
  has_free(0);
  EXPECT_EQ(known_to(kOther), 0U);
}

TEST_F(ManyReports, PositionIsNewsOnlyWithoutAStream) {
  const auto received = [this] { return views[kOther].report_of(views[0].self())->received; };
  vitals.received = 100;
  set(0, vitals);
  EXPECT_EQ(received(), 0U);
  vitals.streams = false;
  set(0, vitals);
  vitals.received = 200;
  set(0, vitals);
  EXPECT_EQ(received(), 200U);
}

TEST_F(ManyReports, FiveNodesHaveTheFullRate) {
  nodes.resize(5);
  nodes[4].role = EtcdRole::kNone;
  meet();
  has_free(8);
  EXPECT_EQ(known_to(4), 8U);
}

TEST_F(ManyReports, LostNewsIsRepeatedSoon) {
  for (const std::optional<health::Report>& news : {std::optional(health::Report{}), std::optional<health::Report>()}) {
    const auto before = std::exchange(passes, [](std::size_t, const ReportHeard&) { return false; });
    set(0, news);
    passes = before;
    pass(2);
    EXPECT_EQ(known_to(kOther), news ? std::optional(0U) : std::nullopt);
  }
}

TEST_F(ManyReports, GraceEndsWithTheAuthorOrItsLink) {
  nodes[0].link.state = gossip::LinkState::kCut;
  meet();
  EXPECT_EQ(known_to(kOther), std::nullopt);
  nodes.erase(nodes.begin());
  meet();
  EXPECT_EQ(known_to(kOther), std::nullopt);
}

TEST_F(ManyReports, RestartedReaderDoesNotWaitForItsTurn) {
  has_free(8);
  nodes[kOther].incarnation = Incarnation{2};
  meet();
  pass(1);
  EXPECT_EQ(known_to(kOther), 8U);
}

}  // namespace
}  // namespace fluxpg::supervisor::test
