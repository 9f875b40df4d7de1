#include "supervisor/daemon/probes/probes.hpp"

namespace fluxpg::daemon {

Probes::Probes(const Context& context, ProcessControl& control, const Self& self,
               const supervisor::ClusterView& view, BackgroundQueue& disk)
    : server_(context), around_{context, control, self, server_, view}, disk_(around_, disk) {
  processes_.start();
  if (!context.settings.patroni_manage)
    return;
  variables::check_postgres_settings(context);
  server_.when_sampled([this] { examiner_.take_sample(); });
}

void Probes::look() {
  remote_ports_.look();
  if (!around_.context.settings.patroni_manage)
    return;
  examiner_.look();
  server_.look();
  pages_.look();
  diagnosis_.look();
  setup_.look();
  traffic_.look();
  tools_.look();
  slots_.look();
  warnings_.look();
  if (has_pool_)
    connections_.look();
}

void Probes::describe(supervisor::NodeStatus& status) const {
  processes_.describe(status);
  remote_ports_.describe(status);
  start_.describe(status);
}

void Probes::answer(const supervisor::AskOpinion& ask) {
  if (!asked_for_opinion_.insert(ask.node).second)
    return;
  const Endpoint patroni{ask.address, around_.context.settings.host_ports.patroni};
  patroni_.ask_opinion(patroni, [this, ask](const auto& opinion) {
    asked_for_opinion_.erase(ask.node);
    if (opinion && opinion->name == ask.name)
      around_.context.feed(supervisor::OpinionHeard{ask.node, *opinion});
  });
}

}  // namespace fluxpg::daemon
