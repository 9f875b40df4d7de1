// Who the nodes are, by gossip and etcd.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "etcdctl-adapter/types.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::supervisor {

struct Observation;

struct NodeView {
  NodeId id;  // zero: an etcd member that no node claims
  std::string name = {};
  Endpoint endpoint = {};  // of gossip; without an address: gossip has never heard of it
  Incarnation incarnation = {};
  gossip::State state = gossip::State::kAlive;
  gossip::Link link = {};  // from this node
  EtcdRole role = EtcdRole::kNone;
  PostgresRole patroni_role = PostgresRole::kUnknown;  // as its Patroni has last said
  ClusterId cluster = {};                              // zero: it has not named one

  bool lives() const { return !gossip::is_gone(state); }
  bool is_cut() const {
    return link.state == gossip::LinkState::kCut || link.state == gossip::LinkState::kRefused;
  }
};

struct Seat {
  MemberId member;
  EtcdRole role = EtcdRole::kNone;
  NodeId node;  // zero: none claims it
};
// etcd's members, or the last known voters while it cannot be read.
std::vector<Seat> seats_of(const Observation& observed);

// Those, and all live nodes.
std::vector<NodeView> nodes_of(const Observation& observed);

// The cluster of this node's etcd data, or else the one that it reads. Zero: it knows none.
ClusterId cluster_of(const Observation& observed);

// The replication slots that Patroni keeps for nodes. Any other belongs to a user, whatever its
// name.
std::set<std::string> node_slots(const record::PatroniCluster& patroni);

}  // namespace fluxpg::supervisor
