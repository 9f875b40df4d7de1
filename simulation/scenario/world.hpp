// What a scenario can observe and change. The simulator and the container harness implement it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::scenario {

using Node = std::size_t;  // an index; spare machines come last

// What a daemon reports.
struct Status {
  std::string health;     // "healthy", "degraded", "majority_lost"
  std::string evictions;  // "enforce", "shadow", "paused"
  std::size_t voters_live = 0;
  std::size_t failures_survivable = 0;
  std::vector<std::string> sentences;  // problems, and what the node waits for
};

// A fault with its target nodes.
struct ResolvedFault {
  std::string fault;
  std::vector<Node> on;
  std::vector<Node> to;
  std::optional<Duration> lasts;
  std::optional<std::size_t> backend;
  std::string with{};
};

class World {
 public:
  virtual ~World() = default;
  virtual Duration now() const = 0;  // since the start of the scenario
  virtual std::size_t nodes() const = 0;
  virtual std::string name(Node node) const = 0;

  // The truth, from etcd and the processes. No daemon is asked.
  virtual std::size_t clusters() const = 0;  // created since the start
  virtual std::size_t voters() const = 0;
  virtual std::size_t members() const = 0;
  virtual std::size_t removals() const = 0;  // of voters, since the start
  virtual bool writable() const = 0;
  virtual bool runs(Node node) const = 0;   // its daemon runs
  virtual bool works(Node node) const = 0;  // its daemon and etcd run, and etcd follows a leader
  virtual bool is_voter(Node node) const = 0;
  virtual bool is_member(Node node) const = 0;
  virtual bool evicted(Node node) const = 0;         // it was a voter, and this member was removed
  virtual bool keeps_its_data(Node node) const = 0;  // it still has the etcd data from the start
  virtual bool keeps_its_database(Node node) const = 0;  // it still has the database from the start
  virtual bool runs_postgres(Node node) const = 0;
  virtual bool confirms(Node node) const = 0;  // Patroni's /sync names it as a standby
  // Neither etcd nor a running node has anything of it.
  virtual bool forgotten(Node node) const = 0;
  // The first primary of this etcd cluster.
  virtual std::optional<Node> postgres_leader() const = 0;
  virtual std::optional<Node> primary() const = 0;  // accepts writes
  virtual std::optional<Node> remover() const = 0;
  virtual std::optional<Node> leader() const = 0;
  virtual std::optional<Node> victim() const = 0;  // the member that the open decision removes
  virtual bool decision_open() const = 0;
  virtual std::string last_rule() const = 0;   // of the last completed removal
  virtual Status status(Node node) const = 0;  // of a running node
  // How often an event has happened. See observations.hpp.
  virtual std::uint64_t happened(const std::string& event) const = 0;

  virtual void carry_out(const ResolvedFault& deed) = 0;
};

}  // namespace fluxpg::scenario
