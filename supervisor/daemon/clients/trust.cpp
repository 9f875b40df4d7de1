#include "supervisor/daemon/clients/trust.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <sstream>

#include "base/ids.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"
#include "supervisor/daemon/os/interfaces.hpp"

namespace fluxpg::daemon {

namespace {

bool is_within(const std::string& address, const std::string& network) {
  const std::size_t slash = network.find('/');
  const std::uint64_t bits =
      slash == std::string::npos ? 32 : number_from_decimal(network.substr(slash + 1)).value_or(32);
  in_addr one{}, other{};
  if (::inet_pton(AF_INET, address.c_str(), &one) != 1 ||
      ::inet_pton(AF_INET, network.substr(0, slash).c_str(), &other) != 1)
    return false;
  return bits <= 32 && std::uint64_t{ntohl(one.s_addr ^ other.s_addr)} >> (32 - bits) == 0;
}

bool may_be_router(const std::string& address) {
  const auto networks = {"10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16"};
  return std::ranges::any_of(
      networks, [&address](const char* network) { return is_within(address, network); });
}

}  // namespace

std::vector<Trust::Rule> Trust::rules(bool trusts_nodes) const {
  std::vector<Rule> all;
  const auto add = [&all](const std::string& network, bool trusted) {
    all.push_back({network.find('/') == std::string::npos ? network + "/32" : network, trusted});
  };
  if (!anybody.empty())
    add(anybody, false);
  add("127.0.0.0/8", true);
  for (const std::string& node : nodes) {
    const bool router = exposed && may_be_router(node);
    if (router || trusts_nodes)
      add(node, !router);
  }
  for (const std::string& network : networks)
    add(network, true);
  add("0.0.0.0/0", false);
  return all;
}

std::vector<Trust::Rule> Trust::rules_without_tls() const {
  std::vector<Rule> all = rules();
  if (!anybody.empty())
    all.front().trusted = Trust{networks}.admits(anybody);
  return all;
}

bool Trust::admits(const std::string& address, bool trusts_nodes) const {
  for (const Rule& rule : rules(trusts_nodes)) {
    if (is_within(address, rule.network))
      return rule.trusted;
  }
  return false;
}

Trust trust_of(const Settings& settings, const std::string& own_address,
               const std::string& routes) {
  const bool on_flux = !settings.flux_node_host_ip.empty();
  // On Flux, a private address outside the app's network is the host's owner, or a router that
  // hides untrusted clients.
  const bool only_the_app = on_flux && settings.trusted_networks == Settings().trusted_networks;
  const std::string gateway = default_gateway(routes);
  return {only_the_app ? attached_networks(routes) : settings.trusted_networks,
          is_public(own_address) && gateway != "127.0.0.1" ? gateway : "",
          on_flux || is_public(own_address)};
}

std::vector<std::string> nodes_in(const std::string& table) {
  std::vector<std::string> nodes;
  std::istringstream words(table);
  for (std::string word; words >> word;) {
    if (word.starts_with("key=") && is_within(word.substr(4), "0.0.0.0/0"))
      nodes.push_back(word.substr(4));
  }
  std::ranges::sort(nodes);
  return nodes;
}

}  // namespace fluxpg::daemon
