// The checks of the addresses, and of the other nodes.
#include <future>
#include <set>

#include "base/tcp_probe.hpp"
#include "base/text.hpp"
#include "discovery/own_address.hpp"
#include "discovery/poll.hpp"
#include "supervisor/cli/connection.hpp"
#include "supervisor/cli/doctor/checks.hpp"
#include "supervisor/cli/remote.hpp"
#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/output/report/text.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::doctor {

namespace {

constexpr Duration kHostAnswersWithin = seconds(3);
constexpr Duration kApiAnswersWithin = seconds(8);
constexpr Duration kPortAnswersWithin = seconds(4);  // the first packet may be lost twice
constexpr Duration kClocksMayDiffer = seconds(5);  // the measurement includes the way of the answer
constexpr Duration kClockIsWrong = minutes(5);     // S3 refuses a request from 15 minutes on

using PortStates = std::map<Endpoint, PortState>;

// All at once.
PortStates try_ports(const std::vector<Endpoint>& endpoints) {
  std::map<Endpoint, std::optional<TcpProbe>> probes;
  for (const Endpoint& to : endpoints)
    probes.emplace(to, TcpProbe::begin(to));
  const TimePoint deadline = cli::boot_now() + kPortAnswersWithin;
  PortStates states;
  for (const auto& [to, probe] : probes) {
    const bool has_ended = probe && probe->has_ended(deadline - cli::boot_now());
    states[to] = has_ended ? probe->result() : PortState::kSilent;
  }
  return states;
}

// What the daemon of another node has answered.
struct DaemonAnswer {
  bool accepts_secret = false;
  bool has_other_secret = false;
  std::string silence;  // why there is no answer
  std::optional<cli::View> view;
  std::optional<Duration> clock_ahead;
};

std::map<std::string, DaemonAnswer> ask_daemons(const daemon::Settings& settings,
                                                const std::vector<std::string>& addresses) {
  std::vector<net::CurveKeys> keys;
  for (const std::string& secret : settings.secrets) {
    if (const auto master = net::derive_master_key(secret, settings.app))
      keys.push_back(net::curve_keys(*master));
  }
  std::map<std::string, DaemonAnswer> peers;
  if (keys.empty())
    return peers;
  cli::GossipClient client(keys, settings.app, cli::kPatienceOnFlux);
  for (const std::string& address : addresses) {
    // The head of a journal has its node's time.
    client.send({address, settings.host_ports.gossip},
                daemon::timeline::Timeline(seconds(1)).request());
    client.send({address, settings.host_ports.gossip}, cli::status_as_json());
  }
  const TimePoint deadline = cli::boot_now() + 2 * cli::kPatienceOnFlux;
  for (std::size_t owed = 2 * addresses.size(); owed > 0 && cli::boot_now() < deadline;) {
    for (const cli::Answer& answer : client.collect(milliseconds(100))) {
      --owed;
      DaemonAnswer& peer = peers[answer.from.address];
      peer.accepts_secret = peer.accepts_secret || answer.reply;
      peer.has_other_secret = peer.has_other_secret || answer.is_of_other_secret;
      peer.silence = answer.reply.error_or("");
      if (answer.reply && answer.request.verb == "status")
        peer.view = cli::view_from_json(answer.reply->body);
      daemon::timeline::Timeline journal;
      if (answer.reply && answer.request.verb != "status" &&
          journal.take(*answer.reply, answer.arrived_ms()))
        peer.clock_ahead = journal.clock_ahead();
    }
  }
  return peers;
}

// etcd listens only on a member, or while the nodes found the cluster. They do that at the same
// time.
bool should_run_etcd(const DaemonAnswer& peer, bool own_etcd_runs) {
  if (!peer.view)
    return false;
  const auto is_its_member = [&peer](const cli::Member& member) {
    return member.name == peer.view->self && member.role != "none";
  };
  return std::ranges::any_of(peer.view->members, is_its_member) ||
         (peer.view->voters == 0 && own_etcd_runs);
}

void judge_ports(const daemon::Settings& settings, const std::string& address,
                 const PortStates& states, bool expects_etcd, const Tell& tell) {
  const auto state_of = [&](const daemon::PublishedPort& port) {
    return states.at({address, settings.host_ports.*port.field});
  };
  const PortState of_gossip = state_of(daemon::kGossipPort);
  const auto is_like_gossip = [&](const daemon::PublishedPort& port) {
    return state_of(port) == of_gossip;
  };
  if (of_gossip != PortState::kOpen &&
      std::ranges::all_of(daemon::kPublishedPorts, is_like_gossip)) {
    std::vector<std::string> numbers;
    for (const daemon::PublishedPort& port : daemon::kPublishedPorts)
      numbers.push_back(std::to_string(settings.host_ports.*port.field));
    const std::string ports = joined(numbers, ", ");
    if (of_gossip == PortState::kSilent) {
      return tell({Check::kPorts, Outcome::kFailed,
                   address + " does not answer at any of the ports " + ports,
                   "If that host is up, open these ports in its firewall. If it is down, start it, "
                   "or wait until Flux replaces it"});
    }
    return tell({Check::kPorts, Outcome::kFailed,
                 address + " refuses connections at all of the ports " + ports,
                 "Run `fluxpgctl doctor` there. If its daemon answers, correct the variables "
                 "HOST_GOSSIP_PORT and so on"});
  }
  std::vector<std::string> open;
  bool lacks_etcd = false;
  for (const daemon::PublishedPort& port : daemon::kPublishedPorts) {
    const bool is_of_etcd =
        port.field == &gossip::Ports::etcd_client || port.field == &gossip::Ports::etcd_peer;
    if (state_of(port) == PortState::kOpen) {
      open.push_back(std::to_string(settings.host_ports.*port.field));
    } else if (state_of(port) == PortState::kRefused && is_of_etcd && !expects_etcd) {
      lacks_etcd = true;
    } else {
      tell(failure(Check::kPorts, advice_on_closed_port(settings, address, port,
                                                        state_of(port) == PortState::kRefused)));
    }
  }
  if (open.empty())
    return;
  tell({Check::kPorts, Outcome::kOk,
        address + " is reached at " + joined(open, ", ") +
            (lacks_etcd ? ". It runs no etcd at present" : "")});
}

void judge_secrets(const daemon::Settings& settings,
                   const std::map<std::string, DaemonAnswer>& peers, const PortStates& states,
                   const Tell& tell) {
  std::vector<std::string> accepting;
  for (const auto& [address, peer] : peers) {
    if (peer.accepts_secret) {
      accepting.push_back(address);
    } else if (peer.has_other_secret) {
      tell(failure(Check::kSecret, advice_on_other_secret(settings, address)));
    } else if (states.at({address, settings.host_ports.gossip}) == PortState::kOpen) {
      tell({Check::kSecret, Outcome::kFailed, peer.silence,
            "Run `fluxpgctl doctor` there, and check that HOST_GOSSIP_PORT leads to its fluxpgd"});
    }
  }
  if (!accepting.empty())
    tell({Check::kSecret, Outcome::kOk, "It is accepted by " + joined(accepting, ", ")});
}

// Tries the ports of the other nodes, and asks their daemons whether they share the secret and the
// time.
void check_peers(daemon::Settings settings, const std::vector<std::string>& addresses,
                 const Tell& tell) {
  if (addresses.empty())
    return;
  const Endpoint own_etcd{settings.etcd_local_address, settings.ports.etcd_client};
  std::vector<Endpoint> endpoints = {own_etcd};
  for (const std::string& address : addresses) {
    for (const daemon::PublishedPort& port : daemon::kPublishedPorts)
      endpoints.push_back({address, settings.host_ports.*port.field});
  }
  auto tried = std::async(std::launch::async, try_ports, endpoints);
  continue_with(read_kept_secrets(settings), settings);
  std::map<std::string, DaemonAnswer> peers = ask_daemons(settings, addresses);
  const PortStates states = tried.get();

  for (const std::string& address : addresses)
    judge_ports(settings, address, states,
                should_run_etcd(peers[address], states.at(own_etcd) == PortState::kOpen), tell);
  judge_secrets(settings, peers, states, tell);
  std::vector<std::string> agreeing;
  for (const auto& [address, peer] : peers) {
    if (!peer.clock_ahead)
      continue;
    const Finding finding = judge_clock(address, *peer.clock_ahead);
    if (finding.outcome == Outcome::kOk)
      agreeing.push_back(address);
    else
      tell(finding);
  }
  if (!agreeing.empty())
    tell(judge_clock(joined(agreeing, ", "), {}));
}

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

Finding judge_clock(const std::string& other, Duration ahead) {
  const Duration difference = std::chrono::abs(ahead);
  if (difference <= kClocksMayDiffer)
    return {Check::kClock, Outcome::kOk, "It agrees with that of " + other};
  return {Check::kClock, difference > kClockIsWrong ? Outcome::kFailed : Outcome::kWarning,
          "This host's clock is " + report::span(to_seconds(difference)) +
              (ahead > Duration{} ? " behind" : " ahead of") + " that of " + other,
          "Let the host whose clock is wrong set it by NTP. On Flux, move that instance to another "
          "host"};
}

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
