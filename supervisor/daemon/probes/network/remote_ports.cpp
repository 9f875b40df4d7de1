#include "supervisor/daemon/probes/network/remote_ports.hpp"

#include <poll.h>

#include <format>

#include "base/tcp_probe.hpp"
#include "supervisor/daemon/config/advice.hpp"

namespace fluxpg::daemon {

namespace {

// Both have the same order.
const PublishedPort& published(PortSchedule::Port port) {
  return kPublishedPorts.at(static_cast<std::size_t>(port));
}

}  // namespace

void RemotePorts::look() {
  for (const Target& target : schedule_.look(context_.now().boot, view_)) {
    if (PortSchedule::is_etcd(target.port)) {
      ask_etcd(target);
    } else {
      connect(target);
    }
  }
  tell_agent();
}

void RemotePorts::describe(supervisor::NodeStatus& status) const {
  for (const Target& target : schedule_.closed()) {
    if (target.port == Port::kGossip)
      continue;  // the agent reports it as gossip-port-closed
    const PublishedPort& port = published(target.port);
    const std::string text = std::format(
        "the {} port of {} ({}) cannot be reached from this node, although its daemon answers: "
        "{}. Check that the program runs there, that the port is open from outside, and that it "
        "is the one in HOST_{}.",
        port.name, target.name, to_text(Endpoint{target.address, number_of(target.port)}),
        target.last == Outcome::kRefused ? "refused" : "no answer", port.variable);
    status.add({"port-closed", target.name, text, supervisor::Severity::kError, port.name});
  }
}

// All instances of an app use the same ports.
std::uint16_t RemotePorts::number_of(Port port) const {
  return context_.settings.host_ports.*published(port).field;
}

void RemotePorts::connect(const Target& target) {
  // It is empty again once the attempt has been judged.
  const auto probe = std::make_shared<std::optional<TcpProbe>>(
      TcpProbe::begin({target.address, number_of(target.port)}));
  if (!*probe)
    return;
  const auto finish = [this, probe, target] {
    if (!*probe)
      return;
    schedule_.take(target, (*probe)->result());
    context_.timers.forget((*probe)->descriptor());
    probe->reset();
  };
  if ((*probe)->has_ended())
    return finish();
  // The first call may come too early. Then the deadline ends the attempt.
  context_.timers.when_ready((*probe)->descriptor(), POLLOUT, [probe, finish] {
    if (*probe && (*probe)->has_ended())
      finish();
  });
  context_.later(PortSchedule::kDeadline, finish);
}

// etcd would log a connection without a handshake. Any HTTP answer shows that the port is open,
// and so does an error about our certificate.
void RemotePorts::ask_etcd(const Target& target) {
  const TlsFiles tls = etcd_tls(context_.settings);
  http::Request request;
  request.url =
      std::format("https://{}:{}/version", host_name(target.node), number_of(target.port));
  request.resolve_to = target.address;
  request.tls = http::Tls{tls.ca, tls.client_certificate, tls.client_key};
  request.deadline = PortSchedule::kDeadline;
  request.max_body = 64 * 1024;
  context_.http.start(std::move(request), [this, target](const http::Result& result) {
    const auto is = [&result](http::ErrorKind kind) {
      return !result && result.error().kind == kind;
    };
    if (is(http::ErrorKind::kTimeout))
      return schedule_.take(target, Outcome::kSilent);
    schedule_.take(target, is(http::ErrorKind::kUnreachable) ? Outcome::kRefused : Outcome::kOpen);
  });
}

void RemotePorts::tell_agent() {
  supervisor::PortsSeen seen;
  for (const Target& target : schedule_.closed()) {
    (PortSchedule::is_etcd(target.port) ? seen.etcd_closed : seen.closed).insert(target.node);
  }
  if (seen == told_)
    return;
  told_ = seen;
  context_.feed(std::move(seen));
}

}  // namespace fluxpg::daemon
