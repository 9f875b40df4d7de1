#include "gossip/net/sockets.hpp"

#include <poll.h>
#include <zmq.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "base/check.hpp"

namespace fluxpg::net {

Context::Context(std::size_t max_sockets) : handle_(zmq_ctx_new()) {
  CHECK(handle_ != nullptr);
  zmq_ctx_set(handle_, ZMQ_MAX_SOCKETS, static_cast<int>(max_sockets));
  // Sockets drop unsent messages when they close, so closing never waits for a peer.
  zmq_ctx_set(handle_, ZMQ_BLOCKY, 0);
}

Context::~Context() {
  zmq_ctx_term(handle_);
}

Socket::Socket(const Context& context, int type) : handle_(zmq_socket(context.handle(), type)) {}

Socket::~Socket() {
  if (handle_ != nullptr)
    zmq_close(handle_);
}

Socket::Socket(Socket&& other) noexcept : handle_(std::exchange(other.handle_, nullptr)) {}

Socket& Socket::operator=(Socket&& other) noexcept {
  std::swap(handle_, other.handle_);
  quiet_ = other.quiet_ = false;
  return *this;
}

void Socket::set(int option, int value) {
  if (handle_ != nullptr)
    CHECK(zmq_setsockopt(handle_, option, &value, sizeof value) == 0);
}

void Socket::set(int option, std::string_view value) {
  if (handle_ != nullptr)
    CHECK(zmq_setsockopt(handle_, option, value.data(), value.size()) == 0);
}

void Socket::set_max_message(std::int64_t bytes) {
  if (handle_ != nullptr)
    CHECK(zmq_setsockopt(handle_, ZMQ_MAXMSGSIZE, &bytes, sizeof bytes) == 0);
}

int Socket::bind(const std::string& address) {
  return zmq_bind(handle_, address.c_str()) == 0 ? 0 : zmq_errno();
}
int Socket::connect(const std::string& address) {
  return zmq_connect(handle_, address.c_str()) == 0 ? 0 : zmq_errno();
}

std::string Socket::last_endpoint() const {
  char text[256] = "";
  std::size_t size = sizeof text;
  if (zmq_getsockopt(handle_, ZMQ_LAST_ENDPOINT, text, &size) != 0)
    return "";
  return text;
}

int Socket::descriptor() const {
  int fd = -1;
  std::size_t size = sizeof fd;
  CHECK(zmq_getsockopt(handle_, ZMQ_FD, &fd, &size) == 0);
  return fd;
}

int Socket::events() const {
  int events = 0;
  std::size_t size = sizeof events;
  if (handle_ == nullptr || zmq_getsockopt(handle_, ZMQ_EVENTS, &events, &size) != 0)
    return 0;
  quiet_ = (events & ZMQ_POLLIN) == 0;
  return events;
}

bool Socket::readable() const {
  return !quiet_ && (events() & ZMQ_POLLIN) != 0;
}
bool Socket::writable() const {
  return (events() & ZMQ_POLLOUT) != 0;
}

Sent Socket::send(const std::vector<std::string_view>& parts) {
  quiet_ = false;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const int flags = ZMQ_DONTWAIT | (i + 1 < parts.size() ? ZMQ_SNDMORE : 0);
    if (zmq_send(handle_, parts[i].data(), parts[i].size(), flags) < 0)
      return zmq_errno() == EHOSTUNREACH ? Sent::kNoRoute : Sent::kFull;
  }
  return Sent::kYes;
}

std::optional<std::vector<std::string>> Socket::receive(std::string* sender) {
  if (handle_ == nullptr || quiet_)
    return std::nullopt;
  std::vector<std::string> parts;
  bool more = true;
  while (more) {
    zmq_msg_t part;
    zmq_msg_init(&part);
    if (zmq_msg_recv(&part, handle_, ZMQ_DONTWAIT) < 0) {
      quiet_ = zmq_errno() == EAGAIN;
      zmq_msg_close(&part);
      // Only happens before the first part, because ZeroMQ delivers whole messages.
      return std::nullopt;
    }
    if (parts.size() < kMaxParts)
      parts.emplace_back(static_cast<const char*>(zmq_msg_data(&part)), zmq_msg_size(&part));
    more = zmq_msg_more(&part) != 0;
    if (const char* name = sender == nullptr ? nullptr : zmq_msg_gets(&part, "User-Id");
        name != nullptr)
      *sender = name;
    zmq_msg_close(&part);
  }
  return parts;
}

void wait_for(const std::vector<const Socket*>& sockets, int timeout_ms) {
  std::vector<pollfd> fds;
  for (const Socket* socket : sockets)
    fds.push_back({socket->descriptor(), POLLIN, 0});
  if (::poll(fds.data(), fds.size(), timeout_ms) <= 0)
    return;
  for (std::size_t i = 0; i < fds.size(); ++i) {
    if (fds[i].revents != 0)
      sockets[i]->wake();
  }
}

Monitor::Monitor(Context& context, Socket& watched, int events) {
  const std::string name = context.next_name();
  // Not MONITOR_STOPPED, because ZeroMQ would also send it when no socket receives it, and that
  // send can block.
  if (zmq_socket_monitor(watched.handle(), name.c_str(), events & ~ZMQ_EVENT_MONITOR_STOPPED) != 0)
    return;
  watched_ = watched.handle();
  events_ = Socket(context, ZMQ_PAIR);
  events_.set(ZMQ_RCVHWM, 0);
  if (events_ && events_.connect(name) != 0)
    events_ = Socket();
}

Monitor::~Monitor() {
  if (watched_ != nullptr)
    zmq_socket_monitor(watched_, nullptr, 0);
}

Monitor::Monitor(Monitor&& other) noexcept
    : watched_(std::exchange(other.watched_, nullptr)), events_(std::move(other.events_)) {}

Monitor& Monitor::operator=(Monitor&& other) noexcept {
  std::swap(watched_, other.watched_);
  events_ = std::move(other.events_);
  return *this;
}

std::optional<int> Monitor::next() {
  const auto parts = events_.receive();
  // The first frame has 16 bits of event and 32 bits of value. The second one has the address.
  if (!parts || parts->front().size() != 6)
    return std::nullopt;
  std::uint16_t event = 0;
  std::memcpy(&event, parts->front().data(), sizeof event);
  return event;
}

}  // namespace fluxpg::net
