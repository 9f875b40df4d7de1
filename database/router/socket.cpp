// epoll tells only of changes. So a socket remembers whether it can be read and written, until a
// call shows that it no longer can.
#include "database/router/socket.hpp"

#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cassert>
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

void Socket::adopt(Descriptor descriptor) {
  assert(!descriptor_ && descriptor);
  descriptor_ = std::move(descriptor);
  is_writable_ = true;
  watch(epoll_, EPOLL_CTL_ADD, descriptor_.get(), tag_, false);
}

bool Socket::listen(const std::string& path) {
  const sockaddr_un address = address_of(path);
  Descriptor made(::socket(AF_UNIX, SOCK_STREAM | kFlags, 0));
  ::unlink(path.c_str());
  if (::bind(made.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0)
    return false;
  if (::listen(made.get(), SOMAXCONN) != 0)
    return false;
  adopt(std::move(made));
  return true;
}

Descriptor Socket::accept() {
  return Descriptor(::accept4(descriptor_.get(), nullptr, nullptr, kFlags));
}

bool Socket::follow(const Link& link, const std::string& path) {
  const auto before = std::exchange(link_, link.number);
  if (before == link.number)
    return true;
  close();
  if (!link.is_open())
    return true;
  const sockaddr_un address = address_of(path);
  Descriptor made(::socket(AF_UNIX, SOCK_STREAM | kFlags, 0));
  if (!made)
    return false;
  // A Unix socket connects at once, or not at all.
  if (::connect(made.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0)
    return false;
  adopt(std::move(made));
  return true;
}

void Socket::close() {
  descriptor_ = Descriptor();
  is_readable_ = false;
  is_writable_ = false;
  has_hung_up_ = false;
  awaits_room_ = false;
}

void Socket::take_events(std::uint32_t events) {
  if (!descriptor_)
    return;
  if ((events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0)
    has_hung_up_ = true;
  if (has_hung_up_ || (events & EPOLLIN) != 0)
    is_readable_ = true;
  if (has_hung_up_ || (events & EPOLLOUT) != 0)
    is_writable_ = true;
}

std::optional<Bytes> Socket::receive() {
  static char buffer[Session::kChunk];
  if (!is_readable_)
    return Bytes();
  const ssize_t size = ::recv(descriptor_.get(), buffer, sizeof(buffer), 0);
  if (size == 0 || (size < 0 && errno != EAGAIN))
    return std::nullopt;
  // After a short read, only the end of the connection can be left without a new event.
  is_readable_ = size == sizeof(buffer) || (has_hung_up_ && size > 0);
  return Bytes(buffer, size < 0 ? 0 : static_cast<std::size_t>(size));
}

bool Socket::send(std::string& bytes) {
  if (bytes.empty() || !is_writable_)
    return false;
  const ssize_t size = ::send(descriptor_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  std::size_t gone = 0;
  if (size >= 0)
    gone = static_cast<std::size_t>(size);
  else if (errno != EAGAIN)
    gone = bytes.size();
  drop_front(bytes, gone);
  is_writable_ = bytes.empty();
  if (!is_writable_ || awaits_room_) {
    awaits_room_ = !is_writable_;
    watch(epoll_, EPOLL_CTL_MOD, descriptor_.get(), tag_, awaits_room_);
  }
  return gone > 0;
}

}  // namespace fluxpg::router
