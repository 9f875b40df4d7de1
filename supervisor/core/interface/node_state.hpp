// What a node remembers after a restart: state.json in DATA_DIR. The agent saves it before it does
// anything that depends on it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/ids.hpp"
#include "gossip/verdict/types.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::supervisor {

struct Peer {
  NodeId id;
  std::string address;
  std::uint16_t gossip_port = 0;
  bool operator==(const Peer&) const = default;
};
// An operator told this node to leave the cluster for good.
struct LeaveState {
  enum class Stage : std::uint8_t {
    kHandsOver,
    kConsents,
    kLeft
  } stage = Stage::kHandsOver;
  std::int64_t since_ms = 0;  // unix time at which this stage began, for people
  bool operator==(const LeaveState&) const = default;
};
// A voter as etcd last listed it.
struct KnownVoter {
  MemberId member;
  NodeId node;  // zero: no key is bound to it
  std::string name;
  std::string address;
  std::int64_t silent_since_ms = 0;  // unix time; 0: it lived when this was written
  // True if its promotion or removal was decided, and no member list has shown the result yet.
  bool uncertain = false;
  bool operator==(const KnownVoter&) const = default;
};
struct KnownLearner {
  MemberId member;
  NodeId node;  // zero: no key is bound to it
  std::string name;
  bool complete = false;  // only for this node itself: its etcd data has Patroni's keys
  bool operator==(const KnownLearner&) const = default;
};
// A restarted etcd without a leader does not return its member list. So the node remembers what it
// needs to judge a lost majority.
struct ClusterMemory {
  ClusterId cluster;
  std::vector<KnownVoter> voters = {};
  std::vector<KnownLearner> learners = {};  // each may have been promoted since
  // Claims to replace this cluster, whose majority lived on; zero: none.
  ClusterId rejected_recovery = {};
  bool operator==(const ClusterMemory&) const = default;
};
// A recovery on this node.
struct RestoreOrder {
  // Successor and signature are added when the restored etcd is known.
  record::RecoveryNotice given_up;
  std::string token;         // of the new cluster
  bool lacks_proof = false;  // an automatic one that goes on from the best copy
  bool operator==(const RestoreOrder&) const = default;
};

// The states of a node's membership. life_cycle.hpp has the only functions that lead from one to
// another.
namespace life {

// The node belongs to no cluster. It may bootstrap one, or join one.
struct Unattached {
  ClusterId preferred = {};  // the recovered cluster that it gave its data up for; zero: any
  bool operator==(const Unattached&) const = default;
};
// The node agreed to a bootstrap plan. etcd was not started for it.
struct Promised {
  verdict::FoundingPlan plan;
  bool operator==(const Promised&) const = default;
};
// etcd was started for the plan. The node does not know yet whether the plan was committed.
struct Bootstrapping {
  verdict::FoundingPlan plan;
  bool operator==(const Bootstrapping&) const = default;
};
// The plan was not committed. Its etcd is being stopped, and its data archived.
struct Abandoning {
  verdict::FoundingPlan plan;
  bool operator==(const Abandoning&) const = default;
};
// A voter or learner. Its etcd has data, or is about to join with an empty disk.
struct Member {
  ClusterMemory memory;
  MemberId id;
  // The plan by which this node created the cluster; nullopt: it joined later.
  std::optional<verdict::FoundingPlan> plan = {};
  bool operator==(const Member&) const = default;
};
// The cluster removed this node, and its etcd data is gone. It joins only this cluster again.
struct Evicted {
  ClusterMemory memory;
  bool operator==(const Evicted&) const = default;
};
// A copy of the etcd data is being made a cluster of its own.
struct Restoring {
  Member before;
  RestoreOrder order;
  bool operator==(const Restoring&) const = default;
};
// etcd runs on that copy. Its keys still describe the old cluster.
struct Restored {
  RestoreOrder order;
  bool operator==(const Restored&) const = default;
};

}  // namespace life

using LifeCycle =
    std::variant<life::Unattached, life::Promised, life::Bootstrapping, life::Abandoning,
                 life::Member, life::Evicted, life::Restoring, life::Restored>;
const char* to_text(const LifeCycle& life);  // "unattached", …

// Why another cluster may have taken the place of this node's.
enum class Absence : std::uint8_t {
  kNone,
  kWasDown,
  kWasUnlisted  // or Flux lists a node that this one has never met
};

struct NodeState {
  std::string app;
  Incarnation incarnation_limit;
  LifeCycle life;
  // Of the last plan that this node abandoned: its etcd never starts again with an empty disk.
  std::string abandoned_token;
  // The cluster that an operator replaced with this node's copy; zero: none.
  ClusterId recovered_from;
  // Addresses of the other nodes, so that this node finds them without the Flux API.
  std::vector<Peer> peers;
  std::optional<LeaveState> leave;  // nullopt: the node does not leave
  // PostgreSQL's data here is from a cluster that was given up. It is not rewound until its WAL has
  // been compared with the primary's.
  bool must_compare_wal = false;
  // That data has commits of its own. It is set aside for good, and copied from the primary again.
  bool clones_postgres = false;
  // The app has had a database, so an empty one needs an operator's order.
  bool has_met_database = false;
  // This standby has not streamed for so long that the primary may commit without it.
  bool has_resigned = false;
  Absence absence = Absence::kNone;  // etcd stays down meanwhile
  // While there is no primary: this node's copy has all commits from before this unix time.
  std::int64_t complete_until_ms = 0;
  // Commits after that time may be missing, and etcd does not say so yet.
  bool has_untold_loss = false;
  bool operator==(const NodeState&) const = default;

  template <class State>
  bool is() const {
    return std::holds_alternative<State>(life);
  }
  template <class State>
  const State* as() const {
    return std::get_if<State>(&life);
  }
  const life::Member* membership() const;  // also while it restores; nullptr: it is no member
  // nullptr: this node belongs to no cluster.
  const ClusterMemory* memory() const;
  ClusterId cluster() const;  // zero: it belongs to none
  MemberId member() const;    // zero: it is no member
  const std::vector<KnownVoter>& voters() const;
  const std::vector<KnownLearner>& learners() const;
  // The bootstrap plan that this node promised, or created its cluster by. nullptr: none.
  const verdict::FoundingPlan* plan() const;
  // The same, but nullptr if etcd was never started for it.
  const verdict::FoundingPlan* started_plan() const {
    return is<life::Promised>() ? nullptr : plan();
  }
  // The unfinished `recover`. nullptr: none.
  const RestoreOrder* restore_order() const;

  bool keeps_postgres() const { return must_compare_wal || clones_postgres; }
  bool consents() const { return leave && leave->stage != LeaveState::Stage::kHandsOver; }
  bool left() const { return leave && leave->stage == LeaveState::Stage::kLeft; }
};

}  // namespace fluxpg::supervisor
