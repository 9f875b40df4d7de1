// Calls to etcd and their answers, as plain structs.
//
// All requests are built from these structs. etcd's gateway ignores misspelt fields, so a typo
// could turn a compare-and-swap into an unconditional write.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/expected.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"

namespace fluxpg::etcd {

using LeaseId = StrongNumber<struct LeaseIdTag>;

struct Header {
  ClusterId cluster;
  MemberId member;  // the member that answered
  std::int64_t revision = 0;
  std::uint64_t raft_term = 0;
  bool operator==(const Header&) const = default;
};

struct Member {
  MemberId id;
  std::string name;  // empty: added, but never started
  std::vector<std::string> peer_urls;
  std::vector<std::string> client_urls;
  bool learner = false;
  bool operator==(const Member&) const = default;
};

struct KeyValue {
  std::string key;
  std::string value;
  std::int64_t create_revision = 0;
  std::int64_t mod_revision = 0;
  LeaseId lease;
  bool operator==(const KeyValue&) const = default;
};

struct GetStatus {};  // of the member that is asked; works without a quorum
// With `linearizable`, the current list, which needs a quorum. Otherwise the list that this member
// knows.
// etcd 3.4 ignores the flag of its own API, so the adapter first makes a linearizable read on the
// same member.
struct ListMembers {
  bool linearizable = true;
};
struct AddLearner {
  std::string peer_url;
};
struct Promote {
  MemberId id;
};
struct RemoveMember {
  MemberId id;
};
struct TransferLeadership {
  MemberId to;
};
// One key, or with `prefix` all keys that begin with it, oldest first.
struct Range {
  std::string key;
  bool prefix = false;
  bool serializable = false;
  std::int64_t limit = 0;  // 0: the adapter's limit
  bool newest_first = false;
};
struct Compare {
  enum class What {
    kCreateRevision,
    kModRevision
  } what = What::kModRevision;
  std::string key;
  std::int64_t equals = 0;  // 0: the key does not exist
};
// True while the key's last write has this revision. With 0, while there is no such key.
inline Compare unchanged(std::string key, std::int64_t revision) {
  return {Compare::What::kModRevision, std::move(key), revision};
}
struct Put {
  std::string key;
  std::string value;
  LeaseId lease;
};
struct Delete {
  std::string key;
};
using Write = std::variant<Put, Delete>;
// Applies all `writes` if all `compares` are true, otherwise none. Needs at least one compare.
struct Txn {
  std::vector<Compare> compares;
  std::vector<Write> writes;
};
struct GrantLease {
  Duration ttl = seconds(5);
};
struct KeepAlive {
  LeaseId lease;
};
struct RevokeLease {
  LeaseId lease;
};
struct ListAlarms {};
// Removes a NOSPACE alarm. etcd never removes it by itself.
struct DisarmAlarm {
  MemberId member;
};
struct Compact {
  std::int64_t revision = 0;
};
struct Defragment {};  // only the member that is asked

using Call = std::variant<GetStatus, ListMembers, AddLearner, Promote, RemoveMember,
                          TransferLeadership, Range, Txn, GrantLease, KeepAlive, RevokeLease,
                          ListAlarms, DisarmAlarm, Compact, Defragment>;

struct Status {
  Header header;
  std::string version;
  MemberId leader;  // 0: none
  std::uint64_t raft_index = 0;
  std::uint64_t raft_applied_index = 0;
  std::int64_t db_size = 0;
  std::int64_t db_size_in_use = 0;
  bool learner = false;
  std::vector<std::string> errors;
};
struct MemberList {
  Header header;
  std::vector<Member> members;
};
struct Added {
  Header header;
  Member member;
  std::vector<Member> members;
};
struct Changed {  // after a promotion or a removal
  Header header;
  std::vector<Member> members;
};
struct RangeResult {
  Header header;
  std::vector<KeyValue> kvs;
  std::int64_t count = 0;  // all matching keys, also those beyond the limit
};
struct TxnResult {
  Header header;
  bool succeeded = false;
};
struct Lease {
  LeaseId id;
  Duration ttl{};  // 0: the lease no longer exists
};
struct Done {};
struct Alarm {
  MemberId member;
  std::string name;  // "NOSPACE", "CORRUPT"
  bool operator==(const Alarm&) const = default;
};
struct Alarms {
  std::vector<Alarm> raised;
};
using Answer =
    std::variant<Status, MemberList, Added, Changed, RangeResult, TxnResult, Lease, Done, Alarms>;

enum class ErrorKind : std::uint8_t {
  kUnreachable,       // no connection, so nothing was sent; retry later
  kTimeout,           // sent, but no answer in time; a change may still happen
  kNoLeader,          // etcd has or had no leader; a change may still happen
  kUnhealthy,         // refused: a voter is not connected; passes 5 s after a change
  kNotEnoughStarted,  // refused: too few started members
  kNotFound,          // no such member or lease
  kExists,            // a member with this URL or id exists
  kTooManyLearners,   // refused: only one learner is allowed
  kNotInSync,         // refused: the learner is still behind; retry later
  kNotLearner,        // refused: it is a voter already
  kLearner,           // a learner does not answer this call
  kStopped,           // the member is stopping; a change may still happen
  kNoSpace,           // refused: the database is full (NOSPACE alarm)
  kMalformed,         // not an answer that etcd documents
  kRefused,           // refused for another reason
};
struct Error {
  ErrorKind kind = ErrorKind::kTimeout;
  std::string message;  // one sentence, with etcd's error text
};
using Result = Expected<Answer, Error>;

// nullptr: an error, or another kind of answer.
template <class Kind>
const Kind* answer_as(const Result& result) {
  return result ? std::get_if<Kind>(&*result) : nullptr;
}

// What is known about a change after its answer. After a timeout it is kUnknown, because etcd may
// still commit it. kNotDone includes a transaction whose compares failed, and a keep-alive for a
// lost lease.
enum class Outcome : std::uint8_t {
  kDone,
  kNotDone,
  kUnknown
};
Outcome outcome(const Result& result);

std::string_view to_text(ErrorKind kind);
// The equivalent command, such as "etcdctl member remove 8e9e05c52164694d".
std::string as_etcdctl(const Call& call);

}  // namespace fluxpg::etcd
