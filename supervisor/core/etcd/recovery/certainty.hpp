// Decides whether this node replaces a lost majority without an operator: at once with a proof that
// it has every commit, and otherwise when all others are long gone.
// simulation/model/survival.pml checks these rules.
#pragma once

#include <optional>
#include <variant>

#include "supervisor/core/etcd/recovery/witness.hpp"
#include "supervisor/core/interface/reasons/survival.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

enum class Proof : std::uint8_t {
  kNone,
  // The ended voters are gone for certain. But they have had the time to run out of sight before.
  kUnlessTheyRanAgain,
  kComplete
};

// `keys`: those in this node's own copy of etcd.
Proof proof_of(const Now& now, const Observation& observed, const Witness& witness,
               const record::PatroniCluster& keys);

// Survivors announce this, and the highest goes first.
constexpr std::uint32_t kRankWithProof = static_cast<std::uint32_t>(EtcdCopy::kOfVoter) + 1;

struct Recovers {
  bool lacks_proof = false;
};
// No node has a copy of etcd's data, so they found a new cluster over their databases.
struct GivesUpCluster {};
using Survival = std::variant<SurvivalWait, Recovers, GivesUpCluster>;

Survival judge_survival(const Now& now, const Observation& observed, Proof proof,
                        TimePoint majority_lost_at);

}  // namespace fluxpg::supervisor
