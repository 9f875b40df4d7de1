// What the planner knows: the members of etcd, the nodes that could join, and the cluster's size.
// planner_input.cpp gathers it.
#pragma once

#include <string>
#include <vector>

#include "base/time.hpp"
#include "discovery/listing.hpp"
#include "supervisor/core/interface/reasons/membership.hpp"

namespace fluxpg::supervisor {

// A live node also has a Standing. From best to worst, it is:
// - eligible;
// - surplus: Flux may delete it at any moment, because it has more instances than it should;
// - unreachable: it calls out, but most voters cannot open one of its ports;
// - a twin: an empty node behind the address of another one.

// One member of etcd. Its node runs that etcd and the daemon, and either can fail alone. Gossip
// hears only the daemon.
struct MemberFacts {
  MemberId member;
  NodeId node;  // zero: no key is bound to the member, so it never counts as alive
  std::string name;
  std::string peer_url;
  bool alive = false;     // its daemon is, by gossip; a suspect still counts
  bool stopping = false;  // it has announced a planned stop, and no new node has its address
  bool leaving = false;   // it has announced that it leaves for good

  // Only if it is alive.
  Duration etcd_silent_for{};  // since its etcd last answered, or its daemon vouched for that
  Standing standing = Standing::kEligible;
  bool steps_down = false;  // it consents to the loss of its vote
  bool is_primary = false;
  bool has_database = false;  // its PostgreSQL runs
  WallPoint running_since{};  // of its row in the Flux API; Flux removes the newest first

  // Only if it is not.
  bool etcd_answers = false;  // to this node
  // Since its daemon or its etcd was last heard, but at most since this node has heard a majority
  // without a break. A node that was cut off has learned nothing about the others.
  Duration silent_for{};
  // Unlisted: all answers of the Flux API have lacked it for 20 s, from two backends if two answer.
  // Unknown: too few answers tell.
  discovery::Presence presence = discovery::Presence::kUnknown;
  std::string presence_text;  // for people; no rule reads it

  // Only for a voter: a ballot about it has failed in the last 10 s, or was vetoed in the last 30
  // s.
  bool contested = false;

  // Only for a learner.
  Duration stuck_for{};  // without progress
  bool in_sync = false;  // it has caught up, and answered in the last 2 s
};

// A live node that is no member of etcd.
struct NewcomerFacts {
  NodeId node;
  std::string name;
  std::string peer_url;
  Duration alive_for{};
  Duration listed_for{};  // zero: not listed
  bool fresh = false;     // it has no data, or only data of this cluster
  Standing standing = Standing::kEligible;
  bool has_database = false;  // its PostgreSQL runs
};

struct PlanInput {
  std::vector<MemberFacts> voters;  // in the order of etcd's list
  std::vector<MemberFacts> learners;
  std::vector<NewcomerFacts> newcomers;    // the best first
  std::vector<NewcomerFacts> unreachable;  // newcomers that get only the last seat
  std::uint32_t instances = 0;             // how many nodes there should be; 0: unknown
  std::uint32_t unreplaced_evictions = 0;  // evicted voters that no promotion has made up for
  bool paused = false;                     // an operator has paused evictions or Patroni
  // The variable NODES is the list, in place of the Flux API. So an operator starts the nodes.
  bool from_nodes = false;
};

// A member whose etcd answers still counts for the quorum, even if gossip does not reach its
// daemon.
inline bool is_dead(const MemberFacts& member) {
  return !member.alive && !member.etcd_answers;
}

inline DueChange change_of(const MemberFacts& member, record::Kind kind, Cause cause) {
  return {kind, member.member, member.node, member.name, member.peer_url, std::move(cause)};
}

// What a rule says about one member: its change is due, or it has to wait.
using Ruling = std::variant<Cause, Wait>;

}  // namespace fluxpg::supervisor
