#include "supervisor/daemon/probes/network/tcp_connections.hpp"

#include <arpa/inet.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <string_view>

#include "base/descriptor.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

namespace {

// The kernel's structures grow at their end, so `bytes` may be shorter or longer.
template <class T>
T netlink_part(std::string_view bytes) {
  T part{};
  std::memcpy(&part, bytes.data(), std::min(sizeof(T), bytes.size()));
  return part;
}

std::string_view netlink_rest(std::string_view bytes, std::size_t size) {
  return bytes.substr(std::min(bytes.size(), (size + 3) / 4 * 4));
}

// `user` has opened or accepted the connection.
TcpConnection::Owner owner_of(uid_t user) {
  static const auto kHaproxyUser = user_named("haproxy");
  static const auto kPoolUser = user_named("pgbouncer");
  if (kHaproxyUser && user == kHaproxyUser->id)
    return TcpConnection::Owner::kHaproxy;
  if (kPoolUser && user == kPoolUser->id)
    return TcpConnection::Owner::kPool;
  return TcpConnection::Owner::kOther;
}

TcpConnection connection_from(std::string_view message) {
  const auto socket = netlink_part<inet_diag_msg>(message);
  std::array<char, INET_ADDRSTRLEN> address{};
  ::inet_ntop(AF_INET, &socket.id.idiag_dst[0], address.data(), address.size());
  TcpConnection connection{ntohs(socket.id.idiag_sport),
                           {address.data(), ntohs(socket.id.idiag_dport)},
                           owner_of(socket.idiag_uid)};
  for (std::string_view rest = netlink_rest(message, sizeof(socket));
       rest.size() > sizeof(nlattr);) {
    const auto attribute = netlink_part<nlattr>(rest);
    if (attribute.nla_type == INET_DIAG_INFO)
      connection.silence = silence_from(netlink_part<tcp_info>(rest.substr(sizeof(nlattr))));
    rest = netlink_rest(rest, std::max<std::size_t>(attribute.nla_len, sizeof(nlattr)));
  }
  return connection;
}

// Returns errno, or 0. The kernel makes each part of its answer while it is read, so nothing waits.
int ask_for_connections(int link, std::vector<TcpConnection>& all) {
  struct Request {
    nlmsghdr header;
    inet_diag_req_v2 body;
  };
  const Request request{
      {sizeof(Request), SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, 0, 0},
      {AF_INET, IPPROTO_TCP, 1 << (INET_DIAG_INFO - 1), 0, 1 << TCP_ESTABLISHED, {}}};
  if (link < 0 || ::send(link, &request, sizeof(request), 0) < 0)
    return errno;
  std::vector<char> buffer(1 << 15);
  while (true) {
    const ssize_t size = ::recv(link, buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (size < 0)
      return errno;
    for (std::string_view rest(buffer.data(), static_cast<std::size_t>(size));
         rest.size() >= sizeof(nlmsghdr);) {
      const auto header = netlink_part<nlmsghdr>(rest);
      const std::size_t length = std::max<std::size_t>(header.nlmsg_len, sizeof(header));
      const std::string_view message = rest.substr(sizeof(header), length - sizeof(header));
      if (header.nlmsg_type != SOCK_DIAG_BY_FAMILY)
        return -netlink_part<int>(message);
      all.push_back(connection_from(message));
      rest = netlink_rest(rest, length);
    }
  }
}

}  // namespace

Expected<std::vector<TcpConnection>, std::string> tcp_connections() {
  std::vector<TcpConnection> all;
  const Descriptor link(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  if (const int error = ask_for_connections(link.get(), all); error != 0)
    return unexpected(std::string(std::strerror(error)));
  return all;
}

void ConnectionWatch::look() {
  ++looks_;
  if (looks_ % 2 != 0)
    return;  // the kernel goes through the connections of the whole host
  auto connections = tcp_connections();
  blind_.set(connections ? ""
                         : "A dead connection can block its client and keep its locks for 15 "
                           "minutes, because the kernel does not list the connections: " +
                               connections.error() + ". Load its module tcp_diag.");
  if (connections)
    context_.feed(supervisor::ConnectionsSeen{std::move(*connections)});
}

}  // namespace fluxpg::daemon
