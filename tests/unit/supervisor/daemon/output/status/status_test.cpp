#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "tests/golden/golden.hpp"
#include "tests/unit/supervisor/daemon/output/status/snapshots.hpp"

namespace fluxpg::report {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

TEST(StatusText, EqualsGoldenFile) {
  expect_golden("report/status-healthy.txt", status_text(healthy()));
  expect_golden("report/status-far-apart.txt", status_text(far_apart()));
  expect_golden("report/status-degraded.txt", status_text(degraded()));
  expect_golden("report/status-majority-lost.txt", status_text(majority_lost()));
  expect_golden("report/status-empty.txt", status_text(empty()));
}

TEST(StatusText, BeginsWithSummary) {
  EXPECT_THAT(status_text(healthy()), StartsWith("orders-db: HEALTHY, 3 of 3 voters live, survives 1 more failure\n"));
  EXPECT_THAT(status_text(degraded()), StartsWith("orders-db: DEGRADED, 2 of 3 voters live, survives NO further failure\n"));
  EXPECT_THAT(status_text(majority_lost()), StartsWith("orders-db: MAJORITY LOST, 1 of 3 voters live, 2 are needed"));
  EXPECT_THAT(status_text(empty()), StartsWith("orders-db: DEGRADED, no etcd voter is known yet\n"));
}

TEST(StatusText, OpenDecisionIsAlwaysShown) {
  NodeStatus s = healthy();
  s.open_decision = record::samples::promotion();
  EXPECT_THAT(status_text(s), HasSubstr("open decision since 2026-10-26 07:34:50 UTC, rule seat-empty: node-198-18-0-14 is being"));
  EXPECT_THAT(status_text(s), Not(HasSubstr("nothing is under way")));
}

TEST(StatusText, PausedEvictionsAreShown) {
  NodeStatus s = healthy();
  s.evictions = supervisor::Evictions::kShadow;
  EXPECT_THAT(status_text(s), HasSubstr("evictions in SHADOW"));
  s.evictions = supervisor::Evictions::kPaused;
  EXPECT_THAT(status_text(s), HasSubstr("evictions PAUSED by an operator"));
}

TEST(StatusText, LinesKeepWidth) {
  TextOptions narrow;
  narrow.width = 100;
  std::istringstream lines(status_text(degraded(), narrow));
  for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 100U) << line;
}

TEST(StatusText, ColoursAreOptional) {
  EXPECT_THAT(status_text(degraded()), Not(HasSubstr("\033")));
  TextOptions color;
  color.color = true;
  EXPECT_THAT(status_text(degraded(), color), HasSubstr("\033[33mDEGRADED\033[0m"));
}

TEST(Tables, EqualGoldenFiles) {
  NodeStatus s = degraded();
  s.history.insert(s.history.begin(), record::samples::removal());
  expect_golden("report/matrix.txt", matrix_text(s));
  expect_golden("report/decisions.txt", decisions_text(s));
  EXPECT_EQ(decisions_text(empty()), "  no decision has been taken yet\n");
}

TEST(ExitCode, DependsOnHealth) {
  EXPECT_EQ(exit_code(healthy()), 0);
  EXPECT_EQ(exit_code(far_apart()), 0) << "a suggestion is no problem";
  EXPECT_EQ(exit_code(degraded()), 1);
  EXPECT_EQ(exit_code(majority_lost()), 2);
}

TEST(StatusText, FreeSpaceIsShown) {
  NodeStatus s = healthy();
  s.volumes = {{"/var/lib/postgresql/data", 12'390'000'000, 40'000'000'000}, {"/var/lib/etcd", 90'000'000, 5'000'000'000}};
  EXPECT_THAT(status_text(s),
              HasSubstr("\nDisk\n  - /var/lib/postgresql/data: 12.3 GB of 40.0 GB free\n  - /var/lib/etcd: 0.0 GB of 5.0 GB free\n"));
}

TEST(StatusText, SecondLineTellsOfEndangeredCommits) {
  NodeStatus status = degraded();
  status.commits = supervisor::Commits::kOneDisk;
  EXPECT_THAT(status_text(status), HasSubstr("further failure\ncommits are on one disk only\n"));
  status.commits = supervisor::Commits::kWaiting;
  EXPECT_THAT(status_text(status), HasSubstr("further failure\ncommits wait for a standby\n"));
}

TEST(LocalReadsColumn, ShowsRoundTrips) {
  const auto shown = [](supervisor::ClientTrips trips, const std::string& why) {
    NodeStatus s = far_apart();
    s.members[1].reads = {100, 0, 1.0, why, trips};
    return status_text(s);
  };
  using supervisor::ClientTrips, ::testing::HasSubstr;
  EXPECT_THAT(shown(ClientTrips{100, 200, 0.33, 200}, ""), HasSubstr(" 33 % of trips, 200/min to primary\n"));
  EXPECT_THAT(shown(ClientTrips{9000, 2, 1.0, 2}, ""), HasSubstr(" 99 % of trips, 2/min to primary\n"));
  EXPECT_THAT(shown(ClientTrips{0, 2, 0.0, 2}, "it is late"), HasSubstr(" 0 % of trips, 2/min to primary: it is late\n"));
  EXPECT_THAT(shown(ClientTrips{}, ""), HasSubstr(" idle\n"));
}

}  // namespace
}  // namespace fluxpg::report
