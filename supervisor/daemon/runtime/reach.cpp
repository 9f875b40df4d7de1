#include "supervisor/daemon/runtime/reach.hpp"

#include <algorithm>

#include "supervisor/daemon/health/host_checks.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::runtime {

namespace {
constexpr Duration kFirstRound = seconds(30);
// Each check is a TLS handshake. With one in half a minute, they would be a sixth of an idle daemon's work.
constexpr Duration kOpenPortAgain = minutes(5);
constexpr Duration kRoundEvery = seconds(5);
constexpr Duration kReachDeadline = seconds(3);
constexpr int kUnreachableAfter = 3;  // in a row, because a restart takes a few seconds
}  // namespace

void Reach::start() {
  context_.later(kFirstRound, [this] { round(); });
}

std::map<Endpoint, Reach::Port> Reach::wanted() const {
  const supervisor::NodeStatus status = status_();
  const auto& ports = context_.settings.host_ports;  // all instances of an app use the same ports
  // With a closed peer port, a founding never gets so far that there are voters.
  const bool founds =
      status.voters == 0 && std::ranges::count(status.doing, supervisor::Activity::Kind::kFounding, &supervisor::Activity::kind) != 0;
  std::map<Endpoint, Port> all;
  for (const supervisor::MemberRow& member : status.members) {
    const auto gossip = endpoint_from_text(member.endpoint);
    if (!gossip || member.gossip != gossip::State::kAlive || !member.node || member.node == status.self) continue;
    const auto add = [&](std::uint16_t port, const char* what, const std::string& path = "") {
      all[{gossip->address, port}] = {member.name, what,
                                      path.empty() ? "" : "https://" + host_name(member.node) + ":" + std::to_string(port) + path};
    };
    const bool votes = member.role == supervisor::EtcdRole::kVoter;
    if (votes && !founds) add(ports.etcd_client, "etcd client", "/health");
    if (votes || founds) add(ports.etcd_peer, "etcd peer", "/version");
    // A closed port of a standby does no harm until that node is the primary.
    if (tries_databases_ && member.postgres != supervisor::PostgresRole::kUnknown)
      add(ports.postgres, "PostgreSQL"), add(ports.patroni, "Patroni");
  }
  return all;
}

void Reach::round() {
  std::map<Endpoint, const char*> knocks;
  const auto before = std::exchange(ports_, wanted());
  for (auto& [at, port] : ports_) {
    if (before.contains(at) && before.at(at).url == port.url) port = before.at(at);
    if (context_.now().boot >= port.ask_at) port.url.empty() ? void(knocks[at]) : ask(at, port.url);
  }
  const auto knock = [knocks] {
    auto tried = knocks;
    for (auto& [at, error] : tried) error = vitals::knock(at.address, at.port) ? "" : "no answer";
    return tried;
  };
  if (!knocks.empty()) {
    knocking_.run(knock, [this](const auto& tried) {
      for (const auto& [at, error] : tried) took(at, error);
    });
  }
  context_.later(kRoundEvery, [this] { round(); });
}

// Any HTTP answer shows that the port is open. So does an error about our certificate.
void Reach::ask(const Endpoint& at, const std::string& url) {
  const render::TlsFiles tls = etcd_tls(context_.settings);
  http::Request request;
  request.url = url;
  request.resolve_to = at.address;
  request.tls = http::Tls{tls.ca, tls.client_certificate, tls.client_key};
  request.deadline = kReachDeadline;
  request.max_body = 64 * 1024;
  context_.http.start(std::move(request), [this, at](const http::Result& result) {
    const auto is = [&result](http::ErrorKind kind) { return !result && result.error().kind == kind; };
    took(at, is(http::ErrorKind::kTimeout) ? "no answer" : is(http::ErrorKind::kUnreachable) ? "refused" : "");
  });
}

void Reach::took(const Endpoint& at, const char* error) {
  if (!ports_.contains(at)) return;
  Port& port = ports_.at(at);
  port.error = error;
  port.failures = *error == '\0' ? 0 : port.failures + 1;
  port.ask_at = port.failures == 0 ? context_.now().boot + kOpenPortAgain : TimePoint{};
}

void Reach::describe(supervisor::NodeStatus& status) const {
  for (const auto& [at, port] : ports_) {
    if (port.failures < kUnreachableAfter) continue;
    status.add({"port-closed", port.node,
                "the " + port.what + " port of " + port.node + " (" + to_text(at) +
                    ") cannot be reached from this node, although its daemon answers: " + port.error +
                    ". Check that the program runs there and that the port is open from outside.",
                supervisor::Severity::kError, port.what});
  }
}

}  // namespace fluxpg::runtime
