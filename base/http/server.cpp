// The usual libraries give each client a thread, for as long as the client likes. This server has
// none.
#include "base/http/server.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <list>

#include "base/descriptor.hpp"
#include "base/http/messages.hpp"

namespace fluxpg::http {

namespace {

class PollingServer final : public Server {
 public:
  PollingServer(Handler handler, Admits admits)
      : handler_(std::move(handler)), admits_(std::move(admits)) {}

  // Sets errno if it fails.
  bool listen(sockaddr_in address) {
    const int fd = listener_.get();
    const int yes = 1;
    socklen_t size = sizeof(address);
    auto* any = reinterpret_cast<sockaddr*>(&address);
    if (::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes)) != 0 ||
        ::bind(fd, any, size) != 0)
      return false;
    if (::listen(fd, SOMAXCONN) != 0 || ::getsockname(fd, any, &size) != 0)
      return false;
    port_ = ntohs(address.sin_port);
    return watch(EPOLL_CTL_ADD, fd, EPOLLIN);
  }

  std::uint16_t port() const override { return port_; }
  int descriptor() const override { return epoll_.get(); }

  void serve(Duration wait) override {
    // One event per call, so that many requests do not keep the caller from its other work. epoll
    // takes turns among the sockets.
    epoll_event event{};
    const int limit =
        static_cast<int>(std::clamp<std::int64_t>(to_ms(wait), 0, to_ms(kClientDeadline)));
    const int ready = ::epoll_wait(epoll_.get(), &event, 1, limit) == 1 ? event.data.fd : -1;
    if (ready == listener_.get())
      accept();
    const auto client =
        std::find_if(clients_.begin(), clients_.end(),
                     [ready](const Connection& c) { return c.socket.get() == ready; });
    if (client != clients_.end() && !(client->out.empty() ? read(*client) : write(*client)))
      drop(client);
    while (clients_.size() > kMaxClients ||
           (!clients_.empty() && clients_.front().deadline < Clock::now()))
      drop(clients_.begin());
  }

 private:
  using Clock = std::chrono::steady_clock;
  struct Connection {
    Connection(int fd, std::string address) : socket(fd), from(std::move(address)) {}
    Descriptor socket;
    std::string from;
    Clock::time_point deadline = Clock::now() + kClientDeadline;
    std::string in;
    std::string out;
  };

  bool watch(int how, int fd, std::uint32_t events) const {
    epoll_event event{events, {.fd = fd}};
    return ::epoll_ctl(epoll_.get(), how, fd, &event) == 0;
  }

  void drop(std::list<Connection>::iterator client) {
    // A child between fork and exec would keep it in the set.
    watch(EPOLL_CTL_DEL, client->socket.get(), 0);
    clients_.erase(client);
  }

  void accept() {
    sockaddr_in peer{};
    socklen_t size = sizeof(peer);
    const int fd = ::accept4(listener_.get(), reinterpret_cast<sockaddr*>(&peer), &size,
                             SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0)
      return;
    std::array<char, INET_ADDRSTRLEN> text{};
    const Connection& client = clients_.emplace_back(
        fd, ::inet_ntop(AF_INET, &peer.sin_addr, text.data(), INET_ADDRSTRLEN));
    if ((admits_ && !admits_(client.from)) || !watch(EPOLL_CTL_ADD, fd, EPOLLIN))
      clients_.pop_back();
  }

  // These two return false when the connection is over.
  bool read(Connection& client) {
    std::array<char, kMaxHeadBytes> buffer;
    const ssize_t count =
        ::read(client.socket.get(), buffer.data(), buffer.size() - client.in.size());
    if (count <= 0)
      return count < 0 && errno == EAGAIN;
    client.in.append(buffer.data(), static_cast<std::size_t>(count));
    if (client.in.find("\r\n\r\n") == std::string::npos)
      return client.in.size() < kMaxHeadBytes;
    client.out = answer_to(client.in, client.from, handler_);
    return write(client) && watch(EPOLL_CTL_MOD, client.socket.get(), EPOLLOUT);
  }

  static bool write(Connection& client) {
    const ssize_t count =
        ::send(client.socket.get(), client.out.data(), client.out.size(), MSG_NOSIGNAL);
    if (count < 0)
      return errno == EAGAIN;
    return !client.out.erase(0, static_cast<std::size_t>(count)).empty();
  }

  Handler handler_;
  Admits admits_;
  Descriptor epoll_{::epoll_create1(EPOLL_CLOEXEC)};
  Descriptor listener_{::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  std::uint16_t port_ = 0;
  std::list<Connection> clients_;  // the oldest first
};

}  // namespace

Expected<std::unique_ptr<Server>, std::string> Server::open(const Endpoint& where, Handler handler,
                                                            Admits admits) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(where.port);
  if (::inet_pton(AF_INET, where.address.c_str(), &address.sin_addr) != 1)
    return unexpected(std::string("Not an IPv4 address"));
  auto server = std::make_unique<PollingServer>(std::move(handler), std::move(admits));
  if (!server->listen(address))
    return unexpected(std::string(std::strerror(errno)));
  return std::unique_ptr<Server>(std::move(server));
}

Expected<Endpoint, std::string> listen_endpoint(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  std::string address = colon == std::string::npos ? "localhost" : text.substr(0, colon);
  if (address == "localhost")
    address = "127.0.0.1";
  if (address.empty())
    address = "0.0.0.0";
  const std::string port = colon == std::string::npos ? text : text.substr(colon + 1);
  if (port == "0" && is_ipv4(address))
    return Endpoint{address, 0};
  if (const auto endpoint = endpoint_from_text(address + ":" + port))
    return *endpoint;
  return unexpected(
      "--listen needs a port, or an IPv4 address and a port as in 0.0.0.0:9000, but got \"" + text +
      "\".");
}

}  // namespace fluxpg::http
