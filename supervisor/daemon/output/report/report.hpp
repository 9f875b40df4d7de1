// Writes the status of a node, or a decision, as text, JSON or metrics.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/signing.hpp"
#include "supervisor/core/interface/status.hpp"

namespace fluxpg::report {

using supervisor::NodeStatus;

struct TextOptions {
  std::size_t width = 100;  // columns; a longer word is not broken
  bool color = false;       // ANSI colours
};

// The functions for JSON return one indented object and a line break. Later versions may add
// fields.
std::string status_text(const NodeStatus& snapshot, const TextOptions& options = {});
std::string status_json(const NodeStatus& snapshot);
std::string members_text(const NodeStatus& snapshot, const TextOptions& options = {});
std::string members_json(const NodeStatus& snapshot);
std::string matrix_text(const NodeStatus& snapshot, const TextOptions& options = {});
std::string matrix_json(const NodeStatus& snapshot);
std::string decisions_text(const NodeStatus& snapshot, const TextOptions& options = {});
std::string decisions_json(const NodeStatus& snapshot);

// Shows what is left and what is missing after the majority was lost. `obstacle` says why `recover`
// would be refused; empty if it would not.
std::string recover_text(const NodeStatus& snapshot, const std::string& obstacle,
                         const TextOptions& options = {});
std::string recover_json(const NodeStatus& snapshot, const std::string& obstacle);

// Names of nodes for explain_text. It shows other nodes by the beginning of their ids.
using Names = std::map<NodeId, std::string>;
Names names(const NodeStatus& snapshot);
std::string explain_text(const record::Record& record, const Signing& verifier,
                         const Names& names = {}, const TextOptions& options = {});
std::string explain_json(const record::Record& record, const Signing& verifier,
                         const record::ReplacedPrimary& replaced = {});
std::string explain_text(const record::ReplacedPrimary& replaced, const TextOptions& options = {});

// The open decision, if there is one, then the closed ones, newest first.
std::vector<record::Record> all_decisions(const NodeStatus& snapshot);
// Returns the decisions about MEMBER, in the same order. MEMBER is one of these:
// - a node name
// - a node id, or at least its first 6 digits if no other node's id begins with them; "n-" before
//   it is allowed
// - an etcd member id in hex
std::vector<record::Record> select(const std::vector<record::Record>& history,
                                   std::string_view member);
// True if the snapshot or a decision in it mentions MEMBER. Otherwise `explain` answers that there
// is no such member.
bool knows(const NodeStatus& snapshot, std::string_view member);
// True if MEMBER means the node with this name.
bool is_called(const NodeStatus& snapshot, std::string_view member, const std::string& name);

// Progress of `fluxpgctl leave` on this node: one sentence, or {"state", "waits_for", "since"}.
std::string leave_text(const NodeStatus& snapshot);
std::string leave_json(const NodeStatus& snapshot);

// A metric that the status does not have. A name that ends in _total is a counter's.
struct Reading {
  std::string name;
  std::string help;
  double value = 0;
  std::map<std::string, std::string> labels = {};
};
// In Prometheus' text format. Readings of one name must follow each other.
std::string metrics(const NodeStatus& snapshot, const std::vector<Reading>& readings = {});

// 0 healthy, 1 degraded, 2 majority lost.
int exit_code(const NodeStatus& snapshot);

// What the cluster waits for about this member; empty: nothing.
std::string waits_text(const NodeStatus& snapshot, const std::string& member,
                       const TextOptions& options);

}  // namespace fluxpg::report
