#include "supervisor/daemon/runtime/reach.hpp"

#include <algorithm>

namespace fluxpg::runtime {

namespace {
constexpr Duration kPeriod = seconds(30);
// Each check is a TLS handshake. With one per period, they would be a sixth of an idle daemon's work.
constexpr Duration kOpenPortAgain = minutes(5);
constexpr Duration kAfterFailure = seconds(5);
constexpr Duration kReachDeadline = seconds(3);
constexpr int kUnreachableAfter = 3;  // in a row, because a restart takes a few seconds
}  // namespace

void Reach::start() {
  context_.later(kPeriod, [this] { round(); });
}

void Reach::round() {
  const auto peers = peers_();
  std::erase_if(ports_, [&peers](const auto& entry) {
    return std::none_of(peers.begin(), peers.end(),
                        [&entry](const Peer& peer) { return entry.first.starts_with(peer.name + " " + peer.address + " "); });
  });
  const auto& ports = context_.settings.host_ports;  // all instances of an app use the same ports
  for (const Peer& peer : peers) {
    if (peer.serves_clients) ask(peer, "client", ports.etcd_client, "/health");
    ask(peer, "peer", ports.etcd_peer, "/version");
  }
  const bool trouble = std::any_of(ports_.begin(), ports_.end(), [](const auto& entry) { return entry.second.failures > 0; });
  context_.later(trouble ? kAfterFailure : kPeriod, [this] { round(); });
}

// Any HTTP answer shows that the port is open. So does an error about our certificate.
void Reach::ask(const Peer& peer, const char* what, std::uint16_t port, const char* path) {
  const std::string key = peer.name + " " + peer.address + " " + what;
  if (const auto known = ports_.find(key); known != ports_.end() && context_.now().boot < known->second.ask_at) return;
  const render::TlsFiles tls = etcd_tls(context_.settings);
  http::Request request;
  request.url = "https://" + peer.host_name + ":" + std::to_string(port) + path;
  request.resolve_to = peer.address;
  request.tls = http::Tls{tls.ca, tls.client_certificate, tls.client_key};
  request.deadline = kReachDeadline;
  request.max_body = 64 * 1024;
  const std::string where = peer.address + ":" + std::to_string(port);
  context_.http.start(std::move(request), [this, key, name = peer.name, what, where](const http::Result& result) {
    const bool lost = !result && (result.error().kind == http::ErrorKind::kUnreachable || result.error().kind == http::ErrorKind::kTimeout);
    Port& seen = ports_[key];
    seen.failures = lost ? seen.failures + 1 : 0;
    seen.ask_at = lost ? TimePoint{} : context_.now().boot + kOpenPortAgain;
    if (lost) {
      seen.sentence = "the etcd " + std::string(what) + " port of " + name + " (" + where +
                      ") cannot be reached from this node, although its daemon answers: " +
                      (result.error().kind == http::ErrorKind::kTimeout ? "no answer" : "refused") +
                      ". Check that etcd runs there and that the port is open from outside.";
    }
  });
}

void Reach::describe(supervisor::NodeStatus& status) const {
  for (const auto& [key, port] : ports_) {
    if (port.failures >= kUnreachableAfter)
      status.add({"port-closed", key.substr(0, key.find(' ')), port.sentence, supervisor::Severity::kError, key});
  }
}

}  // namespace fluxpg::runtime
