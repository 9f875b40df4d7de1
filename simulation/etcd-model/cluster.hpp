// One etcd cluster: its log, members, keys, leases and leader. Only data; model.hpp changes it.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "etcdctl-adapter/types.hpp"

namespace fluxpg::etcd_model {

using Members = std::vector<etcd::Member>;

// A committed entry, with the state that a member shows after it has applied it.
struct Entry {
  TimePoint at;
  std::int64_t revision = 0;
  std::shared_ptr<const Members> members;
};

// A committed membership change, for observers outside the model.
struct MembershipChange {
  enum class Kind : std::uint8_t {
    kAddLearner,
    kPromote,
    kRemove
  } kind = Kind::kRemove;
  ClusterId cluster;
  etcd::Member member;  // before a removal; after an addition or a promotion
  std::vector<MemberId> voters_before;
  std::size_t asked_host = 0;
};

struct Cluster {
  struct Lease {
    Duration ttl{};
    TimePoint expires;
  };
  ClusterId id;
  std::string token;
  std::vector<Entry> log;
  Members members;                             // after the last committed entry
  std::map<MemberId, std::size_t> removed_at;  // index of the entry that removed the member
  // Members that have run; one that starts again with an empty disk has forgotten its votes.
  std::set<MemberId> started;
  std::map<std::string, etcd::KeyValue> keys;
  // What the latest transactions replaced, with their revisions. A key that did not exist has the
  // create revision 0.
  std::deque<std::pair<std::int64_t, etcd::KeyValue>> replaced;
  std::map<etcd::LeaseId, Lease> leases;
  std::map<etcd::LeaseId, Lease> just_ended;  // etcd 3.5 may still renew these until `expires`
  std::int64_t revision = 1;
  std::uint64_t next_lease = 1;

  MemberId leader;  // zero: none
  std::uint64_t term = 1;
  bool ever_led = false;
  TimePoint quorum_lost_since = kNever;  // since when the current leader has no majority
  TimePoint elects_at = kNever;

  // Cached for the version `judged_at`: the leader's host, and whether it can commit.
  mutable std::optional<std::uint64_t> judged_at;
  mutable std::optional<std::size_t> leader_host;
  mutable bool commits = false;

  std::vector<MemberId> voters() const;
  const etcd::Member* find(MemberId member) const;
};

inline std::size_t majority(std::size_t voters) {
  return voters / 2 + 1;
}

}  // namespace fluxpg::etcd_model
