// Says in `status` what the nodes report.
#pragma once

#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

// `status` already has its members. Without a primary, it leaves `writable` open.
void describe_vitals(const ClusterView& view, NodeStatus& status);
// Why programs do not work, the warnings about the database, and what the tools are doing.
void describe_findings(const ClusterView& view, NodeStatus& status);

// `node`: the one that they are about; empty: the cluster.
void add_conditions(const ToolReport& report, NodeStatus& status, const std::string& node = "");

// Whether change data capture would survive a failover. What only a slot's user can end is a
// warning.
std::vector<Problem> slot_problems(const ClusterView& view);

struct Creation {
  std::string progress;
  std::string error;
};
// How far the first database has come; empty once there is a primary.
Creation creation_in(const ClusterView& view);

}  // namespace fluxpg::supervisor
