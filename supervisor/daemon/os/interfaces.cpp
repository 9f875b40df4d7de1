#include "supervisor/daemon/os/interfaces.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <bit>
#include <sstream>

namespace fluxpg::daemon {

namespace {

bool is_loopback(const std::string& address) {
  return address.starts_with("127.");
}

}  // namespace

std::vector<std::string> interface_addresses() {
  std::vector<std::string> addresses;
  ifaddrs* list = nullptr;
  if (::getifaddrs(&list) != 0)
    return addresses;
  for (const ifaddrs* i = list; i != nullptr; i = i->ifa_next) {
    if (i->ifa_addr == nullptr || i->ifa_addr->sa_family != AF_INET || (i->ifa_flags & IFF_UP) == 0)
      continue;
    addresses.emplace_back(
        ::inet_ntoa(reinterpret_cast<const sockaddr_in*>(i->ifa_addr)->sin_addr));
  }
  ::freeifaddrs(list);
  std::stable_partition(addresses.begin(), addresses.end(),
                        [](const std::string& a) { return !is_loopback(a); });
  return addresses;
}

// Each line begins with interface, destination and gateway, such as "eth0 00000000 0100C612". The
// gateway is a hexadecimal number in the machine's byte order.
std::string default_gateway(const std::string& routes) {
  std::istringstream words(routes);
  std::string network;
  for (std::string word; words >> word; network = word) {
    if (network == "00000000" && word != "00000000" && word.size() == 8)
      return ::inet_ntoa({static_cast<in_addr_t>(std::stoul(word, nullptr, 16))});
  }
  return "127.0.0.1";
}

std::vector<std::string> attached_networks(const std::string& routes) {
  std::vector<std::string> networks;
  std::istringstream lines(routes);
  for (std::string line; std::getline(lines, line);) {
    std::string skipped;
    in_addr_t network = 0, gateway = 0, mask = 0;
    std::istringstream(line) >> std::hex >> skipped >> network >> gateway >> skipped >> skipped >>
        skipped >> skipped >> mask;
    if (gateway == 0 && mask != 0)
      networks.push_back(::inet_ntoa({network}) + ("/" + std::to_string(std::popcount(mask))));
  }
  return networks;
}

Expected<std::string, std::string> listen_address(const std::string& configured,
                                                  const std::string& advertised,
                                                  const std::vector<std::string>& interfaces) {
  if (!configured.empty())
    return configured;
  // Programs can listen on every 127.x.y.z, although the interface only shows 127.0.0.1.
  if (is_loopback(advertised) || std::ranges::contains(interfaces, advertised))
    return advertised;
  if (!interfaces.empty() && !is_loopback(interfaces.front()))
    return interfaces.front();
  return unexpected(
      std::string("No network interface has an IPv4 address other than loopback: set "
                  "listen_address in the configuration file."));
}

}  // namespace fluxpg::daemon
