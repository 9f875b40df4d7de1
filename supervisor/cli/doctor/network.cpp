#include "supervisor/cli/doctor/network.hpp"

#include <future>
#include <set>

#include "base/text.hpp"
#include "discovery/own_address.hpp"
#include "discovery/poll.hpp"
#include "supervisor/cli/connection.hpp"
#include "supervisor/cli/doctor/peers.hpp"
#include "supervisor/cli/remote.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::doctor {

namespace {

constexpr Duration kHostAnswersWithin = seconds(3);
constexpr Duration kApiAnswersWithin = seconds(8);

using Addresses = std::set<std::string>;

// With NODES, the daemon finds its entry with the help of the others, so only it knows.
std::string address_in_nodes(const daemon::Settings& settings, const Tell& tell) {
  const cli::Reply reply = cli::ask(settings.status_socket, cli::status_as_json());
  const auto view = cli::view_in(reply);
  for (const cli::Member& member : view ? view->members : std::vector<cli::Member>()) {
    const auto endpoint = endpoint_from_text(member.address);
    if (member.name != view->self || !endpoint)
      continue;
    tell({Check::kAddress, Outcome::kOk, "This node is " + endpoint->address});
    return endpoint->address;
  }
  if (!reply) {
    tell({Check::kAddress, Outcome::kSkipped, "With NODES, this needs the daemon"});
    return "";
  }
  tell({Check::kAddress, Outcome::kFailed, "This node has not found itself in NODES",
        "Add this host to NODES, and start the other nodes. Behind a router, you can also set "
        "ADVERTISE_ADDRESS"});
  return "";
}

// Empty if it is not known.
std::string find_own_address(const daemon::Settings& settings, const Tell& tell) {
  if (!settings.nodes.empty() && settings.advertise_address.empty())
    return address_in_nodes(settings, tell);
  discovery::AddressSources sources{settings.advertise_address, settings.flux_node_host_ip,
                                    std::nullopt};
  if (sources.advertise.empty()) {
    const http::Result answer = cli::http_get(settings.hostinfo_url, kHostAnswersWithin);
    using Told = Expected<std::string, std::string>;
    sources.hostinfo = answer ? discovery::parse_hostinfo(answer->status, answer->body)
                              : Told(unexpected(answer.error().message));
  }
  const auto own = discovery::own_address(sources);
  if (!own) {
    tell({Check::kAddress, Outcome::kFailed, own.error(),
          "Outside of Flux, set NODES or ADVERTISE_ADDRESS", "The own address is unknown"});
    return "";
  }
  tell({Check::kAddress, Outcome::kOk, "This node is " + own->address + ". " + own->why});
  return own->address;
}

Addresses addresses_in_nodes(const daemon::Settings& settings, const Tell& tell) {
  std::map<std::string, std::future<Expected<std::vector<Endpoint>, cli::Failure>>> lookups;
  for (const std::string& entry : words_of(settings.nodes, ","))
    lookups[entry] = std::async([entry] { return cli::find_host(entry); });
  Addresses found;
  for (auto& [entry, lookup] : lookups) {
    const auto endpoints = lookup.get();
    if (!endpoints)
      tell({Check::kList, Outcome::kFailed, entry + " in NODES has no IPv4 address",
            "Correct NODES, or that name's record"});
    // Many systems lead their own name to loopback.
    for (const Endpoint& each : endpoints.value_or(std::vector<Endpoint>())) {
      if (!each.address.starts_with("127."))
        found.insert(each.address);
    }
  }
  tell({Check::kList, Outcome::kOk, "NODES has " + joined({found.begin(), found.end()}, ", ")});
  return found;
}

void compare_with_date(const http::Result& answer, const Tell& tell) {
  const std::string date =
      answer && answer->headers.contains("date") ? answer->headers.at("date") : "";
  std::tm time{};
  if (::strptime(date.c_str(), "%a, %d %b %Y %H:%M:%S", &time) == nullptr)
    return;
  tell(judge_clock("the Flux API", seconds(::timegm(&time) - std::time(nullptr))));
}

// One of the URLs must work. A failure of the others is only a warning.
Addresses addresses_on_flux(const daemon::Settings& settings,
                            const std::shared_future<std::string>& own, const Tell& tell) {
  const auto ask = [&settings](const std::string& url, const char* route) {
    return std::async(std::launch::async, cli::http_get,
                      discovery::question_url(url, route, settings.app), kApiAnswersWithin);
  };
  std::vector<std::future<http::Result>> lists;
  std::vector<std::future<http::Result>> specifications;
  for (const std::string& url : settings.flux_urls) {
    lists.push_back(ask(url, "location"));
    specifications.push_back(ask(url, "appspecifications"));
  }
  Addresses found;
  std::vector<daemon::Advice> faults;
  std::string specification;
  for (std::size_t i = 0; i < lists.size(); ++i) {
    const http::Result result = lists[i].get();
    if (i == 0)
      compare_with_date(result, tell);
    const discovery::Answer answer =
        discovery::answer_of(result, settings.app, settings.flux_urls[i], {});
    const auto* good = std::get_if<discovery::Good>(&answer);
    const auto advice = daemon::advice_on_list(settings, answer, own.get());
    if (advice && (good == nullptr || !own.get().empty()))
      faults.push_back(*advice);
    for (const discovery::Row& row : good != nullptr ? good->rows : std::vector<discovery::Row>())
      found.insert(row.address);
    if (const http::Result specified = specifications[i].get(); specified && good != nullptr)
      specification = specified->body;
  }
  const bool one_works = faults.size() < lists.size();
  for (const daemon::Advice& fault : faults)
    tell({Check::kList, one_works ? Outcome::kWarning : Outcome::kFailed, fault.cause, fault.cure});
  if (one_works)
    tell({Check::kList, Outcome::kOk,
          "The Flux API lists " + joined({found.begin(), found.end()}, ", ")});
  for (const daemon::Advice& advice : daemon::advice_on_specification(settings, specification))
    tell(failure(Check::kPorts, advice));
  return found;
}

}  // namespace

void check_network(const daemon::Settings& settings, const Tell& tell) {
  const std::shared_future<std::string> own =
      std::async(std::launch::async, [&] { return find_own_address(settings, tell); });
  Addresses peers = settings.nodes.empty() ? addresses_on_flux(settings, own, tell)
                                           : addresses_in_nodes(settings, tell);
  if (!settings.nodes.empty() && !settings.advertise_address.empty() && !peers.contains(own.get()))
    tell({Check::kList, Outcome::kWarning, "NODES lacks this node's address " + own.get(),
          "Add it to NODES, or correct ADVERTISE_ADDRESS"});
  // With NODES and without the daemon, any of them may be this node, whose ports are then closed.
  if (!settings.nodes.empty() && own.get().empty() && !daemon::is_there(settings.status_socket))
    return tell({Check::kPorts, Outcome::kSkipped, "With NODES, this needs the daemon"});
  // Behind a home router, a host often cannot reach its own public address.
  peers.erase(own.get());
  if (const std::string weak = daemon::weak_secret(settings);
      !weak.empty() && daemon::is_public(own.get())) {
    tell({Check::kSecret, Outcome::kFailed,
          weak + " can be guessed, so a new node with a public address does not start",
          "Give all nodes a value from `openssl rand -hex 24`"});
  }
  check_peers(settings, {peers.begin(), peers.end()}, tell);
}

}  // namespace fluxpg::doctor
