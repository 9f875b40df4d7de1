// Decides which membership change is due: at most one, with its rule and its reason.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "discovery/listing.hpp"
#include "supervisor/core/interface/settings.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::supervisor {

// What is known about one member of etcd.
struct MemberFacts {
  MemberId member;
  NodeId node;  // zero: no key is bound to it
  std::string name;
  std::string peer_url;
  bool alive = false;         // by gossip, suspects included
  bool etcd_answers = false;  // gossip reports it dead, but its etcd answers this node
  // How long neither daemon nor etcd has answered. Only time in which this node heard a majority
  // counts.
  Duration silent_for{};
  bool stopping = false;       // announced a planned stop
  bool leaving = false;        // consents to its removal
  Duration etcd_silent_for{};  // how long a live daemon has not confirmed its etcd
  discovery::Presence presence = discovery::Presence::kUnknown;  // only of dead members
  std::string presence_text;                                     // the same as a sentence
  bool contested = false;  // voters: a ballot about it has just failed
  Duration stuck_for{};    // learners: time without progress
  bool in_sync = false;    // learners: it has caught up, and answered in the last 2 s
  Standing standing = Standing::kEligible;
  bool steps_down = false;  // consents to the loss of its vote
  bool is_primary = false;
  bool has_database = false;  // its PostgreSQL runs
  WallPoint running_since{};  // of its row in the Flux API; Flux removes the newest first
};

// A live node that is no member of etcd.
struct NewcomerFacts {
  NodeId node;
  std::string name;
  std::string peer_url;
  Duration alive_for{};
  Duration listed_for{};  // zero: not listed
  bool fresh = false;     // no data, or only data of this cluster
  Standing standing = Standing::kEligible;
  bool has_database = false;  // its PostgreSQL runs
};

struct PlanInput {
  std::vector<MemberFacts> voters;  // in the order of etcd's list
  std::vector<MemberFacts> learners;
  std::vector<NewcomerFacts> newcomers;
  std::uint32_t instances = 0;             // wanted by the specification; 0: unknown
  std::uint32_t unreplaced_evictions = 0;  // evicted voters without a replacement
  bool paused = false;
  bool from_nodes = false;         // an operator starts the nodes, and not Flux
  bool has_older_release = false;  // a live node knows nothing of standings
};

struct Plan {
  std::optional<record::Change> change;
  std::vector<Activity> waiting;  // changes that are not due yet, and why
};

Plan plan(const PlanInput& input, const MembershipSettings& rules);

}  // namespace fluxpg::supervisor
