#include "supervisor/core/view/cluster_view.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "supervisor/core/postgres/health/judge.hpp"
#include "supervisor/core/view/describe.hpp"
#include "supervisor/daemon/output/report/report.hpp"
#include "supervisor/daemon/runtime/report_codec.hpp"

namespace fluxpg::supervisor::health {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

std::vector<std::string> sentences(const supervisor::NodeStatus& status) {
  std::vector<std::string> all;
  all.reserve(status.problems.size());
  for (const supervisor::Problem& problem : status.problems) all.push_back(problem.text);
  return all;
}

// Node 1 is the primary, and node 2 looks.
class ThreeNodes : public testing::Test {
 protected:
  ThreeNodes() {
    for (int i = 1; i <= 3; ++i) {
      reports[i].answers = reports[i].fit = true;
      reports[i].primary = i == 1;
      reports[i].streams = i != 1;
      reports[i].received = reports[i].replayed = 1000;
      supervisor::MemberRow& row = agent.members.emplace_back();
      row.node = id(i);
      row.name = "node-" + std::to_string(i);
      row.gossip = gossip::State::kAlive;
      row.postgres = i == 1 ? supervisor::PostgresRole::kPrimary : supervisor::PostgresRole::kReplica;
      nodes.push_back({.id = row.node, .name = row.name, .patroni_role = row.postgres});
    }
    agent.self = id(2);
    pass(1);
  }
  static NodeId id(int number) { return {{static_cast<std::uint8_t>(number)}}; }
  supervisor::NodeStatus pass(int count) {
    for (int i = 0; i < count; ++i) {
      now += seconds(1);
      view.advance(now);
      view.meet(kOurs, nodes, false);
      for (const auto& [number, report] : reports) view.take(now, daemon::report_in(daemon::bulletin_of(id(number), {}, report)).value());
      judge.verdict(now, seconds(8), out);
    }
    supervisor::NodeStatus status = agent;
    describe_vitals(view, status);
    judge.describe(status);
    return status;
  }
  void stop_daemon_of_primary() {
    reports.erase(1);
    nodes[0].state = gossip::State::kDead;
    nodes[0].patroni_role = supervisor::PostgresRole::kUnknown;
  }
  void hear_of_hanging_disk(std::uint32_t ms) { judge.take(now, {id(1), SecondOpinion{"node-1", true, "does not answer", ms, 0}}); }
  NodeId sick() { return judge.verdict(now, seconds(8), out).value_or(PrimarySick{}).node; }

