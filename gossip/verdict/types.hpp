// Ballots, votes, certificates and bootstrap plans: the data with which nodes agree.
//
// No voter of etcd is removed on one node's word. The remover sends a Ballot to all voters. Each
// one looks for itself, and signs a Vote (answer.hpp). The ballot and its votes are a Certificate,
// which any node can count again (tally.hpp). A ballot only confirms: whether a removal is wanted
// at all is decided before it, in supervisor/core/etcd/membership/planner.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"

namespace fluxpg::verdict {

// All voters of etcd when the ballot was opened, dead ones included.
struct Electorate {
  ClusterId cluster;
  std::vector<MemberId> voters;  // sorted
  bool operator==(const Electorate&) const = default;
  std::size_t majority() const { return voters.size() / 2 + 1; }
  bool contains(MemberId id) const;
};

// How many of the other voters must agree to a voluntary removal. They must be a majority without
// the one that goes. One of two voters is no majority, so there both sign.
constexpr std::size_t cosigners_needed(std::size_t voters) {
  return voters == 2 ? 1 : voters / 2 + 1;
}

// The `why` of a voluntary removal: of a live member that leaves the cluster, and of one that only
// gives up its vote. Any other ballot is about an eviction.
inline constexpr const char* kLeaveRule = "leave";
inline constexpr const char* kStepDownRule = "step-down";

// The member that a ballot is about.
struct Victim {
  MemberId member;
  std::string peer_url;
  NodeId node;              // zero: no node key is registered for this member
  Incarnation incarnation;  // as the node that opened the ballot knew it
  bool operator==(const Victim&) const = default;
};

struct Ballot {
  Nonce id;
  NodeId opener;
  Victim victim;
  Electorate electorate;
  Epoch revision;       // of the decision record, when the ballot was opened
  std::string why;      // the rule that requires this ballot
  WallPoint opened_at;  // only for people; no rule reads it
  bool is_voluntary() const { return why == kLeaveRule || why == kStepDownRule; }
  bool operator==(const Ballot&) const = default;
};

// On the wire and in JSON, the first two are "dead" and "alive", also for a voluntary removal.
enum class Choice : std::uint8_t {
  kAgree,    // the victim may be removed
  kVeto,     // it must stay
  kAbstain,  // this voter cannot tell
};
// What the voter's own polls of the Flux API say about the victim.
enum class Listing : std::uint8_t {
  kUnknown,
  kListed,
  kUnlisted
};
// These texts appear in records and reports, so they must not change.
const char* to_text(Choice choice);
const char* to_text(Listing listing);

// One attempt to reach the member under ballot, made after the ballot arrived.
struct Evidence {
  std::string kind;     // "gossip-probe", "etcd-status"
  std::string outcome;  // "no answer", "refused", "answered as 8e9e…", …
  std::int64_t ms = 0;  // how long the answer took, or how long the node waited
  bool operator==(const Evidence&) const = default;
};

struct Vote {
  Nonce ballot;
  MemberId voter;
  NodeId node;
  Choice choice = Choice::kAbstain;
  Listing listing = Listing::kUnknown;
  std::string reason;
  std::vector<Evidence> evidence;
  Signature signature;  // over signed_bytes(ballot, vote)
  bool operator==(const Vote&) const = default;
};

// Ballot and votes that prove a decision. Stored with the decision, so that anyone with the node
// keys can check it.
struct Certificate {
  Ballot ballot;
  std::vector<Vote> votes;
  bool operator==(const Certificate&) const = default;
};

// The bytes that a vote signs: all fields of the ballot and of the vote.
std::string signed_bytes(const Ballot& ballot, const Vote& vote);

struct Founder {
  NodeId node;
  std::string name;
  std::string peer_url;
  bool operator==(const Founder&) const = default;
};

// A copy of the PostgreSQL data that still exists after etcd's data was lost.
struct DatabaseCopy {
  std::string system_id;  // PostgreSQL's system identifier, equal in all copies of one database
  NodeId node;
  std::uint32_t timeline = 0;
  std::uint64_t lsn = 0;
  bool operator==(const DatabaseCopy&) const = default;
};

struct FoundingPlan {
  std::uint64_t round = 0;  // a plan with a higher round replaces one that was not committed
  NodeId proposer;
  std::string token;          // random, so that two bootstraps can never merge into one cluster
  std::uint32_t counted = 0;  // how many nodes the proposer knows; a node that knows more refuses
  std::vector<Founder> founders;  // sorted by node id
  // The newest copy. Its node starts PostgreSQL first, so the cluster keeps its database. nullopt:
  // there is no database yet.
  std::optional<DatabaseCopy> database = {};
  bool operator==(const FoundingPlan&) const = default;
};

struct FoundingPromise {
  std::uint64_t round = 0;
  std::string token;
  NodeId node;
  bool promised = false;
  std::string reason;  // why the node refused
  bool operator==(const FoundingPromise&) const = default;
};

// All nodes promised. The founders now start etcd with this plan.
struct FoundingStart {
  FoundingPlan plan;
  bool operator==(const FoundingStart&) const = default;
};

}  // namespace fluxpg::verdict
