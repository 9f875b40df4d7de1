#include "supervisor/core/postgres/database/standby_wait.hpp"

#include <algorithm>

#include "supervisor/core/observation/best_copy.hpp"

namespace fluxpg::supervisor {

namespace {

// A new database has no standby yet. The clone of a small one ends within this time.
constexpr Duration kFirstStandbyWait = minutes(1);
constexpr Duration kResignsAfter = minutes(10);
constexpr Duration kStreamsAgainFor = seconds(30);  // by then /sync is as the primary wants it

// Flux may delete such a node at any time, and leave its row behind.
bool is_unwanted(const Observation& observed, const NamedNode& standby) {
  const bool is_surplus = observed.standing(standby.id) == Standing::kSurplus;
  return observed.standing(observed.self()) == Standing::kEligible &&
         (is_surplus || observed.instances == 1);
}

bool may_return_complete(const Now& now, const Observation& observed, const std::string& name) {
  if (name == record::kLostPrimary)
    return false;
  const NamedNode standby = bearer_of(observed, name);
  const gossip::NodeInfo* info = observed.info(standby.id);
  if (info != nullptr && info->leaving)
    return false;
  if (is_heard(now, observed, standby.id))
    return info == nullptr || !info->condition || !info->condition->has_resigned;
  return !is_unwanted(observed, standby) && !gone(now, observed, standby);
}

// After a forced failover the former primary may be about to follow, under its own name.
bool has_had_no_standby(const record::PatroniCluster& cluster) {
  return std::ranges::all_of(cluster.standbys,
                             [](const std::string& name) { return name == record::kLostPrimary; });
}

// While Flux lists this node, no standby takes it for gone and goes on by itself.
bool is_known_to_stay(const Now& now, const Observation& observed) {
  return observed.config.listing.from_nodes ||
         observed.listing.presence(now, observed.config.address) == discovery::Presence::kListed;
}

// The standbys replace an unreachable primary, and must stay complete for that.
bool has_reachable_primary(const Observation& observed) {
  return std::ranges::any_of(nodes_at_hand(observed), [&observed](const gossip::NodeInfo* node) {
    return node->id != observed.self() && observed.is_our_primary(*node) &&
           standing_of(*node) != Standing::kUnreachable;
  });
}

}  // namespace

void StandbyWait::tick(const Now& now, const Observation& observed,
                       const record::PatroniCluster& cluster) {
  alone_under_ = 0;
  awaited_.clear();
  const auto revision_before = std::exchange(revision_, cluster.sync_revision);
  if (revision_before != cluster.sync_revision)
    waits_ = {};
  waits_.set(cluster.member(cluster.primary).waits_for_standby, now.boot);
  if (!cluster.quorum_commit || cluster.strict_commit || cluster.sync_primary != cluster.primary)
    return;

  const auto needed = std::ranges::find_if(cluster.standbys, [&](const std::string& name) {
    return may_return_complete(now, observed, name);
  });
  bool may_go_on = needed == cluster.standbys.end();
  if (!may_go_on) {
    awaited_ = *needed;
    may_go_on =
        waits_.holds() && left(now, observed) == Duration{} && is_known_to_stay(now, observed);
  } else if (has_had_no_standby(cluster)) {
    const Duration limit = std::min(kFirstStandbyWait, observed.config.rules.standby_wait);
    const bool expects_one = observed.instances != 1 && nodes_at_hand(observed).size() > 1;
    may_go_on = waits_.holds() && (!expects_one || waits_.length(now.boot) >= limit);
  }
  if (may_go_on && cluster.primary == observed.config.name)
    alone_under_ = cluster.sync_revision;
}

Duration StandbyWait::left(const Now& now, const Observation& observed) const {
  return std::max(observed.config.rules.standby_wait - waits_.length(now.boot), Duration{});
}

void Resignation::tick(const Now& now, const Observation& observed, bool streams, Effects& out) {
  const bool is_primary = observed.postgres.role == PostgresRole::kPrimary;
  const bool fails = !streams && !is_primary && has_reachable_primary(observed);
  const Duration patience = kResignsAfter / observed.config.rules.repair_speedup;
  const bool resigns = fails_.holds_for(fails, now.boot, patience);
  const bool is_back = streams_.holds_for(streams || is_primary, now.boot, kStreamsAgainFor);
  if (!(observed.state.has_resigned ? is_back : resigns))
    return;
  NodeState next = observed.state;
  next.has_resigned = resigns;
  out.become(std::move(next));
  if (resigns)
    out.warn("this node has not streamed for " + whole_seconds(patience) +
             ", so commits no longer wait for it");
}

// A rewind ends soon, or sets the data aside.
bool Resignation::holds(const Observation& observed) {
  const HostStatus& host = observed.host;
  const bool has_copy = host.postgres_data && !host.lacks_parts;
  const bool has_lost_copy = observed.host_known && observed.state.has_met_database &&
                             host.unreadable.empty() && !has_copy && !host.is_half_rewound;
  return has_lost_copy || observed.state.has_resigned;
}

}  // namespace fluxpg::supervisor
