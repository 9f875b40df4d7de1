// What all parts of the agent read while they decide. Created for each input.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "base/signing.hpp"
#include "discovery/listing.hpp"
#include "gossip/core/node.hpp"
#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/core/interface/standing.hpp"
#include "supervisor/core/observation/etcd_view.hpp"
#include "supervisor/core/observation/omissions.hpp"

namespace fluxpg::supervisor {

// When each node's etcd was last known to work: its daemon signed a statement, or the etcd answered
// this node itself.
class Liveness {
 public:
  void note(const NodeId& node, TimePoint at) {
    times_[node].works = at;
    times_[node].refused = {};
  }
  void answered(const NodeId& node, TimePoint at, MemberId leader = {}) {
    note(node, at);
    times_[node].answered = at;
    times_[node].leader = leader;
  }
  // Its daemon answered, and could not confirm that its etcd works.
  void refused(const NodeId& node, TimePoint at) {
    if (!refuses(node, at))
      times_[node].refused_since = at;
    times_[node].refused = at;
  }
  // True if that was less than 10 s ago. A daemon that no longer answers this node says nothing
  // about its etcd.
  bool refuses(const NodeId& node, TimePoint now) const {
    return of(node).refused != TimePoint{} && now - of(node).refused < seconds(10);
  }
  // True if its daemon has said so for 10 s. An etcd that only starts, or is busy, works again by
  // then.
  bool etcd_fails(const NodeId& node, TimePoint now) const {
    return refuses(node, now) && now - of(node).refused_since >= seconds(10);
  }
  // When its etcd itself last answered this node. TimePoint{}: never.
  TimePoint last_answer(const NodeId& node) const { return of(node).answered; }
  bool last_answer_named_leader(const NodeId& node) const { return of(node).leader != MemberId{}; }
  // If its etcd never worked: since this daemon started. Earlier silence does not count.
  TimePoint last(const NodeId& node, TimePoint started) const {
    return of(node).works == TimePoint{} ? started : of(node).works;
  }

  void died(const NodeId& node, TimePoint at) { times_[node].died = at; }
  // Restarts the timeout for a silent etcd when its daemon is new or was away for at least a
  // minute. The etcd needs time to start. Shorter absences do not count. Otherwise a daemon that
  // crashes in a loop would protect its dead etcd for ever.
  void returned(const NodeId& node, TimePoint at) {
    Times& times = times_[node];
    if (times.died == TimePoint{} || at - times.died >= minutes(1))
      times.returned = at;
    times.refused = {};
  }
  // Two nodes use this id, so the daemon that cannot confirm its etcd may be that of a copied
  // volume.
  void has_copy(const NodeId& node, TimePoint at) {
    times_[node].returned = at;
    times_[node].refused = {};
  }
  // Since when a live daemon has been unable to confirm that its etcd works.
  TimePoint etcd_silent_since(const NodeId& node, TimePoint started) const {
    return std::max(of(node).returned, last(node, started));
  }

 private:
  struct Times {  // TimePoint{}: never
    TimePoint works{}, answered{}, died{}, returned{}, refused_since{}, refused{};
    MemberId leader;  // of the last answer
  };
  Times of(const NodeId& node) const {
    const auto found = times_.find(node);
    return found == times_.end() ? Times{} : found->second;
  }

  std::map<NodeId, Times> times_;
};

// What tells whether the app has had a database.
struct AppPast {
  std::optional<RepositorySeen> repository = {};
  TimePoint looked_at{};  // at the repository
  AppSeen app = {};
  // The last look that found backups. It outlasts some minutes of looks that fail.
  std::optional<RepositorySeen> backups = {};
  TimePoint backups_seen_at{};
};

struct Observation {
  const AgentConfig& config;
  const Signing& signing;
  const gossip::Node& gossip;
  const discovery::Listing& listing;
  const EtcdView& view;
  const NodeState& state;  // what this node remembers; changed only by Effects::become
  const Liveness& liveness;
  const std::map<MemberId, TimePoint>& unclaimed_since;  // members without a known node
  TimePoint started;
  std::uint32_t instances = 0;  // 0: unknown
  std::string unwell;           // why this node abstains from votes; empty: it votes
  bool stopping = false;
  TimePoint majority_heard_since{};  // kNever: this node does not hear a majority of the voters
  TimePoint leaderless_since{};      // kNever: this node's etcd has a leader
  const HostStatus& host;
  bool host_known = false;  // false: `host` was not read yet
  const PostgresSeen& postgres;
  const std::optional<PostgresSettingsChecked>& settings;
  const AppPast& past;
  const Omissions& omissions;
  // false: the latest answers of the Flux API do not agree on them yet.
  bool instances_are_sure = true;

