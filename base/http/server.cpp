// libmicrohttpd reads and writes, without a thread of its own. Its own limits would let slow
// clients keep all connections, so this file closes the oldest and the overdue ones.
#include "base/http/server.hpp"

#include <arpa/inet.h>
#include <strings.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>

#include "base/check.hpp"
#include "base/descriptor.hpp"
#include "base/http/microhttpd.hpp"

namespace fluxpg::http {

namespace {

// Empty if there is none, or several.
std::string host_of(MHD_Connection* connection) {
  using Hosts = std::vector<std::string>;
  const auto note = [](void* found, MHD_ValueKind, const char* name, const char* value) {
    if (::strcasecmp(name, MHD_HTTP_HEADER_HOST) == 0)
      static_cast<Hosts*>(found)->emplace_back(value);
    return MHD_YES;
  };
  Hosts hosts;
  MHD_get_connection_values(connection, MHD_HEADER_KIND, note, &hosts);
  return hosts.size() == 1 ? hosts.front() : "";
}

class PollingServer final : public Server {
 public:
  PollingServer(Handler handler, Admits admits)
      : handler_(std::move(handler)), admits_(std::move(admits)) {}

  Expected<void, std::string> open(const Endpoint& where) {
    // The library must accept more clients than we keep, or the oldest would never be closed.
    auto listener = listen(
        where, MHD_USE_EPOLL, {on_request, on_accept, this},
        {{MHD_OPTION_NOTIFY_CONNECTION, reinterpret_cast<std::intptr_t>(on_connection), this},
         {MHD_OPTION_CONNECTION_LIMIT, 2 * kMaxClients, nullptr},
         {MHD_OPTION_CONNECTION_MEMORY_LIMIT, 2 * kMaxHeadBytes, nullptr}});
    if (!listener)
      return unexpected(listener.error());
    listener_ = std::move(*listener);
    const int sockets = MHD_get_daemon_info(listener_.get(), MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
    for (const int fd : {sockets, timer_.get()}) {
      epoll_event event{EPOLLIN, {}};
      if (::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, fd, &event) != 0)
        return unexpected(std::string(std::strerror(errno)));
    }
    return {};
  }

  std::uint16_t port() const override { return port_of(listener_); }
  int descriptor() const override { return epoll_.get(); }

  void serve(Duration wait) override {
    epoll_event event{};
    const std::int64_t limit = std::clamp<std::int64_t>(to_ms(wait), 0, to_ms(kClientDeadline));
    ::epoll_wait(epoll_.get(), &event, 1, static_cast<int>(limit));
    // One round per call, so that many requests do not keep the caller from its other work.
    MHD_run(listener_.get());
    while (oldest_must_go()) {
      ::shutdown(clients_.front().socket, SHUT_RDWR);  // the library notices, and closes it
      clients_.pop_front();
    }
    set_timer();
  }

 private:
  using Clock = std::chrono::steady_clock;
  struct Visitor {
    int socket = -1;
    Clock::time_point deadline = Clock::now() + kClientDeadline;
  };

  bool oldest_must_go() const {
    if (clients_.empty())
      return false;
    return clients_.size() > kMaxClients || clients_.front().deadline <= Clock::now();
  }

  // No socket tells of work that a round has left over, or of a deadline. Without either, the timer
  // is off.
  void set_timer() {
    MHD_UNSIGNED_LONG_LONG unused = 0;
    itimerspec when{};
    if (MHD_get_timeout(listener_.get(), &unused) == MHD_YES) {
      when.it_value.tv_nsec = 1;  // we have given the library no timeouts, so it means "at once"
    } else if (!clients_.empty()) {
      const auto left = std::chrono::ceil<seconds>(clients_.front().deadline - Clock::now());
      when.it_value.tv_sec = std::max(left, seconds(1)).count();
    }
    CHECK(::timerfd_settime(timer_.get(), 0, &when, nullptr) == 0);
  }

  Page page_for(std::string_view method, const Visit& visit) const {
    if (method != "GET" && method != "HEAD")
      return {.status = 405,
              .body = "Only GET and HEAD are allowed.\n",
              .headers = {{"Allow", "GET, HEAD"}}};
    try {
      return handler_(visit);
    } catch (const std::exception&) {
      return {.status = 500};  // a page that fails must not end the program that serves it
    }
  }

  // Answers as soon as the headers are there, so no body is ever read.
  static MHD_Result on_request(void* self, MHD_Connection* connection, const char* path,
                               const char* method, const char*, const char*, std::size_t*, void**) {
    Page page = static_cast<PollingServer*>(self)->page_for(method, {path, host_of(connection)});
    page.headers["Connection"] = "close";
    return respond(connection, page);
  }

  static MHD_Result on_accept(void* self, const sockaddr* peer, socklen_t) {
    const Admits& admits = static_cast<PollingServer*>(self)->admits_;
    const in_addr address = reinterpret_cast<const sockaddr_in*>(peer)->sin_addr;
    return !admits || admits(::inet_ntoa(address)) ? MHD_YES : MHD_NO;
  }

  static void on_connection(void* self, MHD_Connection* connection, void**,
                            MHD_ConnectionNotificationCode what) {
    auto& clients = static_cast<PollingServer*>(self)->clients_;
    const int socket =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    if (what == MHD_CONNECTION_NOTIFY_STARTED) {
      clients.push_back({socket});
    } else {
      std::erase_if(clients, [socket](const Visitor& client) { return client.socket == socket; });
    }
  }

  Handler handler_;
  Admits admits_;
  Descriptor epoll_{::epoll_create1(EPOLL_CLOEXEC)};
  Descriptor timer_{::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC)};
  std::deque<Visitor> clients_;                  // the oldest first
  Listener listener_{nullptr, MHD_stop_daemon};  // the last, because its end calls on_connection()
};

}  // namespace

Expected<std::unique_ptr<Server>, std::string> Server::open(const Endpoint& where, Handler handler,
                                                            Admits admits) {
  auto server = std::make_unique<PollingServer>(std::move(handler), std::move(admits));
  if (const auto opened = server->open(where); !opened)
    return unexpected(opened.error());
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
