#include "database/router/socket.hpp"

#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "database/router/core/session.hpp"

namespace fluxpg::router {

namespace {

constexpr int kFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

sockaddr_un address_of(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof(address.sun_path) - 1);
  return address;
}

// A Unix socket tells of room each time that its peer reads, which would double the wake-ups.
void watch(int epoll, int operation, int descriptor, std::uint64_t tag, bool for_room) {
  epoll_event event{EPOLLIN | EPOLLRDHUP | EPOLLET | (for_room ? EPOLLOUT : 0U), {.u64 = tag}};
  ::epoll_ctl(epoll, operation, descriptor, &event);
}

}  // namespace

void Socket::adopt(int descriptor) {
  descriptor_ = descriptor;
  is_writable_ = true;
  watch(epoll_, EPOLL_CTL_ADD, descriptor_, tag_, false);
}

bool Socket::listen(const std::string& path) {
  const sockaddr_un address = address_of(path);
  const int made = ::socket(AF_UNIX, SOCK_STREAM | kFlags, 0);
  ::unlink(path.c_str());
  const bool listens = ::bind(made, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0 && ::listen(made, SOMAXCONN) == 0;
  if (listens) adopt(made);
  return listens;
}

int Socket::accept() { return ::accept4(descriptor_, nullptr, nullptr, kFlags); }

bool Socket::follow(const Link& link, const std::string& path) {
  if (std::exchange(link_, link.number) == link.number) return true;
  close();
  if (link.number == 0) return true;
  const sockaddr_un address = address_of(path);
  descriptor_ = ::socket(AF_UNIX, SOCK_STREAM | kFlags, 0);
  const bool is_open = ::connect(descriptor_, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0;
  is_open ? adopt(descriptor_) : close();
  return is_open;
}

void Socket::close() {
  if (descriptor_ >= 0) ::close(std::exchange(descriptor_, -1));
  is_readable_ = is_writable_ = has_hung_up_ = awaits_room_ = false;
}

void Socket::take_events(std::uint32_t events) {
  if (descriptor_ < 0) return;
  has_hung_up_ = has_hung_up_ || (events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0;
  is_readable_ = is_readable_ || has_hung_up_ || (events & EPOLLIN) != 0;
  is_writable_ = is_writable_ || has_hung_up_ || (events & EPOLLOUT) != 0;
}

std::optional<Bytes> Socket::receive() {
  static char buffer[Session::kChunk];
  if (!is_readable_) return Bytes();
  const ssize_t size = ::recv(descriptor_, buffer, sizeof(buffer), 0);
  if (size == 0 || (size < 0 && errno != EAGAIN)) return std::nullopt;
  is_readable_ = size == sizeof(buffer) || (has_hung_up_ && size > 0);
  return Bytes(buffer, size < 0 ? 0 : static_cast<std::size_t>(size));
}

bool Socket::send(std::string& bytes) {
  if (bytes.empty() || !is_writable_) return false;
  const ssize_t size = ::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  const std::size_t gone = size >= 0 ? static_cast<std::size_t>(size) : errno == EAGAIN ? 0 : bytes.size();
  drop_front(bytes, gone);
  is_writable_ = bytes.empty();
  if (!is_writable_ || awaits_room_) watch(epoll_, EPOLL_CTL_MOD, descriptor_, tag_, awaits_room_ = !is_writable_);
  return gone > 0;
}

}  // namespace fluxpg::router
