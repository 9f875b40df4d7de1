#include "base/http/server.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <unistd.h>

#include "base/http/messages.hpp"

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
  std::string finish(int fd) {
    std::string answer, part(1 << 20, ' ');
    while (true) {
      server->serve(milliseconds(1));
      const ssize_t count = ::recv(fd, part.data(), part.size(), MSG_DONTWAIT);
      if (count == 0 || (count < 0 && errno != EAGAIN)) return answer;
      if (count > 0) answer.append(part, 0, static_cast<std::size_t>(count));
    }
  }
  std::string ask(const std::string& head) { return finish(begin(head + "\r\n\r\n")); }
  static Page echo(Visit visit) {
    return {200, visit.path == "/huge" ? std::string(kHuge, 'x') : visit.path + "|" + visit.query["q"] + "|" + visit.host};
  }

  bool admitted = true;
  std::vector<int> sockets;
  std::unique_ptr<Server> server = Server::open({"127.0.0.1", 0}, echo, [this](const std::string&) { return admitted; }).value();
};

TEST_F(HttpServer, AnswersGetAndHeadPlainly) {
  EXPECT_THAT(ask("GET /a%20b?q=1 HTTP/1.1\r\nhost: h:1\r\nAccept-Encoding: gzip, br\r\nRange: bytes=0-1"), EndsWith("\r\n\r\n/a b|1|h:1"));
  EXPECT_THAT(ask("GET / HTTP/1.1\r\nHost: a\r\nHost: b"), EndsWith("/||"));
  EXPECT_THAT(ask("HEAD / HTTP/1.0"), testing::AllOf(StartsWith("HTTP/1.1 200"), EndsWith("\r\n\r\n")));
}

TEST(HttpAnswer, DecodesQueryAndSurvivesItsHandler) {
  Visit seen;
  const auto note = [&seen](const Visit& visit) {
    seen = visit;
    return Page{.body = "four"};
  };
  EXPECT_EQ(answer_to("GET /a+%2?x=1+%2B&y&x=2&&z=%00= HTTP/1.1\r\nHOST:\t h \r\n\r\nHost: body", "", note),
            "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 4\r\nContent-Type: text/plain; charset=utf-8\r\n\r\nfour");
  EXPECT_EQ(seen.path, "/a+%2");
  EXPECT_EQ(seen.query, (std::map<std::string, std::string>{{"x", "1 +"}, {"y", ""}, {"z", std::string("\0=", 2)}}));
  EXPECT_EQ(seen.host, "h");
  EXPECT_THAT(answer_to("GET / HTTP/1.1 x\r\n\r\n", "", note), StartsWith("HTTP/1.1 400"));
  const auto fails = [](const Visit&) -> Page { throw std::runtime_error("broken"); };
  EXPECT_THAT(answer_to("GET / HTTP/1.1\r\n\r\n", "", fails), StartsWith("HTTP/1.1 500"));
}

TEST_F(HttpServer, RefusesBadRequestsAndStrangers) {
  EXPECT_THAT(ask("POST / HTTP/1.1\r\nContent-Length: 99"), StartsWith("HTTP/1.1 405"));
  EXPECT_THAT(ask("nonsense"), StartsWith("HTTP/1.1 400"));
  EXPECT_EQ(ask(std::string(Server::kMaxHeadBytes, 'x')), "");
  admitted = false;
  EXPECT_EQ(ask("GET / HTTP/1.1"), "");
}

TEST_F(HttpServer, SlowClientsDelayNoOther) {
  for (std::size_t i = 0; i < 3 * Server::kMaxClients; ++i) begin(i % 2 == 0 ? "" : "GET / HT");
  const int slow_reader = begin("GET /huge HTTP/1.1\r\n\r\n");
  EXPECT_THAT(ask("GET / HTTP/1.1"), StartsWith("HTTP/1.1 200"));
  EXPECT_EQ(finish(sockets.front()), "");
  EXPECT_GT(finish(slow_reader).size(), kHuge);
}

TEST_F(HttpServer, DoesNotShareItsPort) { EXPECT_FALSE(Server::open({"127.0.0.1", server->port()}, echo).has_value()); }

TEST(ListenEndpoint, IsLoopbackUnlessItSaysOtherwise) {
  EXPECT_EQ(to_text(listen_endpoint("9187").value()), "127.0.0.1:9187");
  EXPECT_EQ(to_text(listen_endpoint(":9187").value()), "0.0.0.0:9187");
  for (const char* bad : {"", "x", "70000", "-1", "1.2.3.4", "[::1]:80"}) EXPECT_FALSE(listen_endpoint(bad).has_value()) << bad;
}

}  // namespace
}  // namespace fluxpg::http
