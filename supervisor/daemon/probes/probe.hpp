// A probe measures something, and tells the agent. It decides nothing, and changes nothing.
#pragma once

#include "supervisor/core/view/cluster_view.hpp"
#include "supervisor/daemon/clients/supervisord.hpp"
#include "supervisor/daemon/os/node_files.hpp"
#include "supervisor/daemon/probes/server/own_server.hpp"

namespace fluxpg::daemon {

// It outlives the probes.
struct ProbeContext {
  const Context& context;
  ProcessControl& control;
  const Self& self;
  const OwnServer& server;
  const supervisor::ClusterView& view;  // it tells what is worth measuring

  const supervisor::health::Report* own_report() const { return view.report_of(view.self()); }
  // As this node's Patroni has last said.
  supervisor::PostgresRole own_role() const {
    const supervisor::NodeView* own = view.node(view.self());
    return own == nullptr ? supervisor::PostgresRole::kUnknown : own->patroni_role;
  }
  // Puts a part into this node's report; nullopt withdraws it.
  template <class Part>
  void report(std::optional<Part> part) const {
    context.feed(supervisor::PartMeasured{std::move(part)});
  }
};

}  // namespace fluxpg::daemon
