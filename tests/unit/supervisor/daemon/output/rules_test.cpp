#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "supervisor/cli/exporter.hpp"
#include "supervisor/daemon/clients/trust.hpp"
#include "supervisor/daemon/output/metrics/gauges.hpp"

namespace fluxpg::daemon::metrics {
namespace {

using testing::HasSubstr;

TEST(MetricsAccess, AdmitsTrustedNetworksButNoAddressThatHidesStrangers) {
  const Trust trust{{"172.16.0.0/12", "203.0.113.7/32"},
                    "172.17.0.1",
                    true,
                    nodes_in("# table: nodes, type: ip\n0x1: key=172.20.0.1 use=0 exp=9\n0x2: key=203.0.113.6 use=0\n")};
  for (const char* address : {"127.0.0.1", "172.16.0.0", "172.31.255.255", "203.0.113.7"})
    EXPECT_TRUE(trust.admits(address, false)) << address;
  for (const char* address : {"172.32.0.0", "203.0.113.6", "172.17.0.1", "172.20.0.1", ""})
    EXPECT_FALSE(trust.admits(address, false)) << address;
  EXPECT_TRUE(Trust{{"0.0.0.0/0"}}.admits("203.0.113.6"));
  EXPECT_FALSE(Trust{}.admits("10.0.0.1"));
}

TEST(MetricsAccess, KnowsThePortsOfTheCluster) {
  Settings settings;
  EXPECT_FALSE(is_port_of_cluster(settings, settings.metrics_port));
  settings.ports.etcd_peer = settings.metrics_port;
  EXPECT_TRUE(is_port_of_cluster(settings, settings.metrics_port));
}

TEST(Readings, PoolsAreSummedWithoutTheConsole) {
  Rows rows(3, {"shop", "app", "7", "2", "0", "0", "3", "0", "0", "1", "1", "0", "0", "4", "500000", "transaction"});
  rows[0][0] = "pgbouncer";
  rows.push_back({"short"});
  const std::string text = report::metrics({}, pool_readings(rows, {{"3", "2", "60", "4"}}));
  EXPECT_THAT(text, HasSubstr("fluxpg_pool_sessions{state=\"active\",by=\"\"} 2\nfluxpg_pool_sessions{state=\"idle\",by=\"\"} 8\n"));
  EXPECT_THAT(text, HasSubstr("fluxpg_pool_pinned_clients{by=\"\"} 2\n"));
  EXPECT_THAT(text, HasSubstr("fluxpg_pool_clients{state=\"active\",by=\"\"} 14\nfluxpg_pool_clients{state=\"waiting\",by=\"\"} 4\n"));
  EXPECT_THAT(text, HasSubstr("fluxpg_pool_wait_seconds{by=\"\"} 4.5\n"));
}

TEST(Readings, WhatIsNotKnownIsLeftOut) {
  EXPECT_TRUE(postgres_readings({{"1"}}).empty());
  supervisor::NodeStatus status;
  status.backup_figures = {{"later", 1}, {"newest", 1798192249}};
  const Readings backups = backup_readings(status);
  ASSERT_EQ(backups.size(), 2U) << "with fluxpg_backup_enabled";
  EXPECT_THAT(report::metrics({}, backups), HasSubstr("fluxpg_backup_newest_timestamp_seconds{by=\"\"} 1798192249\n"));
}

TEST(Exporter, GroupsTheLinesOfAllNodesAndShowsSilentOnes) {
  std::vector<cli::NodeAnswer> answers(4);
  answers[0].name = "a";
  answers[0].reply = daemon::StatusReply{0, "# HELP fluxpg_x New.\n# TYPE fluxpg_x gauge\nfluxpg_x{by=\"a\"} 1\nfluxpg_x_y{by=\"a\"} 2\n"};
  answers[1].name = "b";
  answers[1].reply = daemon::StatusReply{0, "# HELP fluxpg_x Old.\n# TYPE fluxpg_x gauge\nfluxpg_x{by=\"b\"} 3\nfluxpg_x{by=\"a\"} 4\n"};
  answers[2].name = "c";
  answers[2].reply = daemon::StatusReply{1, "fluxpgd is starting"};
  answers[3].name = "d\"\n";
  EXPECT_THAT(cli::merged_metrics(answers), testing::EndsWith(R"(# TYPE fluxpg_up gauge
fluxpg_up{by="a"} 1
fluxpg_up{by="b"} 1
fluxpg_up{by="c"} 0
fluxpg_up{by="d??"} 0
# HELP fluxpg_x New.
# TYPE fluxpg_x gauge
fluxpg_x{by="a"} 1
fluxpg_x{by="b"} 3
fluxpg_x_y{by="a"} 2
)"));
}

}  // namespace
}  // namespace fluxpg::daemon::metrics
