// Defines the values that fluxpg writes to etcd, and converts them to and from JSON.
// etcdctl-adapter/KEYS.md describes the keys.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"
#include "gossip/verdict/types.hpp"

namespace fluxpg::record {

enum class Kind : std::uint8_t {
  kRemove,
  kAddLearner,
  kPromote
};

// Why a change is needed, or why a ballot was opened. The planner chooses the rule. Records and
// reports show its text.
enum class Rule : std::uint8_t {
  kNone,
  kUnlisted,  // dead, and gone from the Flux list
  // Dead and listed; a replacement waits, which etcd refuses because of the dead voter.
  kListedReplacement,
  kTolerance,    // dead and listed; without the dead voters, the cluster survives more failures
  kListedGrace,  // dead and listed for a long time
  // Its node no longer stands behind the member: its etcd has been silent for a long time, or it
  // has died after announcing its leave. The text of this rule is "consent".
  kAbandoned,
  kLeave,         // alive, and an operator ordered it to leave
  kGhostLearner,  // a learner that is dead, leaves or makes no progress
  kJoin,          // a new node becomes a learner
  kSpare,         // the same, to keep a second copy of etcd's data next to a single voter
  kSeatEmpty,     // a learner becomes a voter
  // Alive, and it gives up its vote: there are too many voters, or a better node for its seat.
  kStepDown,
  // An advisory ballot: no change follows. Stays last: keys.cpp goes from the first rule to this
  // one.
  kAdvisory,
};

enum class Outcome : std::uint8_t {
  kOpen,
  kDone,     // etcd's member list shows the change
  kRefuted,  // closed before the call, because the member was alive
  kVoid,     // given up: the calls had no effect, and no other one is allowed
  kRefused,  // etcd refused the call
};

// One membership change.
struct Change {
  Kind kind = Kind::kRemove;
  MemberId member;   // zero for kAddLearner, because etcd creates the id
  NodeId node;       // whose etcd it is; zero if no node key is registered for the member
  std::string name;  // only for people
  std::string peer_url;
  Rule rule = Rule::kNone;
  std::string reason;  // one sentence with the facts
  bool removes_voter() const { return kind == Kind::kRemove && rule != Rule::kGhostLearner; }
  bool is_voluntary() const { return rule == Rule::kLeave || rule == Rule::kStepDown; }
  bool operator==(const Change&) const = default;
};

// /fluxpg/{app}/record: the open decision, or the last closed one. Its mod revision is its epoch.
struct Record {
  Change change;
  verdict::Electorate electorate;
  verdict::Certificate certificate;  // without ballot id and votes for kAddLearner and kPromote
  NodeId remover;                    // the node that opened it
  std::int64_t decided_at_ms = 0;    // unix time, only for people
  std::string command;               // the equivalent etcdctl command
  // Set when the decision is closed.
  Outcome outcome = Outcome::kOpen;
  std::string detail;
  NodeId closed_by;
  std::int64_t closed_at_ms = 0;
  Epoch epoch;  // mod revision of the record while the decision was open
  bool operator==(const Record&) const = default;
  bool open() const { return outcome == Outcome::kOpen; }
};

// /fluxpg/{app}/remover, which belongs to a lease.
struct RemoverKey {
  NodeId node;
  MemberId member;
  bool operator==(const RemoverKey&) const = default;
};

// /fluxpg/{app}/nodes/{member id in hex}: the node key that signs for this member.
struct Binding {
  MemberId member;
  NodeId node;
  std::string name;
  // Address at that time. Used if gossip does not know the node, or follows a copy of its volume.
  std::string address;
  bool operator==(const Binding&) const = default;
};

// /fluxpg/{app}/founded
struct Founded {
  std::string token;
  ClusterId cluster;
  std::uint64_t round = 0;
  std::vector<verdict::Founder> founders;
  std::int64_t at_ms = 0;
  // If set: this copy of the database is kept, and its node starts PostgreSQL first.
  std::optional<verdict::DatabaseCopy> database = {};
  bool operator==(const Founded&) const = default;
};

// /fluxpg/{app}/setup: progress of the first setup of the database. It is written together with
// `founded`. Without this key, nothing is set up: the cluster is older than this feature, or an
// operator has finished the set-up by hand.
struct SetupProgress {
  bool finished = false;
  std::vector<std::string> done;  // names of the finished steps
  std::string running = {};       // a step that `node` has started
  NodeId node = {};
  std::string failed = {};   // a step that failed
  std::string content = {};  // content of the failed step; it runs again only if this changes
  std::string error = {};    // why it failed
  bool operator==(const SetupProgress&) const = default;
};

// /fluxpg/{app}/superseded/{cluster id in hex}: an operator replaced that cluster by this one.
// The new cluster was restored from the copy of one voter, and this voter signed the notice. Nodes
// with data of the old cluster join the new one only if the signature is valid.
struct SupersededVoter {
  MemberId member;
  NodeId node;
  std::string name;
  bool operator==(const SupersededVoter&) const = default;
};
struct RecoveryNotice {
  ClusterId cluster;    // the old cluster
  ClusterId successor;  // the new cluster
  // Token of the old cluster's bootstrap plan; empty: the voter did not know it.
  std::string founding_token = {};
  MemberId member;  // the voter whose copy was used, by its id in the old cluster
  NodeId node;      // the key of that voter
  std::vector<SupersededVoter> voters;  // of the old cluster
  // Addresses of voters that might have been alive; the operator confirmed that they are lost.
  std::vector<std::string> although;
  std::int64_t at_ms = 0;
  Signature signature;
  // No operator ordered it. Not signed, so that older nodes can verify the notice.
  bool automatic = false;
  bool operator==(const RecoveryNotice&) const = default;
};
std::string signed_bytes(const RecoveryNotice& superseded);

const char* to_text(Kind kind);              // "remove", "add-learner", "promote"
const char* to_text(Rule rule);              // the names in KEYS.md, such as "unlisted"
Rule rule_from_text(std::string_view text);  // kNone: only a newer version knows the rule
// Empty: open; otherwise "done", "refuted", "void" or "refused".
const char* to_text(Outcome outcome);

// Names of the keys.
std::string prefix(const std::string& app);  // "/fluxpg/{app}/"
std::string record_key(const std::string& app);
std::string remover_key(const std::string& app);
// A ballot that gossip could not deliver, and the voters' answers. All belong to the remover's
// lease.
std::string referendum_key(const std::string& app);
std::string votes_prefix(const std::string& app);
std::string vote_key(const std::string& app, MemberId voter);
// Common beginning of the record, remover, referendum and replaced
// keys, so that one read gets all of them.
std::string decision_prefix(const std::string& app);
std::string founded_key(const std::string& app);
std::string setup_key(const std::string& app);
// Exists while a replica is cloned again; the value is the node's id.
std::string maintenance_lock_key(const std::string& app);
std::string moved_key(const std::string& app);  // exists for hours after a planned switchover
std::string superseded_prefix(const std::string& app);
std::string superseded_key(const std::string& app, ClusterId cluster);
std::string paused_key(const std::string& app);  // exists while an operator has paused evictions
// PostgreSQL's system identifier, after the database was created.
std::string patroni_initialize_key(const std::string& app);
// Patroni's dynamic configuration; shows whether Patroni is paused.
std::string patroni_config_key(const std::string& app);
// The standbys that confirm commits; without them Patroni promotes no node.
std::string patroni_sync_key(const std::string& app);
// What fluxpg wrote to that configuration last; see patroni_config.hpp.
std::string patroni_written_key(const std::string& app);
std::string nodes_prefix(const std::string& app);
std::string node_key(const std::string& app, MemberId member);
std::string history_prefix(const std::string& app);
std::string history_key(const std::string& app, Epoch epoch);

// True if Patroni's dynamic configuration says that the cluster is paused. False if it cannot be
// read.
bool patroni_is_paused(std::string_view config_json);

// Write and read JSON. An error is one sentence that names the field. Unknown fields are ignored,
// because newer versions write more.
std::string to_json(const Record& record);
std::string to_json(const RemoverKey& key);
std::string to_json(const Binding& binding);
std::string to_json(const Founded& founded);
std::string to_json(const SetupProgress& progress);
std::string to_json(const RecoveryNotice& superseded);
std::string to_json(const verdict::Ballot& ballot);
std::string to_json(const verdict::Vote& vote);
Expected<Record, std::string> record_from_json(std::string_view text);
Expected<RemoverKey, std::string> remover_from_json(std::string_view text);
Expected<Binding, std::string> binding_from_json(std::string_view text);
Expected<Founded, std::string> founded_from_json(std::string_view text);
Expected<SetupProgress, std::string> setup_from_json(std::string_view text);
Expected<RecoveryNotice, std::string> superseded_from_json(std::string_view text);
Expected<verdict::Ballot, std::string> ballot_from_json(std::string_view text);
Expected<verdict::Vote, std::string> vote_from_json(std::string_view text);

}  // namespace fluxpg::record
