// Other ways to handle dead members, with the same interface as the agent, for comparisons.
#pragma once

#include <memory>
#include <string>

#include "supervisor/core/interface/action.hpp"

namespace fluxpg::policy {

struct PolicyText {
  const char* name;
  const char* what;
};

inline constexpr PolicyText kPolicies[] = {
    {"ours",
     "fluxpg: a majority of the voters must agree, and one elected node makes one change at a "
     "time"},
    {"seed-updater",
     "the shell updater: every node removes each member that one answer of the Flux API lacks"},
    {"one-poll-check",
     "etcd's leader removes a member that one answer lacks and that it cannot reach itself"},
    {"lowest-id-leader",
     "the node with the lowest reachable id decides alone, with fluxpg's waiting times"},
};

struct Config {
  std::string name;
  std::string address;
};

class Policy {
 public:
  virtual ~Policy() = default;
  virtual supervisor::Actions handle(const Now& now, const supervisor::Input& input) = 0;
  virtual TimePoint next_deadline() const = 0;
};

bool is_policy(const std::string& name);
// Any policy of kPolicies except "ours", which is the agent itself.
std::unique_ptr<Policy> make_policy(const std::string& name, Config config);

// All policies name members by address, like the shell updater.
std::string peer_url(const std::string& address);
std::string client_url(const std::string& address);

}  // namespace fluxpg::policy
