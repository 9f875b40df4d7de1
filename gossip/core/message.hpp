// Every message between nodes. The folder gossip/wire turns them into bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "gossip/core/member.hpp"
#include "gossip/verdict/types.hpp"

namespace fluxpg::gossip {

// Asks whether the receiver is alive. Only an answer with the same nonce counts. `wants_statement`
// also asks for a signed status of its etcd.
struct Ping {
  Nonce nonce;
  NodeId from;
  Incarnation incarnation;
  Endpoint reply_to;  // where the sender listens for gossip
  bool wants_statement = false;
  std::vector<Rumor> rumors;
  std::vector<LinkRow> links;
  bool operator==(const Ping&) const = default;
};

struct Ack {
  Nonce nonce;
  NodeId from;
  Incarnation incarnation;
  std::vector<Rumor> rumors;
  std::vector<LinkRow> links;
  std::optional<Statement> statement;
  bool operator==(const Ack&) const = default;
};

// Asks the receiver to ping `target` and to report the answer, because the sender gets none.
struct IndirectPing {
  Nonce nonce;
  NodeId from;
  NodeId target;
  Endpoint target_endpoint;
  bool operator==(const IndirectPing&) const = default;
};

struct IndirectAck {
  Nonce nonce;
  NodeId from;
  NodeId target;
  Incarnation target_incarnation;
  bool operator==(const IndirectAck&) const = default;
};

// All that the sender knows. Sent when a node joins, when news is missing, and periodically.
struct Sync {
  NodeId from;
  bool wants_reply = false;
  std::vector<Rumor> members;
  std::vector<LinkRow> links;
  bool operator==(const Sync&) const = default;
};

// A question from `fluxpgctl` on another machine, or one part of the answer. The text is a line of
// the status socket's protocol.
struct StatusLine {
  Nonce question;               // the same in a question and in all parts of its answer
  std::uint32_t following = 0;  // parts that are still to come
  std::string text;
  bool operator==(const StatusLine&) const = default;
};

// What the sender says about one topic right now. It goes directly to every node, and is repeated
// while it holds.
struct Bulletin {
  NodeId from;
  std::string topic;
  std::string text;  // empty: the sender has nothing to say about it any more
  // The next repetition may take so much longer than usual.
  std::optional<std::uint32_t> grace_ms = {};
  std::optional<ClusterId> cluster = {};  // to which the sender belongs
  bool operator==(const Bulletin&) const = default;
};

// The sender gets no answer from the Flux API. The receiver passes its own next one on.
struct ListRequest {
  NodeId from;
  bool operator==(const ListRequest&) const = default;
};

struct ListRow {
  std::string address;
  std::optional<WallPoint> running_since;
  bool operator==(const ListRow&) const = default;
};

struct ListCopy {
  std::string backend;
  std::vector<ListRow> rows;
  std::uint32_t instances = 0;  // 0: unknown
  bool operator==(const ListCopy&) const = default;
};

using Message = std::variant<Ping, Ack, IndirectPing, IndirectAck, Sync, verdict::Ballot,
                             verdict::Vote, verdict::FoundingPlan, verdict::FoundingPromise,
                             verdict::FoundingStart, StatusLine, Bulletin, ListRequest, ListCopy>;

// Sends an answer over the connection on which a message came. Only the transport can read it.
using Route = StrongNumber<struct RouteTag>;

// An address, or the connection on which a message came.
using Destination = std::variant<Endpoint, Route>;

}  // namespace fluxpg::gossip