  std::map<int, Report> reports;
  supervisor::NodeStatus agent;
  static constexpr ClusterId kOurs{0xc1};
  std::vector<NodeView> nodes;
  ClusterView view{id(2)};
  Judge judge{view};
  NodeState state;
  Effects out{state, 1};
  TimePoint now{minutes(60)};
};

TEST_F(ThreeNodes, IdleClusterIsWritableWithoutLag) {
  const auto status = pass(100);
  EXPECT_EQ(status.writable, true);
  EXPECT_THAT(sentences(status), IsEmpty());
  EXPECT_EQ(status.members[2].vitals->lag_seconds, 0);
  EXPECT_FALSE(judge.needs_opinion(now, nodes[0]));
}

TEST_F(ThreeNodes, FirstPrimaryIsNotHealthyBeforePatronisKeysAreRead) {
  reports[1].alone = true;
  agent.commits = supervisor::Commits::kUnknown;
  EXPECT_THAT(sentences(pass(1)), ElementsAre(HasSubstr("no standby confirms")));
  agent.commits = supervisor::Commits::kAsynchronous;
  EXPECT_THAT(sentences(pass(1)), IsEmpty());
}

TEST_F(ThreeNodes, LagCountsFromTheFirstMissingWal) {
  pass(100);
  reports[1].received = 1500;
  const auto status = pass(13);
  EXPECT_THAT(report::status_text(status), HasSubstr("12 s, 500 B"));
  EXPECT_THAT(report::status_json(status), HasSubstr("\"lag_bytes\": 500"));
  EXPECT_THAT(report::metrics(status), testing::ContainsRegex("fluxpg_member_lag_seconds.member=\"node-3\"[^ ]* 12"));
  for (int i = 0; i < 5000; ++i) ++reports[1].received, pass(1);
  EXPECT_GT(pass(1).members[2].vitals->lag_seconds, 1000);
}

TEST_F(ThreeNodes, HalfOfARecordIsNoLag) {
  reports[1].received = reports[3].received = 8192;
  EXPECT_EQ(pass(14).members[2].vitals->lag_seconds, 0);
}

TEST_F(ThreeNodes, SickPrimaryNeedsAFitHeir) {
  reports[1].fault = reports[1].sick = "its disk hangs";
  EXPECT_THAT(sentences(pass(1)), ElementsAre("the primary node-1 is sick: its disk hangs"));
  EXPECT_EQ(sick(), id(1));
  reports[2].fit = reports[3].fit = false;
  EXPECT_EQ(pass(1).writable, false);
  EXPECT_FALSE(sick());
}

TEST_F(ThreeNodes, NewerTimelineIsThePrimary) {
  reports[1].fault = reports[1].sick = "its disk hangs";
  reports[3].primary = true, reports[3].timeline = 2;
  EXPECT_EQ(pass(1).writable, true);
  EXPECT_FALSE(sick());
}

TEST_F(ThreeNodes, StoppedDaemonIsNeitherSickNorHealthy) {
  stop_daemon_of_primary();
  const auto status = pass(60);
  EXPECT_EQ(status.writable, std::nullopt);
  EXPECT_THAT(sentences(status), ElementsAre(HasSubstr("no primary reports")));
  EXPECT_TRUE(judge.needs_opinion(now, nodes[0]));
  judge.take(now, {id(1), SecondOpinion{"node-1", true, "", 0, 0}});
  EXPECT_FALSE(sick());
}

TEST_F(ThreeNodes, PatroniContinuesTheCountOfASilentDaemon) {
  reports[1].ailing_ms = 5000;
  pass(60);
  stop_daemon_of_primary();
  pass(4);
  hear_of_hanging_disk(200);
  EXPECT_EQ(sick(), id(1));
  pass(3);
  hear_of_hanging_disk(3200);
  EXPECT_EQ(sick(), id(1));
  pass(7);
  EXPECT_FALSE(sick());
}

TEST_F(ThreeNodes, ArrivingWalRefutesAHangingDisk) {
  stop_daemon_of_primary();
  pass(60);
  ++reports[2].received;
  pass(1);
  hear_of_hanging_disk(30'000);
  EXPECT_FALSE(sick());
}

TEST_F(ThreeNodes, PrimaryThatHasNotReportedSinceACutIsNotHealthy) {
  reports.erase(1);
  EXPECT_THAT(sentences(pass(60)), ElementsAre(HasSubstr("no primary reports")));
}

TEST_F(ThreeNodes, ThirdNodeSpeaksAcrossACutLink) {
  reports.erase(1);
  reports[3].hears_primary = reports[3].primary_commits = true;
  EXPECT_EQ(pass(60).writable, true);
  reports[3].primary_commits = false;
  EXPECT_EQ(pass(1).problems.size(), 1U);
}

TEST_F(ThreeNodes, CloneTakesItsSizeFromThePrimary) {
  reports[1].total_mb = 400;
  reports[3].work = "clones the database", reports[3].done_mb = 100;
  EXPECT_EQ(pass(1).doing.at(0).what, "node-3 clones the database: 100 MB of 400 MB, 25 %");
}

TEST_F(ThreeNodes, OnlyAFullMajorityStopsWrites) {
  reports[2].lacks_mb = 1, pass(1);
  EXPECT_FALSE(view.too_many_are_full());
  reports[3].lacks_mb = 1, pass(1);
  EXPECT_TRUE(view.too_many_are_full());
}

// One names its cluster in gossip, as a node of 0.6.0 does, and the other in its report.
TEST_F(ThreeNodes, NodeOfAnotherClusterHasNoSay) {
  constexpr ClusterId kOther{0xc2};
  nodes.push_back({.id = id(4), .name = "node-4", .cluster = kOther});
  reports[4] = reports[1];
  reports[4].timeline = 9, reports[4].received = 1 << 30, reports[4].fault = "its disk hangs", reports[4].verified_for = {7};
  reports[2].damage_id = 7;
  pass(30);
  EXPECT_EQ(view.primary(), id(1));
  view.take(now, {id(5), std::optional(reports[4]), kOther});
  view.meet(kOurs, nodes, false);
  EXPECT_EQ(view.primary(), id(1));
  EXPECT_EQ(view.reports().size(), 3U);
  EXPECT_FALSE(view.is_verified(id(4), id(2)));
  EXPECT_EQ(view.vitals_of(id(3))->lag_bytes, 0U);
}

TEST_F(ThreeNodes, NodesWithoutEtcdDataCountAfterARecovery) {
  for (auto& node : nodes) node.cluster = ClusterId{0xc2};
  view.meet(ClusterId{0xc2}, nodes, false);
  for (auto& node : nodes) node.cluster = {};
  view.meet(kOurs, nodes, false);
  EXPECT_NE(view.report_of(id(2)), nullptr);
  pass(1);
  EXPECT_EQ(view.reports().size(), 3U);
}

TEST_F(ThreeNodes, RareReportOfAStandbyIsNoLag) {
  view.take(now, {id(3), std::optional(reports.extract(3).mapped()), {}, minutes(1)});
  for (int age = 1; age <= 60; ++age) {
    reports[1].received += 1000;
    pass(1);
  }
  EXPECT_EQ(view.vitals_of(id(3))->lag_seconds, 0);
  EXPECT_EQ(view.vitals_of(id(3))->lag_bytes, 0U);
}

TEST_F(ThreeNodes, LagShowsBetweenRareReportsOfThePrimary) {
  view.take(now, {id(1), std::optional(reports.extract(1).mapped()), {}, minutes(1)});
  for (int age = 1; age <= 60; ++age) {
    reports[3].received += 1000;
    pass(1);
  }
  EXPECT_EQ(view.vitals_of(id(2))->lag_seconds, 59);
  EXPECT_EQ(view.vitals_of(id(2))->lag_bytes, 60'000U);
}

}  // namespace
}  // namespace fluxpg::supervisor::health
