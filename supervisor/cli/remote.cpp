#include "supervisor/cli/remote.hpp"

#include <fluxpg/contract.h>
#include <netdb.h>
#include <netinet/in.h>

#include <array>
#include <cstdlib>

#include "base/ids.hpp"
#include "base/text.hpp"
#include "discovery/node_list.hpp"
#include "discovery/poll.hpp"
#include "gossip/core/member.hpp"
#include "supervisor/cli/app_lookup.hpp"
#include "supervisor/cli/terminal.hpp"
#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::cli {

namespace {

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::string app_in_variables() {
  const std::string app = variable("APP_NAME");
  return app.empty() ? variable("FLUX_APP_NAME") : app;
}

std::vector<Endpoint> ipv4_of(const std::string& host, std::uint16_t port) {
  if (is_ipv4(host))
    return {Endpoint{host, port}};
  shorten_name_lookups();
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), nullptr, &wanted, &found) != 0)
    return {};
  std::vector<Endpoint> all;
  std::array<char, NI_MAXHOST> text{};
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
    if (::getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(), nullptr, 0,
                      NI_NUMERICHOST) == 0)
      all.push_back({text.data(), port});
  }
  ::freeaddrinfo(found);
  return all;
}

Expected<std::vector<Endpoint>, Failure> daemons_in_nodes(const std::string& nodes,
                                                          std::uint16_t port) {
  const auto entries = discovery::parse_nodes(nodes);
  if (!entries)
    return unexpected(Failure{kExitUsage, "NODES is not allowed: " + entries.error() + "."});
  for (const char* name : {"HOST_GOSSIP_PORT", "GOSSIP_PORT"}) {
    if (port == 0)
      port = static_cast<std::uint16_t>(number_from_decimal(variable(name)).value_or(0));
  }
  std::vector<Endpoint> all;
  for (const std::string& entry : *entries) {
    for (const Endpoint& daemon : ipv4_of(entry, port == 0 ? gossip::Ports{}.gossip : port))
      all.push_back(daemon);
  }
  if (all.empty())
    return unexpected(
        Failure{kExitUnreachable, "No name in NODES (" + nodes + ") has an IPv4 address."});
  return all;
}

Expected<std::vector<Endpoint>, Failure> daemons_in_connect(const Target& target) {
  std::vector<Endpoint> all;
  Failure failure{kExitUsage, "--connect needs HOST or HOST:PORT."};
  for (const std::string& host : target.hosts()) {
    const auto found = find_host(host, target.gossip_port);
    if (found)
      all.insert(all.end(), found->begin(), found->end());
    else if (found.error().exit == kExitUsage)
      return unexpected(found.error());
    else
      failure = found.error();
  }
  if (all.empty())
    return unexpected(failure);
  if (target.is_one_node)
    all.resize(1);
  return all;
}

// In a node they include the former password, while the cluster still accepts it.
std::vector<std::string> secrets_of_password(const std::string& password) {
  auto loaded = daemon::load_settings(FLUXPG_DAEMON_CONFIG,
                                      daemon::environment_of(daemon::clean_own_environment()));
  if (!loaded)
    return {password};
  continue_with(read_kept_secrets(loaded->settings), loaded->settings);
  return loaded->settings.secrets;
}

Expected<std::vector<std::string>, Failure> find_secrets(const std::string& app) {
  if (auto secrets = words_of(variable("CLUSTER_SECRET"), ","); !secrets.empty())
    return secrets;
  if (const std::string password = variable("POSTGRES_REPLICATION_PASSWORD"); !password.empty())
    return secrets_of_password(password);
  const auto typed =
      ask_secret("CLUSTER_SECRET of " + app + ", or its POSTGRES_REPLICATION_PASSWORD: ");
  if (typed && !typed->empty())
    return std::vector<std::string>{*typed};
  return unexpected(Failure{
      kExitUsage, "Set CLUSTER_SECRET to the secret of " + app + ": without it no node answers."});
}

}  // namespace

