#include "supervisor/daemon/output/status/status_socket.hpp"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

namespace {

Descriptor unix_socket() {
  return Descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
}

const sockaddr* as_address(const sockaddr_un& address) {
  return reinterpret_cast<const sockaddr*>(&address);
}

// True if a daemon listens on the socket. EAGAIN means that its queue of new clients is full.
bool somebody_answers(const sockaddr_un& address) {
  const Descriptor fd = unix_socket();
  return ::connect(fd.get(), as_address(address), sizeof(address)) == 0 || errno == EAGAIN;
}

bool would_block() {
  return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR;
}

}  // namespace

Expected<std::unique_ptr<StatusSocket>, std::string> StatusSocket::open(const std::string& path,
                                                                        Handler handler) {
  const auto failed = [&] {
    return unexpected("The status socket " + path + " cannot be opened: " + std::strerror(errno) +
                      ".");
  };
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof(address.sun_path)) {
    return unexpected("The status socket " + path +
                      " is not allowed: a unix socket's path has at most 107 characters.");
  }
  std::copy(path.begin(), path.end(), address.sun_path);
  const auto made = make_directories(std::filesystem::path(path).parent_path().string(), 0755);
  if (!made)
    return unexpected(made.error());
  if (somebody_answers(address))
    return unexpected("Another fluxpgd already answers on the status socket " + path + ".");
  struct stat there {};
  if (::lstat(path.c_str(), &there) == 0) {
    if (!S_ISSOCK(there.st_mode))
      return unexpected("The status socket " + path +
                        " cannot be opened: a file that is not a socket is there.");
    ::unlink(path.c_str());
  }
  Descriptor fd = unix_socket();
  if (!fd)
    return failed();
  const mode_t before = ::umask(0117);  // so that the socket has mode 0660 from the start
  const bool bound = ::bind(fd.get(), as_address(address), sizeof(address)) == 0;
  ::umask(before);
  if (!bound || ::listen(fd.get(), 64) != 0)
    return failed();
  return std::unique_ptr<StatusSocket>(new StatusSocket(std::move(fd), path, std::move(handler)));
}

StatusSocket::~StatusSocket() {
  ::unlink(path_.c_str());
}

std::vector<pollfd> StatusSocket::waits() const {
  std::vector<pollfd> waits = {{fd_.get(), POLLIN, 0}};
  for (const auto& [fd, client] : clients_)
    waits.push_back({fd, static_cast<short>(client.out.empty() ? POLLIN : POLLOUT), 0});
  return waits;
}

TimePoint StatusSocket::next_deadline() const {
  TimePoint next = kNever;
  for (const auto& [fd, client] : clients_)
    next = std::min(next, client.deadline);
  return next;
}

void StatusSocket::drive(TimePoint now) {
  accept_all(now);
  for (auto it = clients_.begin(); it != clients_.end();) {
    auto& [fd, client] = *it;
    const bool stays = now < client.deadline &&
                       (client.out.empty() ? read_some(fd, client) : write_some(fd, client));
    it = stays ? std::next(it) : clients_.erase(it);
  }
}

void StatusSocket::accept_all(TimePoint now) {
  for (std::size_t i = 0; i < kMaxClients; ++i) {
    const int fd = ::accept4(fd_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0)
      return;
    if (clients_.size() >= kMaxClients)
      clients_.erase(std::ranges::min_element(
          clients_, {}, [](const auto& each) { return each.second.deadline; }));
    clients_[fd] = Client{Descriptor(fd), now + kClientDeadline};
  }
}

bool StatusSocket::read_some(int fd, Client& client) {
  std::array<char, kMaxRequestBytes> buffer;
  const ssize_t n = ::read(fd, buffer.data(), buffer.size());
  if (n < 0)
    return would_block();
  if (n == 0)
    return false;
  client.in.append(buffer.data(), static_cast<std::size_t>(n));
  const std::size_t end = client.in.find('\n');
  StatusReply reply;
  if (end > kMaxRequestBytes && client.in.size() > kMaxRequestBytes) {
    reply = {64, "The request is longer than " + std::to_string(kMaxRequestBytes) + " bytes.\n"};
  } else if (end == std::string::npos) {
    return true;
  } else if (const auto request = request_from_line(client.in.substr(0, end))) {
    reply = handler_(*request);
  } else {
    reply = {64, "The request is not a JSON object with a verb.\n"};
  }
  if (reply.body.size() > kMaxReplyBytes / 2)
    reply = {64, "The answer would be larger than 4 MB.\n"};  // escaping can double it
  client.out = to_line(reply);
  return write_some(fd, client);
}

bool StatusSocket::write_some(int fd, Client& client) {
  const ssize_t n = ::send(fd, client.out.data(), client.out.size(), MSG_NOSIGNAL);
  if (n < 0)
    return would_block();
  client.out.erase(0, static_cast<std::size_t>(n));
  return !client.out.empty();
}

}  // namespace fluxpg::daemon
