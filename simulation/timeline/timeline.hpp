// What happened in one run of a cluster, as plain data, and the HTML page that shows it.
//
// The simulator and the container harness both fill a Timeline. All times are seconds since the
// start of the run.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace fluxpg::timeline {

enum class State : std::uint8_t {
  // PostgreSQL on a node
  kPrimary,
  kReplica,
  kDatabaseRuns,  // its role is not known
  // etcd on a node
  kLeader,
  kVoter,
  kLearner,
  kNonMember,  // etcd runs, but is not in the member list
  // Either of them
  kStopped,  // killed, or not started yet
  kFrozen,   // the process exists but does not run
  // What the other running nodes think of a node
  kSeenAlive,
  kSeenDisputed,  // one of them suspects it, or they disagree
  kSeenDead,
  kSeenUnknown,  // no other node runs, or none has heard of it
  // The cluster: can etcd commit?
  kMajority,
  kNoMajority,
};

struct Span {
  double from = 0;
  double to = 0;
  State state = State::kStopped;
  std::string note;  // tooltip; may be empty
};

// Adds what was seen at `at`: extends the last span, or starts a new one if state or note differ.
// Call it at regular intervals, and once more at the end of the run.
void observe(std::vector<Span>& spans, double at, State state, const std::string& note = "");

struct Lane {
  std::string name;     // "node-1"
  std::string address;  // may be empty
  std::vector<Span> postgres;
  std::vector<Span> etcd;
  std::vector<Span> seen;  // by the others
};

enum class MarkKind : std::uint8_t {
  kFault,      // something was broken on purpose: "node-1 killed"
  kRepair,     // it ended: "node-1 starts again"
  kOperator,   // an operator's command: "fluxpgctl leave on node-1"
  kDecision,   // fluxpg decided or did something: "node-1 removed from etcd (rule unlisted)"
  kRole,       // "node-2 becomes primary"
  kViolation,  // something that must never happen
};

struct Mark {
  double at = 0;
  std::optional<double> until;      // for a fault that lasts
  std::optional<std::size_t> lane;  // empty: it concerns the whole cluster
  MarkKind kind = MarkKind::kFault;
  std::string text;    // plain English, names the node, at most about 60 characters
  std::string detail;  // one more sentence for the list of events; may be empty
};

// The clients' writes of one second.
struct Writes {
  double at = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t failed = 0;
};

// One number above the timeline: {"acknowledged writes lost", "0", kGood}.
struct Result {
  enum class Tone : std::uint8_t {
    kNeutral,
    kGood,
    kBad
  };
  std::string label;
  std::string value;
  Tone tone = Tone::kNeutral;
};

struct Timeline {
  std::string title;    // "Primary killed"
  std::string story;    // one or two sentences: what was done, and what followed
  std::string purpose;  // why this is tested; may be empty
  double duration = 0;
  std::vector<Lane> lanes;
  std::vector<Span> majority;  // kMajority or kNoMajority; empty: not known
  std::vector<Mark> marks;     // in any order
  std::vector<Writes> writes;  // one entry per second; empty: the run has no clients
  std::vector<Result> results;
  std::vector<std::string> violations;  // one sentence each; empty: the run passed
  std::string footer;                   // how to repeat the run: the command line
};

// One complete HTML page without external resources. Every text is escaped.
std::string render_html(const Timeline& timeline);

}  // namespace fluxpg::timeline
