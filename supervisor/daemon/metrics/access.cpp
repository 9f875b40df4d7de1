#include "supervisor/daemon/metrics/access.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <sstream>

#include "base/ids.hpp"

namespace fluxpg::runtime::metrics {

namespace {

bool is_within(const std::string& address, const std::vector<std::string>& networks) {
  return std::ranges::any_of(networks, [&address](const std::string& network) {
    const std::size_t slash = network.find('/');
    const std::uint64_t bits = slash == std::string::npos ? 32 : number_from_decimal(network.substr(slash + 1)).value_or(32);
    in_addr one{}, other{};
    if (::inet_pton(AF_INET, address.c_str(), &one) != 1 || ::inet_pton(AF_INET, network.substr(0, slash).c_str(), &other) != 1)
      return false;
    return bits <= 32 && std::uint64_t{ntohl(one.s_addr ^ other.s_addr)} >> (32 - bits) == 0;
  });
}

}  // namespace

bool Access::admits(const std::string& address) const {
  return is_within(address, {"127.0.0.0/8"}) || (is_within(address, networks) && address != anybody && !is_within(address, routers));
}

std::vector<std::string> routers_in(const std::string& table) {
  std::vector<std::string> routers;
  std::istringstream words(table);
  for (std::string word; words >> word;) {
    if (word.starts_with("key=") && is_within(word.substr(4), {"10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16"}))
      routers.push_back(word.substr(4));
  }
  return routers;
}

bool is_port_of_cluster(const Settings& settings, std::uint16_t port) {
  const gossip::Ports& p = settings.ports;
  const auto ports = {p.postgres, p.patroni, p.etcd_client, p.etcd_peer, p.gossip, settings.primary_port, settings.replica_port};
  return std::ranges::count(ports, port) != 0;
}

}  // namespace fluxpg::runtime::metrics
