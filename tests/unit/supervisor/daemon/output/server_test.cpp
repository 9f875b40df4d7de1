#include "base/http/server.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <unistd.h>

namespace fluxpg::http {
namespace {

using testing::EndsWith;
using testing::StartsWith;

// Client and server share one thread, so a server that waits for a client would hang the test.
class HttpServer : public testing::Test {
 protected:
  static constexpr std::size_t kHuge = 16 << 20;
  ~HttpServer() override {
    for (const int fd : sockets) ::close(fd);
  }
  int begin(const std::string& bytes) {
    const int fd = sockets.emplace_back(::socket(AF_INET, SOCK_STREAM, 0));
    const sockaddr_in to{AF_INET, htons(server->port()), {htonl(INADDR_LOOPBACK)}, {}};
    EXPECT_EQ(::connect(fd, reinterpret_cast<const sockaddr*>(&to), sizeof(to)), 0);
    ::send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    return fd;
  }
  // Like the daemon, it serves only when the descriptor says so.
  bool serve_if_ready(int milliseconds) {
    pollfd wait{server->descriptor(), POLLIN, 0};
    if (::poll(&wait, 1, milliseconds) != 1) return false;
    server->serve({});
    return true;
  }
  std::string finish(int fd) {
    std::string answer, part(1 << 20, ' ');
    while (true) {
      serve_if_ready(1);
      const ssize_t count = ::recv(fd, part.data(), part.size(), MSG_DONTWAIT);
      if (count == 0 || (count < 0 && errno != EAGAIN)) return answer;
      if (count > 0) answer.append(part, 0, static_cast<std::size_t>(count));
    }
  }
  std::string ask(const std::string& head) { return finish(begin(head + "\r\n\r\n")); }
  static Page echo(const Visit& visit) {
    if (visit.path == "/fails") throw std::runtime_error("broken");
    return {200, visit.path == "/huge" ? std::string(kHuge, 'x') : visit.path + "|" + visit.host};
  }

  bool admitted = true;
  std::vector<int> sockets;
  std::unique_ptr<Server> server = Server::open({"127.0.0.1", 0}, echo, [this](const std::string&) { return admitted; }).value();
};

TEST_F(HttpServer, AnswersGetAndHeadPlainly) {
  EXPECT_THAT(ask("GET /a%20b?q=1 HTTP/1.1\r\nhost: h:1\r\nAccept-Encoding: gzip, br\r\nRange: bytes=0-1"), EndsWith("\r\n\r\n/a b|h:1"));
  EXPECT_THAT(ask("GET / HTTP/1.1\r\nHost: a\r\nHost: b"), EndsWith("/|"));
  EXPECT_THAT(ask("HEAD / HTTP/1.0"), testing::AllOf(StartsWith("HTTP/1.1 200"), EndsWith("\r\n\r\n")));
}

TEST_F(HttpServer, SurvivesItsHandler) {
  EXPECT_THAT(ask("GET /fails HTTP/1.0"), StartsWith("HTTP/1.1 500"));
  EXPECT_THAT(ask("GET / HTTP/1.0"), StartsWith("HTTP/1.1 200"));
}

TEST_F(HttpServer, RefusesBadRequestsAndStrangers) {
  EXPECT_THAT(ask("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 99"), StartsWith("HTTP/1.1 405"));
  EXPECT_THAT(ask("GET / nonsense"), StartsWith("HTTP/1.1 400"));
  EXPECT_THAT(ask("GET / HTTP/1.0\r\nCookie: a=" + std::string(Server::kMaxHeadBytes / 2, 'x')), StartsWith("HTTP/1.1 200"));
  EXPECT_THAT(ask("GET / HTTP/1.0\r\nCookie: a=" + std::string(2 * Server::kMaxHeadBytes, 'x')), StartsWith("HTTP/1.1 431"));
  admitted = false;
  EXPECT_EQ(ask("GET / HTTP/1.0"), "");
}

TEST_F(HttpServer, SlowClientsDelayNoOther) {
  for (std::size_t i = 0; i < 3 * Server::kMaxClients; ++i) begin(i % 2 == 0 ? "" : "GET / HT");
  const int slow_reader = begin("GET /huge HTTP/1.0\r\n\r\n");
  EXPECT_THAT(ask("GET / HTTP/1.0"), StartsWith("HTTP/1.1 200"));
  EXPECT_EQ(finish(sockets.front()), "");
  EXPECT_GT(finish(slow_reader).size(), kHuge);
}

TEST_F(HttpServer, IdleServerWakesNobody) {
  EXPECT_THAT(ask("GET / HTTP/1.0"), StartsWith("HTTP/1.1 200"));
  begin("GET / HT");
  for (int round = 0; serve_if_ready(200); ++round) ASSERT_LT(round, 10);
}

TEST_F(HttpServer, DoesNotShareItsPort) {
  EXPECT_EQ(Server::open({"127.0.0.1", server->port()}, echo).error_or(""), "Address already in use");
}

TEST(ListenEndpoint, IsLoopbackUnlessItSaysOtherwise) {
  EXPECT_EQ(to_text(listen_endpoint("9187").value()), "127.0.0.1:9187");
  EXPECT_EQ(to_text(listen_endpoint(":9187").value()), "0.0.0.0:9187");
  for (const char* bad : {"", "x", "70000", "-1", "1.2.3.4", "[::1]:80"}) EXPECT_FALSE(listen_endpoint(bad).has_value()) << bad;
}

}  // namespace
}  // namespace fluxpg::http
