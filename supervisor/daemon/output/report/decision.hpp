// Describes nodes and decisions in words, for both the texts and the JSON.
#pragma once

#include <string>

#include "supervisor/daemon/output/report/report.hpp"

namespace fluxpg::report {

// The node's name. If it is unknown, the beginning of the id; empty for a zero id.
std::string name_of(const NodeId& node, const Names& names);
// The gossip state, such as "alive" or "dead"; "unknown" if gossip never reported the node.
const char* gossip_text(const supervisor::MemberRow& row);
// What a survivor has, such as "only PostgreSQL".
const char* data_text(gossip::DataState data);
// In PostgreSQL's notation, such as "0/3000060".
std::string lsn_text(std::uint64_t lsn);
// Name of the member that is removed, added or promoted. If it has no name, its peer URL.
std::string subject(const record::Change& change);
// What happened to that member, such as "was removed from etcd" or "is being promoted to a voter".
std::string what_happened(const record::Record& record);
// "open", or the outcome of a closed decision.
std::string outcome(const record::Record& record);

}  // namespace fluxpg::report
