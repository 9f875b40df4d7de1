// Asks the daemons of a cluster, all at once or any one. It finds the others from one, and goes on
// when any of them dies.
#pragma once

#include <future>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "supervisor/cli/remote.hpp"
#include "supervisor/cli/roster.hpp"

namespace fluxpg::cli {

struct NodeAnswer : Answer {
  std::string name;  // of the node; its address if no daemon has told the name
};

// Only one thread may use it at a time.
class AllNodes {
 public:
  // Finds the keys and the first addresses. On a node, a missing secret is no error: only that
  // node's daemon answers then.
  static Expected<AllNodes, Failure> open(const Target& target);

  // Waits until each node has answered or failed, which takes seconds if one is silent. Returns one
  // entry per node, sorted by name.
  std::vector<NodeAnswer> ask(const daemon::StatusRequest& request);
  // The same with one entry per address, in the order of their arrival.
  std::vector<Answer> ask_each_address(const daemon::StatusRequest& request);
  // Asks the daemon that answered last. Without its answer, a request that only reads goes to all
  // others, and the first answer counts. A change goes to no other daemon, so read something first.
  Answer ask_one(const daemon::StatusRequest& request);

  // For programs that keep running, and must not wait for a silent node. send() skips a node that
  // still owes an answer to the same verb. Send status_as_json() regularly, because its answers
  // name new and removed nodes.
  void send(const daemon::StatusRequest& request);
  // Returns as soon as there are answers or failures, at the latest after `at_most`.
  std::vector<NodeAnswer> collect(Duration at_most);

  const Roster& roster() const { return roster_; }
  // Why only the daemon on this machine can be asked.
  const std::optional<Failure>& no_keys() const { return no_keys_; }

 private:
  using Seeds = Expected<std::vector<Endpoint>, Failure>;

  explicit AllNodes(Target target) : target_(std::move(target)) {}
  void send(const Endpoint& to, const daemon::StatusRequest& request);
  std::vector<Answer> receive(Duration at_most);
  // The first failure if none of them answers.
  Answer first_answer(std::vector<Endpoint> daemons, const daemon::StatusRequest& request);
  void renew_seeds();

  Target target_;
  Roster roster_;
  std::unique_ptr<GossipClient> client_;
  std::optional<Failure> no_keys_;
  std::optional<Endpoint> chosen_;                   // by ask_one()
  std::set<std::pair<Endpoint, std::string>> owed_;  // with the verb
  std::list<std::future<Answer>> local_;             // requests that do not use gossip
  std::future<Seeds> lookup_;
  TimePoint looked_up_ = boot_now();
};

}  // namespace fluxpg::cli
