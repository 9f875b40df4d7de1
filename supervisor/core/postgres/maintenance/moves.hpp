// Finds the next move of a piece of planned work: which node may go down, and who follows a
// primary.
#pragma once

#include <deque>
#include <variant>

#include "supervisor/core/interface/reasons/work.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

// Where the primary should be, by name: the lower, the better. A node without an entry comes last.
using Preferences = std::map<std::string, std::size_t>;
std::size_t preference_of(const Preferences& preferences, const std::string& name);
// True if clients would wait long for this standby to replay the rest.
bool is_late(const Vitals& standby);

// What was just read.
struct Situation {
  const Observation& observed;
  const record::PatroniCluster& patroni;
  // Patroni's keys are seconds old, so the primary itself says who streams.
  const PostgresReplied& primary;
  const ClusterView& view;
  const Preferences& preferences;

  bool primary_runs() const {
    return primary.place && primary.place->role == PostgresRole::kPrimary;
  }
  // True for the running primary, and for a standby that streams and, if it should, confirms
  // commits.
  bool is_ready(const std::string& name) const;
};

// What gossip knows of bearer_of(name). nullptr: nothing, or only a twin has that name.
const gossip::NodeInfo* node_called(const Observation& observed, const std::string& name);
// True if `node` has a better standing than `other`, or if both are surplus and Flux removes
// `other` first.
bool is_better_primary(const Observation& observed, const gossip::NodeInfo& node,
                       const gossip::NodeInfo& other);
// The ready standby that is preferred or has the least to replay, or `wanted` if that one is fit.
// Empty: there is none.
std::string successor(const Situation& situation, const std::string& wanted, Work work);
// What this standby waits for before a repair takes it down although it works.
// `for_pages`: it replaces its database.
Obstacle missing_for_repair(const Situation& situation, bool for_pages);
// True if the primary itself asks to go, because of its disk or its standing.
constexpr bool is_forced_switchover(Work work) {
  return work == Work::kFullDisk || work == Work::kDamagedPages || work == Work::kIneligible;
}

struct Job {
  Work work = Work::kRepair;
  bool ordered = false;  // by an operator
  std::string successor = {};
  bool only_pending = true;
  bool despite_unwell = false;
  TimePoint deadline = kNever;
  WorkWait waits_for = {Awaited::kLock};
  std::string first_primary = {};  // at the first move; empty: there was none yet
  struct Restart {
    std::string node;
    bool if_pending = false;
  };
  std::deque<Restart> restarts = {};  // still to do
  bool has_restarted = false;
  bool only_here = false;  // a restart of this node alone

  bool begun() const { return !first_primary.empty(); }
  bool is_under_way() const { return ordered || begun(); }
};

// It takes `node` down.
struct Move {
  enum class Kind : std::uint8_t {
    kSwitchOver,
    kRestart,
    kRestartPrograms,
    kLetGo,
    kRepair,
    kUpgrade
  } kind = Kind::kRepair;
  std::string node = {};
  std::string standby = {};  // that a switchover or an upgrade has chosen
  bool operator==(const Move&) const = default;
};
struct JobEnd {
  bool is_done = false;
  std::string text;  // the result, or why it has failed
};
using NextStep = std::variant<WorkWait, Move, JobEnd>;

// Lets the primary stop for a major upgrade.
struct UpgradeLock {
  etcd::LeaseId lease;
  record::PatroniCluster patroni;  // as it was when the maintenance lock was written
  std::string second;  // the standby that gets the first copy; empty: the cluster has one node
};

// Not for a repair. Leaves the next restart at the front of `job.restarts`.
NextStep next_step(Job& job, const Situation& situation);

}  // namespace fluxpg::supervisor
