#include "base/tcp_probe.hpp"

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

namespace fluxpg {

std::optional<TcpProbe> TcpProbe::begin(const Endpoint& to) {
  TcpProbe probe;
  probe.socket_ = Descriptor(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(to.port);
  if (!probe.socket_ || ::inet_pton(AF_INET, to.address.c_str(), &address.sin_addr) != 1)
    return std::nullopt;
  const auto* any = reinterpret_cast<const sockaddr*>(&address);
  if (::connect(probe.descriptor(), any, sizeof address) != 0 && errno != EINPROGRESS)
    probe.error_ = errno;
  return probe;
}

bool TcpProbe::has_ended(Duration wait) const {
  pollfd event{descriptor(), POLLOUT, 0};
  const auto ms = static_cast<int>(std::max<std::int64_t>(to_ms(wait), 0));
  return error_ != 0 || ::poll(&event, 1, ms) == 1;
}

PortState TcpProbe::result() const {
  if (!has_ended())
    return PortState::kSilent;
  int error = error_;
  socklen_t size = sizeof error;
  if (error == 0)
    ::getsockopt(descriptor(), SOL_SOCKET, SO_ERROR, &error, &size);
  if (error == ECONNREFUSED)
    return PortState::kRefused;
  // A proxy that turns the connection away was reached, too.
  const bool reached = error == 0 || error == ECONNRESET || error == EPIPE;
  return reached ? PortState::kOpen : PortState::kSilent;
}

}  // namespace fluxpg
