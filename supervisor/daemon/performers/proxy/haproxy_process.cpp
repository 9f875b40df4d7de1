#include "supervisor/daemon/performers/proxy/haproxy_process.hpp"

#include <fluxpg/contract.h>

#include <format>

#include "supervisor/daemon/clients/trust.hpp"
#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/interfaces.hpp"

namespace fluxpg::daemon {

using supervisor::Process;

namespace {

constexpr Duration kHaproxyPeriod = seconds(5);

}  // namespace

void HaproxyProcess::handle(const supervisor::RouteClients& route) {
  wanted_.clear();
  for (const auto& server : route.servers)
    wanted_.push_back(server.patroni);
  changed_ = true;
  // If not all nodes have a slot, clients may be waiting for the new server, which is then the
  // primary.
  const bool hurries = rests_ && wanted_.size() >= render::kProxySlots;
  const bool looked = std::exchange(looks_, true);
  if (!looked || hurries)
    look();
}

void HaproxyProcess::look() {
  rests_ = false;
  ++round_;
  control_.programs([this](const Expected<Programs, RpcError>& programs) {
    if (!programs)
      return finish();  // the probes report this
    const auto haproxy = programs->find(kHaproxyProgram);
    if (haproxy == programs->end())
      return;  // this deployment has no HAProxy
    if (haproxy->second.is_down())
      return start();
    if (haproxy->second.state != Process::State::kRunning)
      return finish(std::format("HAProxy does not start, so ports {} and {} do not work. See {}.",
                                context_.settings.primary_port, context_.settings.replica_port,
                                FLUXPG_LOGS "/haproxy.out.log"));
    if (!changed_)
      return finish();
    ask_(render::kShowSlots, [this](const SocketAnswer& answer) { compare(answer); });
  });
}

void HaproxyProcess::finish(const std::string& trouble) {
  trouble_.set(trouble);
  rests_ = true;
  context_.later(kHaproxyPeriod, [this, round = round_] {
    if (round == round_)
      look();
  });
}

Expected<bool, std::string> HaproxyProcess::write(const render::ProxySlots& slots) {
  const Settings& s = context_.settings;
  render::HaproxyInputs in;
  const std::string routes = read_file("/proc/net/route").value_or("");
  const Trust trust = trust_of(s, self_.address, routes);
  // Docker forwards IPv6 from the gateway's address, so that address may be anybody on a public
  // host.
  if (!is_public(self_.address))
    in.gateway = default_gateway(routes);
  in.anybody = trust.anybody;
  in.exposed = trust.exposed;
  for (const std::string& network : trust.networks)
    in.trusted_networks += network + " ";
  const auto postgres = postgres_settings(s.postgres_settings).value_or(PostgresSettings{});
  const auto sessions = postgres.find("max_connections");
  if (sessions != postgres.end())
    in.max_connections = number_from_decimal(sessions->second).value_or(in.max_connections);
  in.slots = slots;
  const std::string content = render::haproxy_cfg(s, self_, in);
  const auto old = read_file(s.haproxy_config_file);
  if (old && *old == content)
    return false;
  const auto written = write_atomically(s.haproxy_config_file, content, 0644);
  if (!written)
    return unexpected(written.error());
  return old && render::needs_restart(*old, content);
}

void HaproxyProcess::start() {
  if (const auto written = write(render::place({}, wanted_)); !written)
    return finish("HAProxy was not started: " + written.error());
  changed_ = false;
  control_.start(kHaproxyProgram, [this](const Expected<bool, RpcError>& started) {
    const bool runs = started || started.error().fault == kAlreadyStarted;
    finish(runs ? "" : "HAProxy cannot be started: " + started.error().message);
  });
}

void HaproxyProcess::compare(const SocketAnswer& answer) {
  if (!answer)
    return finish("HAProxy did not accept the addresses of the other nodes: " + answer.error());
  changed_ = false;
  const render::ProxySlots present = render::slots_from_haproxy(*answer);
  const render::ProxySlots slots = render::place(present, wanted_);
  const auto outdated = write(slots);
  if (!outdated)
    return finish(outdated.error());
  if (*outdated)
    return control_.stop(kHaproxyProgram, [this](const Expected<bool, RpcError>&) { look(); });
  for (std::string& command : render::haproxy_commands(present, slots))
    commands_.push_back(std::move(command));
  send();
}

void HaproxyProcess::send() {
  if (commands_.empty()) {
    if (changed_)
      return look();
    return finish();
  }
  ask_(commands_.front(), [this](const SocketAnswer& answer) {
    if (answer) {
      commands_.pop_front();
      return send();
    }
    commands_.clear();
    changed_ = true;  // compare again
    finish("HAProxy did not accept the addresses of the other nodes: " + answer.error());
  });
}

}  // namespace fluxpg::daemon
