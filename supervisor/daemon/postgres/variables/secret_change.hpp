// Decides when a node asks for its next step to the cluster secret of a changed replication
// password.
//
// The steps are those of a rotation by hand: OLD,NEW, then NEW,OLD, then NEW. Nodes work together
// while they are at most one step apart. Each step restarts the node's programs.
#pragma once

#include <optional>

#include "supervisor/daemon/postgres/variables/agreement.hpp"

namespace fluxpg::daemon::variables {

constexpr Duration kCalm = seconds(5);
// A new node knows only the new secret, and cannot get well before the others use it. So the first
// step does not wait for ever.
constexpr Duration kPatienceWithUnwell = minutes(3);

// "1": the wanted secret is accepted. "2": it is used. "3": it is the only one.
std::string secret_stage(const std::vector<std::string>& secrets, const std::string& wanted);
std::vector<std::string> next_secrets(std::vector<std::string> secrets, const std::string& wanted);

struct SecretStep {
  std::optional<Duration> after;  // this node takes it once this answer has lasted so long
  std::string waits_for;          // empty: only for the steps of the nodes
};
// For a node before the last stage.
SecretStep secret_step(const Census& census);

}  // namespace fluxpg::daemon::variables
