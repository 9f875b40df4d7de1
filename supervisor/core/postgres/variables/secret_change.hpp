// Decides when a node asks for its next step to the cluster secret of a changed replication
// password.
//
// The steps are those of a rotation by hand: OLD,NEW, then NEW,OLD, then NEW. Nodes work together
// while they are at most one step apart. Each step restarts the node's programs.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "supervisor/core/postgres/variables/agreement.hpp"

namespace fluxpg::supervisor {

constexpr Duration kCalmBeforeStep = seconds(5);
// A new node knows only the new secret, and cannot get well before the others use it. So the first
// step does not wait for ever.
constexpr Duration kPatienceWithUnwell = minutes(3);

// True if it has not taken all steps.
bool changes_secret(const Variables& variables);

struct SecretStep {
  std::optional<Duration> after;  // this node takes it once this answer has lasted so long
  std::string waits_for;          // empty: only for the steps of the nodes
};
// For a node before the last stage. `listed` are the addresses in the list of nodes.
SecretStep secret_step(const Agreement& agreement, const std::set<std::string>& listed);

}  // namespace fluxpg::supervisor
