// What nodes know about each other: announcements, states and direct links.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"

namespace fluxpg::gossip {

// The ports at which other nodes reach this one. On Flux they differ from the container's own
// ports.
struct Ports {
  std::uint16_t postgres = 5432;
  std::uint16_t patroni = 8008;
  std::uint16_t etcd_client = 2379;
  std::uint16_t etcd_peer = 2380;
  std::uint16_t gossip = 7946;
  auto operator<=>(const Ports&) const = default;
};

enum class DataState : std::uint8_t {
  kUnknown,       // not checked yet; this node may hold the only copy
  kFresh,         // neither etcd nor PostgreSQL data on disk
  kHasEtcd,       // etcd data on disk
  kOnlyPostgres,  // PostgreSQL data, but no etcd data
};

// Fields that a newer version added at the end of a structure. This node passes them on unchanged.
struct UnknownFields {
  std::uint32_t count = 0;
  std::string bytes;  // one msgpack value after the other
  bool operator==(const UnknownFields&) const = default;
};

// The database from which a major upgrade has made another one, as it was when it stopped.
struct Predecessor {
  std::string system_id;
  std::uint32_t timeline = 0;
  bool operator==(const Predecessor&) const = default;
};

// Which roles a node may have, and its evidence about the others.
struct Roles {
  // Older nodes pass on only 512 bytes of fields that they do not know.
  static constexpr std::size_t kMaxUnreached = 32;

  // A supervisor::Standing. It is a number here, so that later releases can add values.
  std::uint32_t standing = 0;
  bool steps_down = false;  // it consents to the loss of its vote, and stays in the cluster
  // The first bytes of the ids of live nodes whose ports it cannot open.
  std::vector<std::uint64_t> unreached = {};
  bool operator==(const Roles&) const = default;
};

// What the others cannot find out by asking the node's programs.
struct Condition {
  bool has_resigned = false;  // no commit should wait for it
  bool etcd_follows = false;  // of an unreachable learner: its etcd has caught up
  bool operator==(const Condition&) const = default;
};

// What a node still has, while its cluster has no primary.
struct Remains {
  std::uint32_t etcd_rank = 0;  // a supervisor::EtcdCopy, or one more with a proof
  std::int64_t etcd_revision = 0;
  // Where the WAL on its disk ends. A timeline of 0: it has no copy of the database.
  std::uint32_t timeline = 0;
  std::uint64_t lsn = 0;
  std::int64_t complete_until_ms = 0;  // unix time; it has all commits from before
  // When it goes on by itself, in unix time; 0: that depends on the node `awaited`, if any.
  std::int64_t goes_on_at_ms = 0;
  std::string awaited = {};
  bool operator==(const Remains&) const = default;
};

// What a node announces about itself. Each change raises its incarnation.
struct NodeInfo {
  NodeId id;
  Incarnation incarnation;
  std::string name;     // such as node-198-18-0-11
  std::string address;  // IPv4
  Ports ports;
  std::string version;
  DataState data = DataState::kUnknown;
  ClusterId cluster;      // of the data on disk, or of the running etcd; 0: none
  MemberId member;        // of this node's etcd; 0: none
  std::string system_id;  // of PostgreSQL; empty: no data
  // End of the PostgreSQL log on disk, announced while PostgreSQL is stopped. 0: not known.
  std::uint32_t timeline = 0;
  std::uint64_t lsn = 0;
  std::string postgres_role;         // "primary", "replica" or "unknown"
  bool shadow = false;               // decides, but changes nothing
  bool stopping = false;             // a planned stop was announced
  bool leaving = false;              // consents to its removal for good
  std::uint64_t founding_round = 0;  // highest bootstrap round that it promised; 0: none
  // Token of the bootstrap plan that created its cluster, or that it promised; empty: none.
  std::string founding_token;
  // Fingerprint of POSTGRES_SETTINGS, after PostgreSQL passed a test start with them. Earlier
  // versions do not send it.
  std::optional<std::uint64_t> postgres_settings;
  std::optional<Predecessor> predecessor;  // of `system_id`
  std::optional<Roles> roles;              // nullopt: a node of 0.5.0 or older
  // An operator has told this node that a new database may be made; nullopt: no.
  std::optional<bool> orders_new_database;
  // The rules that it follows; nullopt: those of 0.6.0 or before, without the fields around this
  // one.
  std::optional<std::uint32_t> protocol;
  std::optional<Condition> condition;
  std::optional<Remains> remains;
  // Kept so that a newer node recognises its own announcement when an older node repeats it.
  // Otherwise it would refute that announcement for ever.
  UnknownFields unknown;
  bool operator==(const NodeInfo&) const = default;

  Endpoint gossip_endpoint() const { return {address, ports.gossip}; }
  bool listens_at(const Endpoint& endpoint) const {
    return ports.gossip == endpoint.port && address == endpoint.address;
  }
};

enum class State : std::uint8_t {
  kAlive,
  kSuspect,
  kDead,
  kLeft
};
const char* to_text(State state);  // "alive", "suspect", "dead", "left"
inline bool is_gone(State state) {
  return state == State::kDead || state == State::kLeft;
}

// News about one member. `info` is set only if the receiver may not know this incarnation.
struct Rumor {
  NodeId id;
  Incarnation incarnation;
  State state = State::kAlive;
  NodeId accuser;  // the node that suspects it; zero: none
  std::optional<NodeInfo> info;
  bool operator==(const Rumor&) const = default;
};

enum class LinkState : std::uint8_t {
  kUnknown,
  kOk,
  kSuspect,
  kCut,
  kRefused
};

struct Link {
  LinkState state = LinkState::kUnknown;
  std::uint32_t rtt_ms = 0;
  bool operator==(const Link&) const = default;
};

// The direct links of one node, as it measured them. A higher `version` is newer.
struct LinkRow {
  NodeId from;
  std::uint64_t version = 0;
  std::map<NodeId, Link> to;
  bool operator==(const LinkRow&) const = default;
};

// Signed answer to a nonce: "`age` ago my etcd answered that it is `member` of `cluster`".
struct Statement {
  NodeId node;
  Nonce nonce;
  MemberId member;
  ClusterId cluster;
  Duration age{};
  Signature signature;
  bool operator==(const Statement&) const = default;
};

}  // namespace fluxpg::gossip
