#include "supervisor/cli/remote.hpp"

#include <curl/curl.h>
#include <fluxpg/contract.h>
#include <netdb.h>
#include <netinet/in.h>

#include <array>
#include <cstdlib>
#include <format>
#include <memory>

#include "base/ids.hpp"
#include "discovery/node_list.hpp"
#include "discovery/poll.hpp"
#include "supervisor/cli/terminal.hpp"
#include "supervisor/daemon/config/advice.hpp"
#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::cli {

namespace {

constexpr Duration kApiDeadline = seconds(8);  // for each request, as in the daemon
constexpr int kAttempts = 2;                   // another backend may answer the next one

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

// Stores a part of the answer for libcurl. A result below `count` makes libcurl stop the transfer.
std::size_t append(char* data, std::size_t, std::size_t count, void* body) {
  std::string& text = *static_cast<std::string*>(body);
  if (text.size() + count > discovery::ParseLimits{}.max_bytes)
    return 0;
  text.append(data, count);
  return count;
}

std::string flux_api_url() {
  const auto urls = words_of(variable("FLUX_API_URL"), ",");
  return urls.empty() ? discovery::PollConfig{}.base_urls.front() : urls.front();
}

discovery::Answer locations(const std::string& app) {
  const std::string api_url = flux_api_url();
  for (int attempt = 1;; ++attempt) {
    const http::Result result =
        http_get(discovery::question_url(api_url, "location", app), kApiDeadline);
    discovery::Answer answer = discovery::answer_of(result, app, api_url, {});
    if (std::holds_alternative<discovery::Good>(answer) || attempt == kAttempts)
      return answer;
  }
}

Expected<std::vector<Endpoint>, Failure> daemons_on_flux(const std::string& app,
                                                         std::uint16_t port) {
  const discovery::Answer answer = locations(app);
  if (const auto* bad = std::get_if<discovery::Bad>(&answer)) {
    const std::string why =
        bad->fault == discovery::Fault::kEmpty
            ? std::format("The Flux API lists no node of the app {}.", app)
            : std::format("The Flux API does not tell where the app {} runs: {}.", app,
                          bad->detail);
    return unexpected(Failure{kExitUnreachable, why});
  }
  if (port == 0)
    port = ask_for_ports(app).gossip;
  if (port == 0)
    port = gossip::Ports{}.gossip;
  std::vector<Endpoint> nodes;
  for (const discovery::Row& row : std::get<discovery::Good>(answer).rows)
    nodes.push_back({row.address, port});
  return nodes;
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
  return daemons_on_flux(app, target.gossip_port);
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

// Uses libcurl directly. http::Client needs an event loop, and this program has none.
http::Result http_get(const std::string& url, Duration deadline) {
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> easy(curl_easy_init(),
                                                                 &curl_easy_cleanup);
  http::Response response;
  curl_easy_setopt(easy.get(), CURLOPT_URL, url.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_TIMEOUT_MS, static_cast<long>(to_ms(deadline)));
  curl_easy_setopt(easy.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_WRITEFUNCTION, &append);
  curl_easy_setopt(easy.get(), CURLOPT_WRITEDATA, &response.body);
  if (const CURLcode code = curl_easy_perform(easy.get()); code != CURLE_OK) {
    const auto kind = code == CURLE_OPERATION_TIMEDOUT ? http::ErrorKind::kTimeout
                                                       : http::ErrorKind::kUnreachable;
    return unexpected(http::Error{kind, curl_easy_strerror(code)});
  }
  long status = 0;
  curl_easy_getinfo(easy.get(), CURLINFO_RESPONSE_CODE, &status);
  response.status = static_cast<int>(status);
  curl_header* date = nullptr;
  if (curl_easy_header(easy.get(), "Date", 0, CURLH_HEADER, -1, &date) == CURLHE_OK)
    response.headers["date"] = date->value;
  return response;
}

gossip::Ports ask_for_ports(const std::string& app) {
  const std::string api_url = flux_api_url();
  for (int attempt = 1; attempt <= kAttempts; ++attempt) {
    const http::Result answer =
        http_get(discovery::question_url(api_url, "appspecifications", app), kApiDeadline);
    if (answer && discovery::parse_instances(app, api_url, answer->status, answer->body))
      return daemon::specified_ports(answer->body);
  }
  return daemon::specified_ports("");
}

}  // namespace fluxpg::cli
