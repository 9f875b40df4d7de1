#include "supervisor/daemon/performers/proxy/router_process.hpp"

#include <fluxpg/contract.h>

#include "supervisor/daemon/clients/haproxy_socket.hpp"

namespace fluxpg::daemon {

// The mark is there before PostgreSQL starts.
RouterProcess::RouterProcess(const Context& context, ProcessControl& control, const Self& self)
    : context_(context), control_(control), self_(self) {
  if (const Done written = write_atomically(FLUXPG_LOCAL_READS_MARK, "", 0644, ""); !written)
    context.log.write(Level::kWarning,
                      "This node can give no leases for local reads: " + written.error());
}

void RouterProcess::follow(const supervisor::ClientRoute& route) {
  const bool is_standby =
      route.mode == supervisor::ClientRoute::Mode::kUse && route.primary != self_.name;
  const std::string primary = is_standby ? route.primary : "";
  if (primary == primary_)
    return;
  primary_ = primary;
  ask();
}

// One question at a time, so that an older route cannot overtake a newer one.
void RouterProcess::ask() {
  if (is_asking_)
    return;
  is_asking_ = true;
  const std::string line = std::to_string(context_.settings.ports.postgres) +
                           (primary_.empty() ? "" : " " + self_.name + " " + primary_);
  ask_socket(context_, FLUXPG_ROUTER_CONSOLE, line,
             [this, told = primary_](const SocketAnswer& answer) {
               is_asking_ = false;
               take(answer.value_or(""));
               if (told != primary_)
                 ask();
             });
}

void RouterProcess::take(const std::string& answer) {
  const auto reads = counts_.take(context_.now().boot, answer);
  if (answer.empty())
    control_.start(kRouterProgram, [](const auto&) {});
  context_.feed(supervisor::RouterSeen{!answer.empty(), reads.value_or(counts_.without_router())});
}

}  // namespace fluxpg::daemon
