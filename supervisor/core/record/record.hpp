// Defines the values that fluxpg writes to etcd, and converts them to and from JSON.
// etcdctl-adapter/KEYS.md describes the keys.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"
#include "base/search.hpp"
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

// /fluxpg/{app}/recoveries/{unix time}: acknowledged commits may be missing.
struct Loss {
  std::int64_t complete_until_ms = 0;  // unix time; the database has all commits from before
  std::int64_t at_ms = 0;              // when the cluster went on
  std::string source = {};             // the node whose copy it went on from; empty: the backups
  bool operator==(const Loss&) const = default;
};

const char* to_text(Kind kind);              // "remove", "add-learner", "promote"
const char* to_text(Rule rule);              // the names in KEYS.md, such as "unlisted"
Rule rule_from_text(std::string_view text);  // kNone: only a newer version knows the rule
// Empty: open; otherwise "done", "refuted", "void" or "refused".
const char* to_text(Outcome outcome);

// A key that each app has, or the common beginning of several. `setup_key(app)` is the whole name.
struct KeyName {
  const char* name;
  const char* root = "/fluxpg/";
  std::string operator()(const std::string& app) const { return root + app + "/" + name; }
};

std::string prefix(const std::string& app);  // "/fluxpg/{app}/"
// EtcdView reads the five keys after this one in one request.
constexpr KeyName decision_prefix{"re"};
constexpr KeyName record_key{"record"};
constexpr KeyName remover_key{"remover"};
constexpr KeyName replaced_key{"replaced"};
constexpr KeyName losses_prefix{"recoveries/"};
// A ballot that gossip could not deliver, and the voters' answers. All belong to the remover's
// lease.
constexpr KeyName referendum_key{"referendum"};
constexpr KeyName votes_prefix{"votes/"};
constexpr KeyName founded_key{"founded"};
constexpr KeyName setup_key{"setup"};
constexpr KeyName maintenance_lock_key{"clone"};  // 0.2.0 has this name for the lock of its repairs
constexpr KeyName moved_key{"moved"};             // exists for hours after a planned switchover
constexpr KeyName paused_key{"paused"};           // exists while an operator has paused evictions
constexpr KeyName superseded_prefix{"superseded/"};
constexpr KeyName nodes_prefix{"nodes/"};
constexpr KeyName history_prefix{"history/"};
constexpr KeyName promises_prefix{"promises/"};
// What fluxpg wrote to Patroni's configuration last; see patroni_config.hpp.
constexpr KeyName patroni_written_key{"patroni"};

constexpr KeyName patroni_prefix{"", "/service/"};
constexpr KeyName patroni_leader_key{"leader", patroni_prefix.root};
// PostgreSQL's system identifier, after the database was created.
constexpr KeyName patroni_initialize_key{"initialize", patroni_prefix.root};
// Patroni's dynamic configuration; shows whether Patroni is paused.
constexpr KeyName patroni_config_key{"config", patroni_prefix.root};
// The standbys that confirm commits; without them Patroni promotes no node.
constexpr KeyName patroni_sync_key{"sync", patroni_prefix.root};

std::string vote_key(const std::string& app, MemberId voter);
std::string superseded_key(const std::string& app, ClusterId cluster);
std::string node_key(const std::string& app, MemberId member);
std::string history_key(const std::string& app, Epoch epoch);
std::string promise_key(const std::string& app, const std::string& name);  // of that node
std::string loss_key(const std::string& app, const Loss& loss);

// True if Patroni's dynamic configuration says that the cluster is paused. False if it cannot be
// read.
bool patroni_is_paused(std::string_view config_json);

template <class Value>
concept StoredValue = OneOf<Value, Record, RemoverKey, Binding, Founded, SetupProgress,
                            RecoveryNotice, verdict::Ballot, verdict::Vote>;

// Write and read JSON. An error is one sentence that names the field. Unknown fields are ignored,
// because newer versions write more.
template <StoredValue Value>
std::string to_json(const Value& value);
Expected<Record, std::string> record_from_json(std::string_view text);
Expected<RemoverKey, std::string> remover_from_json(std::string_view text);
Expected<Binding, std::string> binding_from_json(std::string_view text);
Expected<Founded, std::string> founded_from_json(std::string_view text);
Expected<SetupProgress, std::string> setup_from_json(std::string_view text);
Expected<RecoveryNotice, std::string> superseded_from_json(std::string_view text);
Expected<verdict::Ballot, std::string> ballot_from_json(std::string_view text);
Expected<verdict::Vote, std::string> vote_from_json(std::string_view text);

std::string to_json(const Loss& loss);
Loss loss_from_json(std::string_view text);  // a malformed text still tells of a loss

}  // namespace fluxpg::record
