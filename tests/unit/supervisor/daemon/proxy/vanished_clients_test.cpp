#include "supervisor/daemon/proxy/vanished_clients.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>

namespace fluxpg::daemon {
namespace {

constexpr const char* kNode = "198.18.0.12";
constexpr const char* kClient = "198.18.0.99";

bool has_vanished(const TcpConnection& connection, std::vector<TcpConnection> others = {}) {
  others.push_back(connection);
  return vanished_clients(others, {5433}, {kNode}).contains(to_text(connection.peer));
}

TEST(VanishedClients, IgnoreDataOrProbes) {
  EXPECT_TRUE(has_vanished({5433, {kClient, 1}, seconds(14), seconds(2), true, 0}));
  EXPECT_TRUE(has_vanished({5433, {kClient, 1}, seconds(14), seconds(60), false, 3}));
  EXPECT_FALSE(has_vanished({5433, {kClient, 1}, seconds(12), seconds(2), true, 3})) << "too early";
  EXPECT_FALSE(has_vanished({2380, {kClient, 1}, seconds(14), seconds(2), true, 3})) << "not SQL";
}

TEST(VanishedClients, SlowReaderIsNone) {
  EXPECT_FALSE(has_vanished({5433, {kClient, 1}, seconds(100), seconds(900), false, 0})) << "it has no room";
  EXPECT_FALSE(has_vanished({5433, {kClient, 1}, seconds(100), seconds(900), false, 2}))
      << "one question was lost, and the next is on its way";
  EXPECT_FALSE(has_vanished({5433, {kClient, 1}, seconds(100), milliseconds(100'060), true, 0})) << "it has dropped data, and said so";
  EXPECT_FALSE(has_vanished({5433, {kClient, 1}, seconds(100), milliseconds(30), true, 0})) << "that data is just being repeated";
}

TEST(VanishedClients, NodeMustTalkOnSomeConnection) {
  const TcpConnection stalled{5433, {kNode, 1}, seconds(100), seconds(900), false, 0};
  EXPECT_FALSE(has_vanished(stalled, {{2380, {kNode, 2}, seconds(1)}}));
  EXPECT_TRUE(has_vanished(stalled, {{2380, {kNode, 2}, seconds(14)}, {2380, {kClient, 2}, seconds(1)}}));
}

TEST(VanishedClients, KernelListsAConnection) {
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
  EXPECT_EQ(std::ranges::count(*all, Endpoint{"127.0.0.1", ntohs(address.sin_port)}, &TcpConnection::peer), 1);
}

}  // namespace
}  // namespace fluxpg::daemon
