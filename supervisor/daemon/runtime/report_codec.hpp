// Turns a part of a node's report into a bulletin, and back. gossip/WIRE.md has the topics.
#pragma once

#include <optional>

#include "gossip/core/message.hpp"
#include "supervisor/core/interface/node_report.hpp"

namespace fluxpg::daemon {

// Without its grace, which depends on the reader.
gossip::Bulletin bulletin_of(const NodeId& from, ClusterId cluster,
                             const supervisor::ReportPart& part);
// Missing fields keep their defaults, and unknown ones are ignored. A malformed text withdraws the
// part. nullopt: the topic is none of a report.
std::optional<supervisor::ReportHeard> report_in(const gossip::Bulletin& bulletin);

}  // namespace fluxpg::daemon
