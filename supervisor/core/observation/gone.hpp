// Decides whether a silent node is gone: whether the others may stop waiting for its data.
//
// A node is gone if nobody hears it, and the Flux API has omitted it for two minutes. It is also
// gone if it has left, if another node has its address, or if an operator says so. With NODES, only
// these last three count.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

struct NamedNode {
  NodeId id;  // zero: unknown
  std::string name;
  std::string address;  // empty: unknown
};

struct Gone {
  TimePoint first_sign;
  TimePoint since;
  bool is_certain = false;  // it does not rest on the Flux API, so the node does not run elsewhere
};

// So long must the Flux API omit a node.
inline Duration gone_after(const AgentConfig& config) {
  return 2 * config.listing.absence_window;
}

// When the node's daemon last gave a sign of life. TimePoint{}: never.
TimePoint last_heard(const gossip::MemberView& member);
// True if its daemon or its etcd answers.
bool is_heard(const Now& now, const Observation& observed, const NodeId& node);
// Since when nobody has heard the node, but at most since this daemon has run.
TimePoint silent_since(const Observation& observed, const NodeId& node);
// nullopt: the node is heard, or may return.
std::optional<Gone> gone(const Now& now, const Observation& observed, const NamedNode& node);

// The node that Patroni's keys mean by this name. After a lost disk, that is the new one.
NamedNode bearer_of(const Observation& observed, const std::string& name);
// True if a live node, or this one, has the address.
bool answers_at(const Observation& observed, const std::string& address);
// The listed addresses at which no node answers, and no copy of a volume of this cluster.
std::vector<std::string> silent_rows(const Now& now, const Observation& observed);
// True if this node knows of none that has had the address.
bool is_stranger(const Observation& observed, const std::string& address);

}  // namespace fluxpg::supervisor
