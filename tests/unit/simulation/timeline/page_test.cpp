// Checks what must be correct in every HTML page of a run.
#include <gtest/gtest.h>

#include <random>

#include "simulation/timeline/axis.hpp"
#include "simulation/timeline/fault_text.hpp"
#include "simulation/timeline/labels.hpp"
#include "simulation/timeline/timeline.hpp"

namespace fluxpg::timeline {

namespace {

bool contains(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

Timeline one_node() {
  Timeline run;
  run.title = "a run";
  run.duration = 100;
  run.lanes.push_back({"node-0", "198.18.0.11", {{0, 100, State::kPrimary, ""}}, {{0, 100, State::kLeader, ""}}, {}});
  return run;
}

}  // namespace

TEST(ReportPage, EscapesEveryText) {
  const std::string evil = "<script>'\"&\x01";
  Timeline run = one_node();
  run.title = run.story = run.footer = run.lanes[0].name = run.lanes[0].address = evil;
  run.lanes[0].etcd[0].note = evil;
  run.marks = {{10, 20, 0, MarkKind::kFault, evil, evil}, {50, std::nullopt, std::nullopt, MarkKind::kDecision, evil, evil}};
  run.results = {{evil, evil, Result::Tone::kBad}};
  run.violations = {evil};
  const std::string page = render_html(run);
  EXPECT_FALSE(contains(page, "<script"));
  EXPECT_FALSE(contains(page, "\x01"));
  EXPECT_TRUE(contains(page, "<h1>&lt;script&gt;&#39;&quot;&amp; </h1>"));
}

TEST(ReportPage, RunFailsOnlyWithViolations) {
  Timeline run = one_node();
  EXPECT_TRUE(contains(render_html(run), ">PASSED<"));
  run.violations = {"a row is lost"};
  EXPECT_TRUE(contains(render_html(run), ">FAILED<"));
  EXPECT_TRUE(contains(render_html(run), "<li>a row is lost</li>"));
}

TEST(ReportPage, MarkOutsideRunIsDrawnAtEnd) {
  Timeline run = one_node();
  run.marks = {{500, 600, 0, MarkKind::kFault, "too late", ""}, {-5, std::nullopt, 7, MarkKind::kFault, "no such lane", ""}};
  const Axis axis(100, {}, 200, 1300);
  EXPECT_EQ(axis.x(500), 1300);
  EXPECT_EQ(axis.x(-5), 200);
  const std::string page = render_html(run);
  EXPECT_TRUE(contains(page, ">too late</text>"));
  EXPECT_TRUE(contains(page, ">no such lane</text>"));
}

TEST(ReportPage, EmptyRunIsReported) {
  const std::string page = render_html({});
  EXPECT_TRUE(contains(page, "No node was recorded"));
  EXPECT_FALSE(contains(page, "nan"));
  EXPECT_FALSE(contains(page, "inf"));
}

TEST(ReportPage, LoadsNoExternalFiles) {
  const std::string page = render_html(one_node());
  for (const char* part : {"http:", "https:", "src=", "@import", "<link"}) EXPECT_FALSE(contains(page, part)) << part;
}

TEST(ReportLabels, ImportantOnesDoNotOverlap) {
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    std::vector<Label> labels;
    for (std::size_t i = 0; i < random() % 60; ++i) {
      labels.push_back({i, 200.0 + static_cast<double>(random() % 1100), 20.0 + static_cast<double>(random() % 400),
                        static_cast<int>(random() % 5), 1300});
    }
    labels.push_back({99, 700, 300, 9, 1300});
    const std::size_t rows = place(labels, 4);
    ASSERT_LE(rows, 4U);
    for (const Label& a : labels) {
      EXPECT_TRUE(a.shown || a.event != 99);
      EXPECT_TRUE(!a.shown || a.row < rows);
      for (const Label& b : labels) {
        if (&a == &b || !a.shown || !b.shown || a.row != b.row) continue;
        EXPECT_TRUE(a.right() < b.left() || b.right() < a.left());
      }
    }
  }
}

TEST(ReportAxis, LongQuietPeriodIsShortened) {
  const Axis axis(3600, {10, 20, 30, 3590}, 200, 1300);
  ASSERT_EQ(axis.breaks().size(), 1U);
  EXPECT_GT(axis.x(20) - axis.x(10), 100);
  EXPECT_LT(axis.x(3000) - axis.x(600), Axis::kBreakWidth);
  double last = 0;
  for (const Axis::Tick& tick : axis.ticks()) {
    EXPECT_GT(tick.x - last, 40) << tick.text;
    last = tick.x;
  }
}

TEST(ReportTimeline, ObserveJoinsEqualStates) {
  std::vector<Span> spans;
  for (const double at : {0.0, 1.0, 2.0}) observe(spans, at, State::kReplica);
  observe(spans, 3, State::kPrimary);
  observe(spans, 4, State::kPrimary);
  ASSERT_EQ(spans.size(), 2U);
  EXPECT_EQ(spans[0].to, 3);
  EXPECT_EQ(spans[1].from, 3);
  EXPECT_EQ(spans[1].to, 4);
}

TEST(ReportText, FaultsAreSentences) {
  EXPECT_EQ(fault_text("container-killed", {"node-1"}), "node-1 killed");
  EXPECT_EQ(fault_text("host-cut-off", {"node-1", "node-2"}, {"node-0"}), "node-1 and node-2 cut off from node-0");
  EXPECT_EQ(fault_text("host-cut-off", {"node-1"}), "node-1 cut off from all others");
  EXPECT_EQ(fault_text("new-fault", {"node-1"}), "new-fault on node-1");
}

}  // namespace fluxpg::timeline
