// What `fluxpgctl status` and the metrics show. supervisor/daemon/output/report turns it into text.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/names.hpp"
#include "gossip/core/member.hpp"
#include "supervisor/core/interface/majority_loss.hpp"
#include "supervisor/core/interface/node_report.hpp"
#include "supervisor/core/interface/placement.hpp"
#include "supervisor/core/interface/problem.hpp"
#include "supervisor/core/interface/standing.hpp"
#include "supervisor/core/interface/upgrade.hpp"
#include "supervisor/core/interface/vitals.hpp"
#include "supervisor/core/interface/work.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::supervisor {

enum class Health : std::uint8_t {
  kHealthy,
  kDegraded,
  kMajorityLost
};
enum class EtcdRole : std::uint8_t {
  kNone,
  kVoter,
  kLearner
};
enum class BallotState : std::uint8_t {
  kNone,
  kCollecting,
  kAgreed,
  kVetoed,
  kNotEnough
};
enum class Evictions : std::uint8_t {
  kEnforced,
  kShadow,
  kPaused
};
// What happens to a commit on the primary.
enum class Commits : std::uint8_t {
  kUnknown,
  kReplicated,    // a standby confirms it
  kWaiting,       // too few standbys stream
  kOneDisk,       // the primary goes on without its standbys
  kAsynchronous,  // quorum commit is off
  kSingleNode,    // the cluster should have one node
};

struct MemberRow {
  NodeId node;  // zero: an etcd member that no node claims
  std::string name;
  std::string endpoint;                 // ADDRESS:GOSSIP_PORT
  std::optional<gossip::State> gossip;  // nullopt: never heard of
  double gossip_for_seconds = 0;
  Incarnation incarnation;
  MemberId member;  // 0: none
  EtcdRole role = EtcdRole::kNone;
  bool leader = false;
  PostgresRole postgres = PostgresRole::kUnknown;
  discovery::Presence listed = discovery::Presence::kUnknown;
  std::string version;
  std::string note;  // one sentence, such as "live but unlisted"; empty: nothing special
  std::optional<Vitals> vitals = {};                // nullopt: it is silent
  bool goes_on_purpose = false;                     // it has announced a stop, or leaves
  std::optional<std::uint32_t> round_trip_ms = {};  // to the primary
  std::optional<LocalReads> reads = {};             // nullopt: LOCAL_READS is off there
  Standing standing = Standing::kEligible;
};

struct MatrixLink {
  NodeId from;
  NodeId to;
  gossip::LinkState state = gossip::LinkState::kUnknown;
  std::uint32_t rtt_ms = 0;
};

// The running or latest ballot.
struct BallotView {
  MemberId victim;
  std::string victim_name;
  std::size_t agreeing = 0;
  std::size_t needed = 0;
  BallotState state = BallotState::kNone;
  std::string detail;  // which voters vetoed, and whose votes are missing
  std::vector<verdict::Vote> votes;
  double seconds_ago = 0;
};

// One line under "Now" in `status`.
struct Activity {
  std::string what;
  std::string waits_for;  // empty: nothing
  NodeId newcomer = {};   // the joining node, if there is one
  // For the journal and the log.
  enum class Kind : std::uint8_t {
    kOther,
    kFounding,
    kRepair,
    kCopy,
    kRestart,
    kMove
  } kind = Kind::kOther;
  std::string node = {};   // that it is about; empty: this one, or the cluster
  std::string brief = {};  // of a copy: `what` without its progress; of a move: its reason
  std::optional<Duration> waited = {};  // so far
};

inline Activity wait_about(std::string node, std::string what, std::string waits_for,
                           std::optional<Duration> waited = {}) {
  return {.what = std::move(what),
          .waits_for = std::move(waits_for),
          .node = std::move(node),
          .waited = waited};
}

// How the cluster could be faster or safer. Unlike a problem or a warning, it changes no health and
// causes no alert.
struct Suggestion {
  std::string code;
  std::string node;  // the name of the one that it is about; empty: the cluster
  std::string text;
};

// `fluxpgctl leave` on this node.
struct LeaveView {
  enum class State : std::uint8_t {
    kHandingOver,
    kConsented,
    kLeft,
    kRefused
  } state = State::kHandingOver;
  std::string detail;         // what it waits for, or why it was refused
  std::int64_t since_ms = 0;  // unix time; 0 if refused
};

