#include "base/tcp_listener.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>

namespace fluxpg {

Expected<Descriptor, std::string> listen_at(Endpoint& where) {
  sockaddr_in address{AF_INET, htons(where.port), {}, {}};
  if (::inet_pton(AF_INET, where.address.c_str(), &address.sin_addr) != 1)
    return unexpected(std::string("Not an IPv4 address"));
  Descriptor listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int yes = 1;
  socklen_t size = sizeof address;
  auto* const any = reinterpret_cast<sockaddr*>(&address);
  if (!listener || ::setsockopt(listener.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      ::bind(listener.get(), any, size) != 0 || ::listen(listener.get(), SOMAXCONN) != 0 ||
      ::getsockname(listener.get(), any, &size) != 0)
    return unexpected(std::string(std::strerror(errno)));
  where.port = ntohs(address.sin_port);
  return listener;
}

}  // namespace fluxpg
