// Asks each node once a second whether it is the primary. Patroni's port tells that to anybody,
// under the cluster's certificate.
#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <vector>

#include "supervisor/cli/proxy/stream.hpp"

namespace fluxpg::proxy {

struct NodePorts {
  std::string address;
  std::uint16_t postgres = 0;
  std::uint16_t patroni = 0;
  auto operator<=>(const NodePorts&) const = default;
};

// Any thread may use it. It has a thread for each node, and so must live until the program ends.
class PrimaryFinder {
 public:
  explicit PrimaryFinder(Authority authority) : authority_(std::move(authority)) {}

  // A node that is no longer listed is asked for as long as it answers, because the list may be
  // wrong.
  void list(const std::vector<NodePorts>& nodes);

  // The port of its PostgreSQL.
  std::optional<Endpoint> primary() const;
  // Waits for a primary that has said so after `confirmed_after`.
  std::optional<Endpoint> await(TimePoint confirmed_after, TimePoint deadline) const;
  // Waits until there is a primary, or each node has been asked.
  void await_first_answers() const;
  // True if nodes answer, but none with a certificate of the cluster.
  bool has_only_foreign_nodes() const;
  // One sentence.
  std::string why_none() const;

  const Authority& authority() const { return authority_; }

 private:
  struct Watched {
    bool is_listed = true;
    bool was_asked = false;
    std::optional<ConnectError> error;  // of the last question
    TimePoint answered_at{};
    // Outlasts an error, so that a bad link does not make a former primary look like the newest
    // one.
    std::optional<TimePoint> primary_since;
  };
  using Nodes = std::map<NodePorts, Watched>;

  void watch(const NodePorts& node);
  // The mutex must be held.
  const Nodes::value_type* newest_primary() const;

  Authority authority_;
  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  Nodes nodes_;
};

}  // namespace fluxpg::proxy
