// The gossip protocol (SWIM with Lifeguard) as one class: events go in, effects come out.
#pragma once

#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "base/random.hpp"
#include "base/time.hpp"
#include "gossip/core/config.hpp"
#include "gossip/core/message.hpp"

namespace fluxpg::gossip {

struct Tick {};
// A message from another node. Node ignores ballots, votes and bootstrap messages.
struct Received {
  Route route;
  Message message;
};
// A connection broke, or was refused. The node then pings the member. A refusal also starts a
// suspicion if the link worked before.
struct ConnectionLost {
  Endpoint endpoint;
  bool refused = false;
};
// Addresses from the Flux API. The node keeps pinging them, so a partition heals without an
// operator.
struct Seeds {
  std::vector<Endpoint> endpoints;
};
// Pings a known member now, alive or dead, for example because of a ballot. The answer appears as
// Answered.
struct ProbeNow {
  NodeId target;
  bool wants_statement = false;
};
using Event = std::variant<Tick, Received, ConnectionLost, Seeds, ProbeNow>;

struct SendTo {
  Destination to;
  Message message;
};
// Saves to disk that incarnations up to `limit` may be used. Later effects must wait until it is
// saved.
struct ReserveIncarnations {
  Incarnation limit;
};
// A state change. `from` and `to` are both alive, with the reason "joined", for a new member.
struct StateChanged {
  NodeId id;
  State from = State::kAlive;
  State to = State::kAlive;
  std::string why;
};
// Two nodes use the same id. Repeated every few seconds while it lasts.
struct IdentityConflict {
  NodeId id;
  Endpoint other;
};
// A member answered a ping of this node. The signature in `statement` is not verified yet.
struct Answered {
  NodeId id;
  Nonce nonce;
  Duration rtt{};
  std::optional<Statement> statement;
  bool asked_for_statement = false;
};
using Effect = std::variant<SendTo, ReserveIncarnations, StateChanged, IdentityConflict, Answered>;
using Effects = std::vector<Effect>;

// A member as this node sees it.
struct MemberView {
  NodeInfo info;
  State state = State::kAlive;
  TimePoint since;               // when it entered this state
  TimePoint last_answer;         // last answer to this node's own ping; TimePoint{}: never
  TimePoint last_indirect;       // last answer that another member reported
  TimePoint last_ping;           // when it last pinged this node
  Duration rtt{};                // smoothed
  std::vector<NodeId> accusers;  // members that suspect it
  // The last announcement of this id at another address: a former one, or that of a copied volume.
  std::optional<NodeInfo> elsewhere;
  TimePoint last_elsewhere;  // when a second node last spoke to this one from there
};

class Node {
 public:
  // `incarnation_limit` is from the last saved ReserveIncarnations, or 0. The node starts above it.
  Node(Config config, NodeInfo self, Incarnation incarnation_limit, std::uint64_t seed,
       const Now& now);
  ~Node();
  Node(Node&&) noexcept;
  Node& operator=(Node&&) noexcept;

  Effects handle(const Now& now, const Event& event);
  // Like handle(Received{route, message}), without copying the message.
  Effects receive(const Now& now, Route route, const Message& message);
  TimePoint next_deadline() const;

  // Announces changes of this node. Raises the incarnation if something changed. The node ignores
  // id and incarnation of `info`.
  Effects announce(const Now& now, NodeInfo info);
  // Set a function that returns a signed status of this node's etcd for a given nonce.
  using StatementSource = std::optional<Statement> (*)(void* context, const Now& now,
                                                       const Nonce& nonce);
  void set_statement_source(StatementSource source, void* context);

  const NodeInfo& self() const;
  // Without this node; dead members stay until they are forgotten.
  const std::map<NodeId, MemberView>& members() const;
  // This node's links, and those that others announced.
  const std::map<NodeId, LinkRow>& links() const;
  // Lifeguard's local health: 0 is well. It grows when this node's own timers are late.
  int ill_health() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace fluxpg::gossip
