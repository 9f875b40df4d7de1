// Decides the steps of a switchover and of a rolling restart from Patroni's answers.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "supervisor/core/interface/status.hpp"

namespace fluxpg::runtime {

struct PatroniMember {
  std::string name;
  Endpoint api = {};
  bool leads = false;
  bool confirms = false;    // Patroni counts on it for commits
  bool may_confirm = true;  // it has no tag `nosync`
  bool may_lead = true;     // it has no tag `nofailover`
  bool ready = false;       // set by note_replication()
};
// Reads GET /cluster. Empty if the answer is malformed.
std::vector<PatroniMember> patroni_members(const std::string& body);
// Reads the primary's GET /patroni, because /cluster is seconds old. A standby is ready if it streams and, if it should, confirms commits.
void note_replication(std::vector<PatroniMember>& members, const std::string& body, bool synchronous);

// The ready standby that has the least to replay, or `wanted` if that is ready. Empty: there is none.
std::string next_primary(const std::vector<PatroniMember>& members, const supervisor::NodeStatus& status, const std::string& wanted);

struct RestartStep {
  std::string name;
  bool if_pending = false;
  bool operator==(const RestartStep&) const = default;
};
// A standby needs a higher limit, such as max_connections, before the primary, and can take a lower one only after it.
std::deque<RestartStep> restart_steps(const std::vector<PatroniMember>& members, bool only_pending);

}  // namespace fluxpg::runtime
