#include <gtest/gtest.h>

#include "supervisor/core/postgres/routing/pool.hpp"
#include "supervisor/core/postgres/routing/route_chooser.hpp"
#include "supervisor/daemon/performers/proxy/client_routes.hpp"
#include "supervisor/daemon/performers/proxy/pool_files.hpp"

namespace fluxpg::daemon {
namespace {

using supervisor::pool_budget;
using supervisor::RouteChooser;
using supervisor::RouteNode;
using supervisor::ServerState;
using supervisor::settings_too_low;

constexpr const char* kP = "node-10-0-0-1";
constexpr const char* kA = "node-10-0-0-2";
constexpr const char* kB = "node-10-0-0-3";

supervisor::Vitals behind(double lag_seconds, std::uint64_t lag_bytes = 0) {
  supervisor::Vitals vitals;
  vitals.answers = vitals.streams = true;
  vitals.lag_seconds = lag_seconds;
  vitals.lag_bytes = lag_bytes;
  return vitals;
}

// As the standby A sees it.
class Routes : public testing::Test {
 protected:
  std::string route(const std::optional<std::string>& leader = kP) {
    return route_command({chooser_.choose(now_, leader, {p_, a_, b_}), addresses_}, kA);
  }

  RouteChooser chooser_{seconds(10)};
  std::map<std::string, std::string> addresses_{{kP, "10.0.0.1"}, {kB, "10.0.0.3"}, {"node-10-0-0-9", "10.0.0.9"}};
  TimePoint now_{seconds(100)};
  RouteNode p_{{kP, ServerState::kPrimary}};
  RouteNode a_{{kA, ServerState::kStandby}, true, true, behind(0)};
  RouteNode b_{{kB, ServerState::kStandby}, false, true, behind(0)};
};

TEST_F(Routes, LeaderKeyWinsOverAFormerPrimary) {
  EXPECT_EQ(route(), "route use 10.0.0.1 own");
  EXPECT_EQ(route(""), "route wait - own");
  EXPECT_EQ(route(kB), "route wait 10.0.0.3 own");
  b_.report.state = ServerState::kPrimary;
  EXPECT_EQ(route(kB), "route use 10.0.0.3 own");
}

TEST_F(Routes, NameSaysNothingAboutTheAddress) {
  a_.report.state = ServerState::kDown;
  addresses_ = {{kP, "10.0.0.3"}, {kB, "10.0.0.77"}};
  EXPECT_EQ(route(), "route use 10.0.0.3 10.0.0.77");
  p_.report.name = "node-10-0-0-1-3fa9c2d1";
  addresses_[p_.report.name] = "10.0.0.1";
  EXPECT_EQ(route(p_.report.name), "route use 10.0.0.1 10.0.0.77");
  addresses_ = {{kB, "10.0.0.1;shutdown frontend to_cluster"}};
  EXPECT_EQ(route(kB), "route wait - -");
}

TEST_F(Routes, DoubtIsLeftToTheChecks) {
  EXPECT_EQ(route(std::nullopt), "route check - own");
  EXPECT_EQ(route("node-10-0-0-9"), "route check 10.0.0.9 own");
  EXPECT_EQ(route("a name; with blanks"), "route check - own");
  p_.report.state = ServerState::kUnknown;
  EXPECT_EQ(route(), "route check 10.0.0.1 own");
  p_.report.state = ServerState::kDown;
  EXPECT_EQ(route(), "route wait 10.0.0.1 own");
  p_.current = false;
  EXPECT_EQ(route(), "route check 10.0.0.1 own");
}

TEST_F(Routes, HoldOfADeadDaemonEndsByItself) {
  p_.report.hold = 7;
  p_.current = false;
  EXPECT_EQ(route(), "route hold 10.0.0.1 own");
  now_ += RouteChooser::kLongestHold;
  EXPECT_EQ(route(), "route check 10.0.0.1 own");
  p_.report.hold = 8;
  EXPECT_EQ(route(), "route hold 10.0.0.1 own");
  b_.report.state = ServerState::kPrimary;
  EXPECT_EQ(route(kB), "route use 10.0.0.3 own");
}

TEST_F(Routes, OnlyLiveNodesMustDrain) {
  p_.report.drained = a_.report.drained = 7;
  b_.report.drained = 6;
  EXPECT_FALSE(supervisor::all_drained({p_, a_, b_}, 7));
  b_.current = false;
  EXPECT_TRUE(supervisor::all_drained({p_, a_, b_}, 7));
}

TEST_F(Routes, LateOrFrozenStandbysAreSkipped) {
  a_.vitals = behind(11);
  EXPECT_EQ(route(), "route use 10.0.0.1 10.0.0.3");
  b_.vitals->streams = false;
  EXPECT_EQ(route(), "route use 10.0.0.1 -");
  a_.vitals = behind(9);
  EXPECT_EQ(route(), "route use 10.0.0.1 own");
  a_.vitals->answers = false;
  b_.vitals.reset();
  EXPECT_EQ(route(), "route use 10.0.0.1 -");
}

TEST_F(Routes, ReadsGoOnWithoutPrimaryButNotOnOldData) {
  a_.vitals = behind(60);
  route();
  for (RouteNode* node : {&a_, &b_}) node->vitals->streams = false, node->vitals->lag_seconds.reset();
  EXPECT_EQ(route(""), "route wait - 10.0.0.3");
}

TEST_F(Routes, NearestReaderIsChosenAndKept) {
  a_.report.state = ServerState::kPrimary;
  p_ = {{kP, ServerState::kStandby}, false, true, behind(0), 50};
  EXPECT_EQ(route(kA), "route use own 10.0.0.3");
  b_.rtt_ms = 60;
  EXPECT_EQ(route(kA), "route use own 10.0.0.3");
}

TEST(Pools, OfAllNodesFitIntoMaxConnections) {
  for (std::uint64_t most = 25; most < 1000; most += 25) {
    for (std::uint64_t nodes = 1; nodes <= 9; ++nodes) {
      const std::uint64_t budget = pool_budget(most, nodes);
      EXPECT_LE(budget * nodes, most - 10);
    }
  }
}

TEST(Pools, LeaveOnlyAPrimaryThatIsInDoubt) {
  using Mode = ClientRoute::Mode;
  const ClientRoute used{Mode::kUse, kP};
  for (const ClientRoute& route : {ClientRoute{Mode::kCheck, kP}, {Mode::kWait, kP}, {Mode::kWait, ""}, {Mode::kUse, kA}})
    EXPECT_TRUE(leaves_primary(used, route));
  for (const ClientRoute& route : {used, {Mode::kCheck, ""}, {Mode::kHold, kP}}) EXPECT_FALSE(leaves_primary(used, route));
  for (const ClientRoute& route : {ClientRoute{Mode::kCheck, kP}, {Mode::kCheck, ""}, {Mode::kWait, kA}, {Mode::kHold, kA}})
    EXPECT_FALSE(leaves_primary(route, used));
}

TEST(Pools, PasswordsAreLookedUpThroughTheRouterWhileItIsUsed) {
  const auto ini = [](bool is_routed) { return pool_files({6432, {}, {1, is_routed}})["pgbouncer.ini"]; };
  EXPECT_NE(ini(true).find("fluxpg_logins = host=" FLUXPG_ROUTER_RUN " port=2 "), std::string::npos);
  EXPECT_NE(ini(false).find("fluxpg_logins = host=" FLUXPG_POOL_RUN " port=2 "), std::string::npos);
}

TEST(Pools, ConnectDirectlyOnlyWithoutTheRouter) {
  const auto ini = [](bool is_routed) { return pool_files({6432, {}, {1, is_routed}})["pgbouncer.ini"]; };
  EXPECT_NE(ini(true).find("control_socket =\n"), std::string::npos);
  EXPECT_NE(ini(false).find("control_socket = " FLUXPG_POOL_CONTROL "\n"), std::string::npos);
}

TEST(Pools, GatewayOfPublicHostIsRejectedBeforeItsNetwork) {
  const Trust trust{{"172.16.0.0/12", "203.0.113.9"}, "172.17.0.1", true, {"172.20.0.1", "203.0.113.7"}};
  EXPECT_TRUE(pool_files({6432, trust.rules()})["hba.conf"].ends_with(R"(
host all postgres 172.17.0.1/32 reject
host all postgres 127.0.0.0/8 scram-sha-256
host all postgres 172.20.0.1/32 reject
host all postgres 203.0.113.7/32 scram-sha-256
host all postgres 172.16.0.0/12 scram-sha-256
host all postgres 203.0.113.9/32 scram-sha-256
host all postgres 0.0.0.0/0 reject
hostssl all all 0.0.0.0/0 scram-sha-256
)"));
}

TEST(Pools, OnlyTrustedClientsAndTheHostNeedNoTls) {
  Trust trust{{"172.16.0.0/12"}, "172.17.0.1", true, {"172.20.0.1", "203.0.113.7"}};
  EXPECT_TRUE(pool_files({6432, {}, {}, trust.rules_without_tls()})["hba.conf"].ends_with(R"(
hostnossl all all 172.17.0.1/32 scram-sha-256
hostnossl all all 127.0.0.0/8 scram-sha-256
hostnossl all all 172.20.0.1/32 reject
hostnossl all all 203.0.113.7/32 scram-sha-256
hostnossl all all 172.16.0.0/12 scram-sha-256
hostnossl all all 0.0.0.0/0 reject
hostssl all all 0.0.0.0/0 scram-sha-256
)"));
  trust.networks = {"192.0.2.50/32"};
  EXPECT_FALSE(trust.rules_without_tls().front().trusted);
}

TEST(Pools, OnFluxOnlyTheAppIsTrusted) {
  const std::string routes =
      "Iface Destination Gateway Flags RefCnt Use Metric Mask\neth0 00000000 010017AC 0003 0 0 0 00000000\n"
      "eth0 000017AC 00000000 0001 0 0 0 00FFFFFF\n";
  Settings settings;
  EXPECT_TRUE(trust_of(settings, "10.0.0.1", routes).admits("192.168.1.1"));
  EXPECT_TRUE(trust_of(settings, "10.0.0.1", routes).admits("172.23.0.1"));
  settings.flux_node_host_ip = "203.0.113.7";
  const Trust trust = trust_of(settings, "203.0.113.7", routes);
  EXPECT_TRUE(trust.admits("172.23.0.5"));
  EXPECT_FALSE(trust.admits("172.23.0.1"));
  EXPECT_FALSE(trust.admits("192.168.1.1"));
}

TEST(SettingsTooLow, NameTheValueThatIsNeeded) {
  supervisor::health::Sample server;
  EXPECT_TRUE(settings_too_low(server, 100).empty()) << "PostgreSQL has not answered yet";
  server.max_connections = server.max_wal_senders = 300;
  server.max_replication_slots = 10;
  EXPECT_TRUE(settings_too_low(server, 5).empty());
  EXPECT_EQ(settings_too_low(server, 10).at(0).text,
            "max_replication_slots is 10, but 10 nodes need at least 20. A new node may fail to clone");
  server.max_replication_slots = 300;
  EXPECT_TRUE(settings_too_low(server, 40).empty());
  EXPECT_EQ(settings_too_low(server, 100).at(0).text,
            "max_connections is 300, but 100 nodes need at least 750. The sessions of each node's pool are limited to 2");
  EXPECT_EQ(pool_budget(750, 100), 6U);
}

}  // namespace
}  // namespace fluxpg::daemon
