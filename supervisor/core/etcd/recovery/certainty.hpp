// Decides whether this node may replace a lost majority without an operator: only if that makes no
// second cluster and loses no commit.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

struct Evidence {
  MajorityLoss loss;
  // In this node's own copy of etcd; nullopt: it does not answer.
  std::optional<record::PatroniCluster> keys;
  bool saw_majority_end = false;
};

// Why this node does not recover the cluster now, in one sentence. Empty: it does.
std::string doubt_about_loss(const Now& now, const Observation& observed, const Evidence& evidence);

}  // namespace fluxpg::supervisor