Expected<std::vector<net::CurveKeys>, Failure> find_keys(const std::string& app) {
  // The first credential that is set counts. It may name a file that cannot be used.
  for (const char* name :
       {"CLUSTER_READER_KEY", "CLUSTER_SECRET", "POSTGRES_REPLICATION_PASSWORD"}) {
    const auto value =
        daemon::read_variable(name, daemon::environment_of(daemon::clean_own_environment()));
    if (!value)
      return unexpected(Failure{kExitUsage, value.error()});
    if (!value->empty())
      break;
  }
  std::vector<net::CurveKeys> keys;
  for (const std::string& text : words_of(variable("CLUSTER_READER_KEY"), ",")) {
    const auto reader = net::keys_of_reader(text);
    if (!reader)
      return unexpected(
          Failure{kExitUsage,
                  "CLUSTER_READER_KEY is not what `fluxpgctl reader-key` prints: 128 hex digits."});
    keys.push_back(*reader);
  }
  if (!keys.empty())
    return keys;
  const auto secrets = find_secrets(app);
  if (!secrets)
    return unexpected(secrets.error());
  for (const std::string& secret : *secrets) {
    const auto master = net::derive_master_key(secret, app);
    if (!master)
      return unexpected(Failure{kExitUnreachable, master.error()});
    keys.push_back(net::curve_keys(*master));
  }
  return keys;
}

int fail(const Failure& failure) {
  print(stderr, failure.sentence);
  return failure.exit;
}

void shorten_name_lookups() {
  ::setenv("RES_OPTIONS", "timeout:1 attempts:1", 0);
}

std::string flux_api_url() {
  const auto urls = words_of(variable("FLUX_API_URL"), ",");
  return urls.empty() ? discovery::PollConfig{}.base_urls.front() : urls.front();
}

std::string app_from_environment() {
  const std::string app = app_in_variables();
  return app.empty() ? "myapp-postgres" : app;
}

Expected<std::vector<Endpoint>, Failure> find_host(const std::string& host,
                                                   std::uint16_t gossip_port) {
  const std::size_t colon = host.rfind(':');
  const std::string name = host.substr(0, colon);
  const std::uint16_t usual_port = gossip_port == 0 ? gossip::Ports{}.gossip : gossip_port;
  const auto port = colon == std::string::npos
                        ? usual_port
                        : number_from_decimal(host.substr(colon + 1)).value_or(0);
  if (port < 1 || port > 65535)
    return unexpected(
        Failure{kExitUsage, "--connect needs HOST or HOST:PORT, with a port of 1 to 65535."});
  auto addresses = ipv4_of(name, static_cast<std::uint16_t>(port));
  if (addresses.empty())
    return unexpected(Failure{kExitUnreachable, "The host " + name + " has no IPv4 address."});
  return addresses;
}

Expected<std::vector<Endpoint>, Failure> find_daemons(const Target& target) {
  if (!target.connect.empty())
    return daemons_in_connect(target);
  const std::string& app = target.app;
  if (const std::string nodes = variable("NODES"); !nodes.empty()) {
    const std::string own = app_in_variables();
    if (!own.empty() && own != app)
      return unexpected(Failure{kExitUsage, "NODES lists the nodes of " + own +
                                                ", so name a node of " + app + " with --connect."});
    return daemons_in_nodes(nodes, target.gossip_port);
  }
  auto nodes = find_nodes(app, flux_api_url(), target.gossip_port);
  if (!nodes)
    return unexpected(Failure{kExitUnreachable, nodes.error()});
  return std::move(*nodes);
}

daemon::StatusRequest status_as_json() {
  return {.verb = "status", .args = {}, .json = true};
}

Expected<View, std::string> view_in(const Reply& reply, const std::string& unreadable) {
  if (!reply)
    return unexpected(reply.error());
  if (auto view = view_from_json(reply->body))
    return std::move(*view);
  return unexpected(unreadable);
}

}  // namespace fluxpg::cli
