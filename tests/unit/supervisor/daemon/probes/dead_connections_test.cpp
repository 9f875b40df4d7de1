#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>

#include "supervisor/core/postgres/routing/pool.hpp"
#include "supervisor/daemon/probes/network/tcp_connections.hpp"

namespace fluxpg::daemon {
namespace {

constexpr const char* kNode = "198.18.0.12";
constexpr const char* kClient = "198.18.0.99";
constexpr auto kHaproxy = TcpConnection::Owner::kHaproxy;
constexpr auto kEtcd = TcpConnection::Owner::kOther;
constexpr TcpSilence kIgnoresData{seconds(14), seconds(2), true, 0};

bool is_found_dead(const TcpConnection& connection, std::vector<TcpConnection> others = {}) {
  others.push_back(connection);
  const auto is_it = [&](const TcpConnection& each) { return each.own_port == connection.own_port && each.peer == connection.peer; };
  return std::ranges::count_if(supervisor::dead_connections(others, {kNode}), is_it) == 1;
}

TEST(DeadConnections, IgnoreDataOrProbes) {
  EXPECT_TRUE(has_stopped_answering(kIgnoresData));
  EXPECT_TRUE(has_stopped_answering({seconds(14), seconds(60), false, 3}));
  EXPECT_FALSE(has_stopped_answering({seconds(12), seconds(2), true, 3})) << "too early";
}

TEST(DeadConnections, SlowReaderIsNone) {
  EXPECT_FALSE(has_stopped_answering({seconds(100), seconds(900), false, 0})) << "it has no room";
  EXPECT_FALSE(has_stopped_answering({seconds(100), seconds(900), false, 2})) << "one question was lost, and the next is on its way";
  EXPECT_FALSE(has_stopped_answering({seconds(100), milliseconds(100'060), true, 0})) << "it has dropped data, and said so";
  EXPECT_FALSE(has_stopped_answering({seconds(100), milliseconds(30), true, 0})) << "that data is just being repeated";
}

TEST(DeadConnections, SlowLinkIsNone) {
  EXPECT_FALSE(has_stopped_answering({seconds(5), seconds(1), true, 0})) << "data is always on its way, and some is acknowledged";
}

TEST(DeadConnections, MayLeadEitherWay) {
  const TcpConnection live{40001, {kNode, 8008}, kHaproxy, {seconds(1)}};
  const TcpConnection dropped{40002, {kNode, 8008}, kHaproxy, kIgnoresData};
  EXPECT_TRUE(is_found_dead(dropped, {live}));
  EXPECT_FALSE(is_found_dead(live, {dropped}));
  EXPECT_TRUE(is_found_dead({5433, {kClient, 1}, kHaproxy, kIgnoresData}));
}

TEST(DeadConnections, OfOtherProgramsAreLeftToThem) { EXPECT_FALSE(is_found_dead({2380, {kClient, 1}, kEtcd, kIgnoresData})); }

TEST(DeadConnections, NodeMustTalkOnSomeConnection) {
  const TcpConnection stalled{5433, {kNode, 1}, kHaproxy, {seconds(100), seconds(900), false, 0}};
  EXPECT_FALSE(is_found_dead(stalled, {{2380, {kNode, 2}, kEtcd, {seconds(1)}}}));
  EXPECT_TRUE(is_found_dead(stalled, {{2380, {kNode, 2}, kEtcd, {seconds(14)}}, {2380, {kClient, 2}, kEtcd, {seconds(1)}}}));
}

TEST(DeadConnections, KernelListsAConnection) {
  sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  auto* any = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof(address);
  const int server = ::socket(AF_INET, SOCK_STREAM, 0), client = ::socket(AF_INET, SOCK_STREAM, 0);
  ASSERT_TRUE(::bind(server, any, size) == 0 && ::listen(server, 1) == 0 && ::getsockname(server, any, &size) == 0);
  ASSERT_EQ(::connect(client, any, size), 0);
  const auto all = tcp_connections();
  ::close(client);
  ::close(server);
  ASSERT_TRUE(all) << all.error();
  const Endpoint peer{"127.0.0.1", ntohs(address.sin_port)};
  ASSERT_EQ(std::ranges::count(*all, peer, &TcpConnection::peer), 1);
  EXPECT_EQ(std::ranges::find(*all, peer, &TcpConnection::peer)->owner, TcpConnection::Owner::kOther);
}

}  // namespace
}  // namespace fluxpg::daemon