// A file system that holds data.
struct Volume {
  std::string path;
  std::uint64_t free_bytes = 0;
  std::uint64_t bytes = 0;
};

struct DumpsView {
  std::int64_t newest = 0;  // unix time; 0: there is none
  std::int64_t age = 0;     // seconds
  std::size_t copies = 0;   // so many nodes have it
};

struct NodeStatus {
  std::string app;
  std::string version;
  std::vector<Problem> problems;  // the worst first; changed by the functions below
  std::vector<Problem> warnings;
  std::vector<Suggestion> suggestions;
  bool awaits_new_database = false;  // `found --new-database` would end this node's wait
  Commits commits = Commits::kUnknown;
  std::optional<bool> writable;  // a new session can commit on the primary; nullopt: not measured
  std::size_t instances = 0;     // that the cluster should have; 0: not known
  std::size_t voters = 0;
  std::size_t voters_live = 0;
  int failures_survivable = 0;
  ClusterId cluster;
  NodeId self;
  std::string self_name;
  bool own_etcd_answers = false;
  std::optional<NodeId> remover;
  Epoch epoch;
  std::optional<record::Record> open_decision;
  Evictions evictions = Evictions::kEnforced;
  std::optional<MajorityLoss> loss;  // when the majority is lost
  std::vector<MemberRow> members;
  std::vector<NodeId> nodes;
  std::vector<MatrixLink> links;
  std::vector<Activity> doing;
  std::optional<BallotView> ballot;
  std::optional<LeaveView> leave;
  std::uint32_t postgres_major = 0;  // of the cluster's database; 0: unknown
  std::string system_id;             // of the cluster's database; empty: unknown
  std::optional<UpgradeView> upgrade;
  // The last switchover or restart that an operator asked this node for.
  std::optional<OrderView> order;
  // The node that holds Patroni's; empty: none; nullopt: it cannot be read.
  std::optional<std::string> leader_key;
  // The primary that has lately had new transactions held, as it does before a planned stop.
  std::string held_by;
  std::vector<Volume> volumes;
  // Why a failover would wait for Patroni's leader key to expire; empty: it would not.
  std::string slow_failover;
  // The last primary that was replaced within seconds; without a name: none yet.
  record::ReplacedPrimary replaced;
  std::string backups;                  // the newest backup; empty: backups are off
  Figures backup_figures;               // as docs/reference/backups.md lists them
  std::optional<DumpsView> dumps;       // nullopt: nightly dumps are off
  std::vector<record::Record> history;  // newest first
  // "discovery_bad_answers.html", "verdict.vetoes", ….
  std::map<std::string, std::uint64_t> counters;

  // Does nothing if the sentence is empty.
  void add(Problem problem) {
    std::vector<Problem>& list = problem.severity == Severity::kWarning ? warnings : problems;
    const auto place = std::ranges::upper_bound(list, problem.code, {}, &Problem::code);
    if (!problem.text.empty())
      list.insert(place, std::move(problem));
  }
  void warn(Code code, std::string node, std::string text) {
    add({code, std::move(node), std::move(text), Severity::kWarning});
  }
  // For a problem that another one explains better. Without a node, that of every node.
  void withdraw(Code code, const std::string& node = "") {
    std::erase_if(problems, [&](const Problem& problem) {
      return problem.code == code && (node.empty() || problem.node == node);
    });
  }

  bool has(Code code) const { return std::ranges::count(problems, code, &Problem::code) != 0; }
  Health health() const {
    if (problems.empty())
      return Health::kHealthy;
    return problems.front().severity == Severity::kCritical ? Health::kMajorityLost
                                                            : Health::kDegraded;
  }
};

inline const char* to_text(Health health) {
  return name_of(health, {"healthy", "degraded", "majority_lost"});
}
inline const char* to_text(Commits commits) {
  return name_of(commits,
                 {"unknown", "replicated", "waiting", "one_disk", "asynchronous", "single_node"});
}
inline const char* to_text(EtcdRole role) {
  return name_of(role, {"none", "voter", "learner"});
}
inline const char* to_text(BallotState state) {
  return name_of(state, {"none", "collecting", "agreed dead", "vetoed", "not enough votes"});
}
inline const char* to_text(LeaveView::State state) {
  return name_of(state, {"handing over", "consented", "left", "refused"});
}
inline const char* to_text(Evictions evictions) {
  return name_of(evictions, {"enforce", "shadow", "paused"});
}

}  // namespace fluxpg::supervisor