  const NodeId& self() const { return gossip.self().id; }
  // True if this node has no etcd data, or only that of a bootstrap plan that was never committed.
  bool has_no_etcd_data() const;
  // nullptr for this node itself and for nodes never heard of.
  const gossip::MemberView* heard(const NodeId& node) const;
  const gossip::NodeInfo* info(const NodeId& node) const;  // this node included
  bool alive(const NodeId& node) const;  // alive or only suspected; this node itself: always
  // The node says that its PostgreSQL is the primary, and it is not of another cluster.
  bool is_our_primary(const gossip::NodeInfo& node) const;
  // A live node, or this one, is such a primary.
  bool cluster_has_primary() const;
  Standing standing(const NodeId& node) const;  // as it announces it
  bool votes(const NodeId& node) const;         // etcd lists it as a voter
  // True if the node's daemon answers, and its etcd has not for a while.
  bool etcd_fails(const Now& now, const NodeId& node) const {
    return alive(node) && liveness.etcd_fails(node, now.boot);
  }
  // True if gossip reports the node dead, and its etcd has answered since. Then only its daemon is
  // gone or unreachable.
  bool reachable_only_through_etcd(const Now& now, const NodeId& node) const;
  // Live members of any cluster, without suspects.
  std::vector<const gossip::NodeInfo*> with_etcd() const;
  // Of these, those of another cluster than this node's.
  std::vector<const gossip::NodeInfo*> members_of_other_clusters() const;
  // True if a majority of the voters answers this node, through gossip or etcd. This node counts.
  bool hears_majority(const Now& now) const;
  NodeId node_of(MemberId member) const;  // zero: no key is registered for it
  MemberId own_member() const;            // zero: not in the member list
  std::string name_of(MemberId member) const;
  std::map<MemberId, std::string> names() const;
  std::string name_of(const NodeId& node) const;
  // From gossip, or else from etcd; empty: unknown.
  std::string address_of(const NodeId& node) const;
  discovery::Presence presence(const Now& now, const NodeId& node) const;
  // For the eviction of a dead node, a shorter absence is enough. describe_presence() is about this
  // one.
  discovery::Presence presence_of_dead(const Now& now, const NodeId& node) const;
  std::string describe_presence(const Now& now, const NodeId& node) const;
  // A new node that answers at a dead node's address. If that address is listed, the list means the
  // new node. nullptr: there is none.
  const gossip::NodeInfo* node_at_same_address(const Now& now, const NodeId& node) const;
  std::string peer_url(const gossip::NodeInfo& info) const;
  RunEtcd own_etcd() const;  // as the only member of its cluster
  static EtcdTarget etcd_of(const gossip::NodeInfo& info);
  // A member's etcd. If gossip does not know its node, at the address from which it joined.
  // nullopt: unknown.
  std::optional<EtcdTarget> etcd_of(MemberId member, const NodeId& node) const;
};

// True if a major upgrade has made that node's database from this copy's, and so has all its
// commits. A copy on a later timeline has gone on without that node, so neither replaces the other.
bool succeeds(const gossip::NodeInfo& node, const std::string& system_id, std::uint32_t timeline);

record::PatroniCluster patroni_keys_in(const std::string& app, const etcd::RangeResult& range);

// An answer of etcd on its way to the part that asked.
struct EtcdReply {
  const Now& now;
  const Observation& observed;
  const etcd::Result& result;
};

}  // namespace fluxpg::supervisor
