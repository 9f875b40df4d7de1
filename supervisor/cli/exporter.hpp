// `fluxpgctl metrics --listen`: serves the metrics of all nodes to Prometheus, and gets them over
// gossip.
#pragma once

#include "supervisor/cli/all_nodes.hpp"

namespace fluxpg::cli {

// One page in Prometheus' text format, in which fluxpg_up tells which nodes have answered.
std::string merged_metrics(const std::vector<NodeAnswer>& answers);

// Returns only if it cannot start. SIGINT and SIGTERM end the process with exit code 0.
Failure export_metrics(const Target& target, const std::string& listen);

}  // namespace fluxpg::cli
