// Compares the variables of the nodes, without knowing their values.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

// True if both have the same value under this name, or none.
bool have_same(const Variables& a, const Variables& b, const std::string& name);

struct NodeVariables {
  NodeView node;
  Variables variables = {};  // empty: it is silent
  bool is_primary = false;
  bool serves = false;  // it is the primary, or streams from it

  // True if it has neither etcd nor a database, as when it lacks the cluster secret.
  bool is_outside() const {
    return node.role == EtcdRole::kNone && node.patroni_role == PostgresRole::kUnknown;
  }
};

struct Agreement {
  NodeVariables self;
  std::vector<NodeVariables> others;

  // The names of the live nodes with another value, separated by commas.
  std::string differing(const std::string& name) const;
  // The names of the live members that do not tell their values.
  std::string untold() const;
  // True if all live nodes have this node's value, and are a majority of the voters.
  bool agreed(const std::string& name) const;
};

Agreement agreement_in(const ClusterView& view);

}  // namespace fluxpg::supervisor
