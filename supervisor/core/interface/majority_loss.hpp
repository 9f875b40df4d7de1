// What an operator needs to know when etcd has lost its majority: which voters are missing, and
// what data each live node has.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "discovery/listing.hpp"
#include "gossip/core/member.hpp"

namespace fluxpg::supervisor {

enum class PostgresRole : std::uint8_t {
  kUnknown,
  kPrimary,
  kReplica
};
const char* to_text(PostgresRole role);  // "unknown", "primary", "replica"; gossip sends this text
PostgresRole postgres_role_from_text(std::string_view text);

struct PostgresPlace {
  PostgresRole role = PostgresRole::kUnknown;
  std::string system_id;
  std::uint32_t timeline = 0;
  std::uint64_t lsn = 0;  // end of the received log
  bool operator==(const PostgresPlace&) const = default;
};

struct LostVoter {
  MemberId member;
  NodeId node;
  std::string name;
  std::string address;  // empty: unknown
  std::string since;    // how long it has been silent
  discovery::Presence listed = discovery::Presence::kUnknown;
  std::string may_live;    // why it may still be alive; empty: it is silent and unlisted
  bool uncertain = false;  // it may not be a voter, because a change of it was under way
};

// Which copy of the lost cluster's etcd data a node has, from worst to best. That of a learner may
// be incomplete.
enum class EtcdCopy : std::uint8_t {
  kNone,
  kOfLearner,
  kOfVoter
};

struct Survivor {
  NodeId node;
  std::string name;
  std::string address;
  bool self = false;
  ClusterId cluster;
  EtcdCopy copy = EtcdCopy::kNone;
  gossip::DataState data = gossip::DataState::kUnknown;
  std::optional<std::uint64_t> raft_index;  // applied; nullopt: its etcd does not answer
  std::uint64_t raft_term = 0;
  std::optional<PostgresPlace> postgres;
  bool has_database = false;  // also if `postgres` is not known
};

struct MajorityLoss {
  ClusterId cluster;
  // If it is not known whether one node is a voter, these count the voter set that lacks more
  // votes.
  std::size_t voters = 0;
  std::size_t needed = 0;
  std::size_t live = 0;  // survivors that are voters
  // Size of a majority, with the uncertain voter and without it.
  std::size_t majority_with = 0;
  std::size_t majority_without = 0;
  bool has_leader = false;
  std::vector<LostVoter> lost;
  std::vector<Survivor> survivors;  // all live nodes, this node first
  std::string cure;                 // what would restore the majority without `recover`
  std::string unsure;               // which member may or may not be a voter; empty: none
  bool left = false;                // this node has left the cluster
};

// The arguments of `fluxpgctl recover`.
struct RecoverOrder {
  std::string app;
  // Addresses of voters that may be alive; the operator confirmed that they are lost.
  std::vector<std::string> although;
  bool operator==(const RecoverOrder&) const = default;
};

// The node to recover from: the voter with the newest data. PostgreSQL's position counts first,
// then etcd's. If no voter has data, it is a learner. nullptr: no node has a copy.
const Survivor* most_advanced(const MajorityLoss& loss);
// Why `recover` is refused on this node. Empty: it is not.
std::string recover_refusal(const std::optional<MajorityLoss>& loss, const std::string& app,
                            const RecoverOrder& order);
// The same, without the check of the app's name.
std::string recover_obstacle(const std::optional<MajorityLoss>& loss,
                             const std::vector<std::string>& although);
// "node-2 (198.18.0.12)"
std::string named(const LostVoter& voter);
// How a command names the voter: by its address, if that is known.
const std::string& argument_for(const LostVoter& voter);
// "a, b and c"
std::string enumerated(const std::vector<std::string>& names, const char* last = " and ");

}  // namespace fluxpg::supervisor
