#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <sstream>

#include "tests/golden/golden.hpp"
#include "tests/unit/supervisor/daemon/output/status/snapshots.hpp"

namespace fluxpg::report {
namespace {

using testing::HasSubstr;

TEST(Metrics, EqualGoldenFile) {
  NodeStatus s = degraded();
  s.volumes = {{"/var/lib/postgresql/data", 12'000'000'000, 40'000'000'000}};
  expect_golden("report/metrics.prom", metrics(s));
}

TEST(Metrics, TellWhereTheTimeGoes) {
  const std::string text = metrics(far_apart());
  const std::string second = R"(\{member="node-198-18-0-12",[^}]*)";
  EXPECT_THAT(text, testing::ContainsRegex("fluxpg_member_primary_rtt_seconds" + second + "\\} 0.0(6|599)"));
  EXPECT_THAT(text, testing::ContainsRegex("fluxpg_member_local_read_ratio" + second + "\\} 0.9(7|699)"));
  EXPECT_THAT(text, testing::ContainsRegex("fluxpg_member_reads_total" + second + "server=\"primary\"[^}]*\\} 300\n"));
}

TEST(Metrics, LabelsAreEscaped) {
  NodeStatus s = healthy();
  s.app = "a\"b\nc\\";
  EXPECT_THAT(metrics(s), HasSubstr(R"(app="a\"b\nc\\")"));
}

TEST(Metrics, SurvivableFailuresAreShownInEachState) {
  EXPECT_THAT(metrics(healthy()), HasSubstr("\nfluxpg_failures_survivable{by=\"node-198-18-0-11\"} 1\n"));
  EXPECT_THAT(metrics(majority_lost()), HasSubstr("\nfluxpg_health{by=\"node-198-18-0-11\"} 2\n"));
  EXPECT_THAT(metrics(empty()), HasSubstr("\nfluxpg_voters{by=\"\"} 0\n"));
}

TEST(Metrics, EvictionsHaveRuleAndOutcome) {
  const std::string text = metrics(healthy());
  EXPECT_THAT(text, HasSubstr("\nfluxpg_evictions_total{rule=\"unlisted\",outcome=\"done\",by=\"node-198-18-0-11\"} 1\n"));
  EXPECT_THAT(text, HasSubstr("\nfluxpg_evictions_total{rule=\"listed-grace\",outcome=\"void\",by=\"node-198-18-0-11\"} 0\n"))
      << "shown before the first one";
}

TEST(Metrics, RoundTripsStandBesideReads) {
  const std::string text = metrics(far_apart());
  for (const char* line : {"reads_total[^ ]*primary[^ ]* 300\n", "round_trips_total[^ ]*primary[^ ]* 2000\n",
                           "round_trips_total[^ ]*local[^ ]* 23000\n", "local_round_trip_ratio[^ ]* 0.92"})
    EXPECT_THAT(text, ::testing::ContainsRegex(std::string("fluxpg_member_") + line));
}

TEST(Metrics, EqualNodeNamesGiveUniqueSeries) {
  NodeStatus s = healthy();
  s.members[2].name = s.members[1].name;
  std::istringstream text(metrics(s));
  std::set<std::string> seen;
  for (std::string line; std::getline(text, line);) {
    if (line[0] == '#') continue;
    EXPECT_TRUE(seen.insert(line.substr(0, line.rfind(' '))).second) << line;
  }
  EXPECT_GT(seen.size(), 50U);
}

}  // namespace
}  // namespace fluxpg::report
