#include "supervisor/cli/doctor/peers.hpp"

#include <future>

#include "base/tcp_probe.hpp"
#include "base/text.hpp"
#include "supervisor/cli/remote.hpp"
#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/output/report/text.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::doctor {

namespace {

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

}  // namespace fluxpg::doctor
