#include "supervisor/core/etcd/bootstrap/doubts.hpp"

#include <algorithm>

#include "supervisor/core/etcd/bootstrap/postgres_copies.hpp"
#include "supervisor/core/observation/best_copy.hpp"
#include "supervisor/core/observation/database_choice.hpp"

namespace fluxpg::supervisor {

using gossip::DataState;
using gossip::State;

namespace {

constexpr Duration kRecently = minutes(10);
constexpr Duration kClusterCallsWithin = seconds(8);  // two attempts to connect
// A node that has lost its row sees the new ones at its next poll, which takes up to a minute, and
// then calls them.
constexpr Duration kUnlistedCallsWithin = seconds(90);
constexpr Duration kClocksDifferBy = minutes(10);  // at most, on hosts that Flux accepts

bool has_no_etcd(const gossip::NodeInfo& info) {
  return info.data == DataState::kFresh || info.data == DataState::kOnlyPostgres;
}

// ---- Which nodes are there? ----

// Flux deletes what it no longer lists. NODES proves no such thing, so only the whole list may
// found a cluster.
std::optional<Doubt> doubt_about_own_list(const Now& now, const Observation& observed,
                                          const Excluded& without) {
  if (!observed.listing.unresolved().empty())
    return doubt::UnresolvedName{observed.listing.unresolved().front()};
  if (!observed.listing.has_good_answer() || observed.instances == 0)
    return doubt::NoAddresses{};
  std::set<std::string> known = without;
  known.merge(observed.listing.listed(now));
  if (known.size() < observed.instances)
    return doubt::ShortList{observed.instances, known.size()};
  if (now.boot - observed.started < kClusterCallsWithin)
    return doubt::ClusterMayCall{};
  return std::nullopt;
}

void add_doubts_about_list(const Now& now, const Observation& observed, const Excluded& without,
                           std::vector<Doubt>& doubts) {
  if (observed.config.listing.from_nodes) {
    if (auto gap = doubt_about_own_list(now, observed, without))
      doubts.push_back(std::move(*gap));
    return;
  }
  if (observed.instances == 0)
    doubts.emplace_back(doubt::UnknownInstances{});
  if (!observed.listing.has_good_answer())
    doubts.emplace_back(doubt::NoGoodAnswer{});
}

// One answer of one backend may lack the row of the node that holds the only copy. So with fewer
// nodes than instances, the list has to be seen for long enough.
std::optional<Doubt> doubt_about_missing_row(const Now& now, const Observation& observed,
                                             const Excluded& without) {
  if (observed.config.listing.from_nodes)
    return std::nullopt;
  std::set<std::string> known = without;
  known.insert(observed.config.address);
  known.merge(observed.listing.listed(now));
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.state == State::kAlive)
      known.insert(member.info.address);
  }
  if (known.size() >= observed.instances || observed.listing.can_detect_absence(now))
    return std::nullopt;
  return doubt::TooFewAnswers{observed.instances, known.size()};
}

// ---- Can one of them hold a cluster? ----

// True if a new node without etcd data answers at a dead node's address. Then the dead node's disk
// is gone.
bool is_replaced(const Now& now, const Observation& observed, const NodeId& id,
                 const gossip::MemberView& member) {
  if (member.state == State::kAlive)
    return false;
  if (member.info.gossip_endpoint() == observed.gossip.self().gossip_endpoint())
    return true;
  const gossip::NodeInfo* const other = observed.node_at_same_address(now, id);
  return other != nullptr && has_no_etcd(*other) && !other->cluster;
}

// True if a silent member will not return: an operator says so, or Flux has dropped it and all
// instances run elsewhere.
bool is_gone(const Now& now, const Observation& observed, const gossip::MemberView& member,
             const Excluded& without) {
  if (observed.alive(member.info.id))
    return false;
  if (without.contains(member.info.address))
    return true;
  if (observed.config.listing.from_nodes)  // DNS may hide a stopped node
    return false;
  const bool is_silent_for_long = now.boot - member.since >= observed.config.listing.absence_window;
  const bool is_unlisted =
      observed.listing.presence(now, member.info.address) == discovery::Presence::kUnlisted;
  return is_silent_for_long && is_unlisted &&
         bootstrap_candidates(observed, without).size() >= observed.instances;
}

std::optional<Doubt> doubt_about_member(const Now& now, const Observation& observed,
                                        const NodeId& id, const gossip::MemberView& member,
                                        const Excluded& without) {
  const gossip::NodeInfo& info = member.info;
  if (info.cluster && !is_replaced(now, observed, id, member) &&
      !is_gone(now, observed, member, without))
    return doubt::KnowsCluster{{info.name, info.address}, observed.alive(id)};
  // Also if it is unlisted: an operator may be recovering it.
  const bool may_have_etcd_data = member.state == State::kAlive && !has_no_etcd(info);
  if (may_have_etcd_data && !without.contains(info.address))
    return doubt::MayHaveEtcdData{info.address};
  return std::nullopt;
}

// A listed node that says nothing may be the one with the data, in the middle of a restart.
bool is_silent(const Observation& observed, const std::string& address) {
  return address != observed.config.address &&
         std::ranges::none_of(observed.gossip.members(), [&address](const auto& other) {
           return other.second.info.address == address && other.second.state == State::kAlive;
         });
}

// ---- May the database be a new one? ----

// New nodes cannot know of old ones whose rows have expired. But those see the new rows, so they
// get the time to call one of the new nodes.
Duration time_left_for_calls(const Now& now, const Observation& observed,
                             const Candidates& candidates) {
  Duration left = kUnlistedCallsWithin;
  for (const gossip::NodeInfo* node : candidates) {
    const auto listed_since = observed.listing.listed_since(node->address);
    const auto running_since = observed.listing.running_since(node->address);
    if (!listed_since)
      continue;
    const bool is_long_known = running_since && now.wall - *running_since > kClocksDifferBy;
    left = std::min(left,
                    is_long_known ? Duration{} : kUnlistedCallsWithin - (now.boot - *listed_since));
  }
  // A redeploy can wipe a node and keep its row. The old nodes know that address, and only have to
  // connect again.
  if (observed.config.on_flux_host)
    left = std::max(left, kClusterCallsWithin - (now.boot - observed.started));
  return left;
}

std::optional<Doubt> doubt_about_calls(const Now& now, const Observation& observed,
                                       const Candidates& candidates) {
  if (observed.config.listing.from_nodes || !observed.listing.has_good_answer())
    return std::nullopt;
  const Duration left = time_left_for_calls(now, observed, candidates);
  if (left > Duration{})
    return doubt::UnlistedMayCall{left};
  return std::nullopt;
}

// ---- Is the furthest copy the last one? ----

// This node has outlived all voters of its cluster, and its copy may lack commits that they had.
std::optional<Doubt> doubt_about_own_copy(const Now& now, const Observation& observed) {
  const std::vector<NamedNode> lost = lost_holders(now, observed);
  if (lost.empty())
    return std::nullopt;
  std::optional<SurvivalWait> wait = wait_for_lost_nodes(now, observed, lost, observed.started);
  if (!wait)
    wait = wait_for_claim(now, observed);
  if (const auto copy = best_copy(now, observed); !wait && !copy && observed.past.backups)
    wait = copy.error();
  return wait ? std::optional<Doubt>(doubt::BetterCopyMayReturn{*wait}) : std::nullopt;
}

}  // namespace

Candidates bootstrap_candidates(const Observation& observed, const Excluded& without) {
  std::map<NodeId, const gossip::NodeInfo*> nodes{{observed.self(), &observed.gossip.self()}};
  for (const auto& [id, member] : observed.gossip.members()) {
    const bool is_free = has_no_etcd(member.info) && !member.info.cluster;
    const bool given_up =
        member.info.data == DataState::kOnlyPostgres && without.contains(member.info.address);
    if (member.state == State::kAlive && is_free && !given_up)
      nodes[id] = &member.info;
  }
  Candidates result;
  for (const auto& [id, info] : nodes) {
    if (standing_of(*info) != Standing::kTwin || id == observed.self())
      result.push_back(info);
  }
  std::ranges::stable_sort(result, {},
                           [](const gossip::NodeInfo* info) { return standing_of(*info); });
  return result;
}

std::uint32_t count_nodes(const Now& now, const Observation& observed, const Excluded& without) {
  std::set<std::string> addresses = observed.listing.listed_within(now, kRecently);
  addresses.insert(observed.config.address);
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.state == State::kAlive || now.boot - member.since < kRecently)
      addresses.insert(member.info.address);
  }
  for (const std::string& address : without)
    addresses.erase(address);
  return std::max(observed.instances, static_cast<std::uint32_t>(addresses.size()));
}

std::vector<Doubt> doubts_about_nodes(const Now& now, const Observation& observed,
                                      const Excluded& without) {
  std::vector<Doubt> doubts;
  if (!has_no_etcd(observed.gossip.self()))
    doubts.emplace_back(doubt::OwnDiskIsUnread{});
  add_doubts_about_list(now, observed, without, doubts);
  for (const auto& [id, member] : observed.gossip.members()) {
    if (auto found = doubt_about_member(now, observed, id, member, without))
      doubts.push_back(std::move(*found));
  }
  for (const std::string& address : observed.listing.listed(now)) {
    if (!without.contains(address) && is_silent(observed, address))
      doubts.emplace_back(doubt::ListedAndSilent{address});
  }
  if (auto found = doubt_about_missing_row(now, observed, without))
    doubts.push_back(std::move(*found));
  // Only one side of a partition can have more than half.
  const doubt::NoMajorityHere share{bootstrap_candidates(observed, without).size(),
                                    count_nodes(now, observed, without)};
  if (share.here * 2 <= share.counted)
    doubts.emplace_back(share);
  return doubts;
}

bool founders_lack_database(const Now& now, const Observation& observed, const Excluded& without) {
  if (!observed.config.runs_patroni || !doubts_about_nodes(now, observed, without).empty())
    return false;
  const PostgresCopies copies = copies_among(bootstrap_candidates(observed, without));
  return !copies.furthest && copies.doubts.empty();
}

std::vector<Doubt> bootstrap_doubts(const Now& now, const Observation& observed,
                                    const Excluded& without) {
  std::vector<Doubt> doubts = doubts_about_nodes(now, observed, without);
  const Candidates candidates = bootstrap_candidates(observed, without);
  const PostgresCopies copies = copies_among(candidates);
  doubts.insert(doubts.end(), copies.doubts.begin(), copies.doubts.end());
  if (!copies.furthest && copies.doubts.empty()) {
    if (auto found = doubt_about_calls(now, observed, candidates))
      doubts.push_back(std::move(*found));
  }
  if (auto found = doubt_about_own_copy(now, observed))
    doubts.push_back(std::move(*found));
  if (founders_lack_database(now, observed, without)) {
    const DatabaseChoice choice = choose_database(now, observed);
    if (const auto* wait = std::get_if<DatabaseWait>(&choice))
      doubts.emplace_back(doubt::NoDatabase{*wait});
  }
  if (observed.standing(observed.self()) == Standing::kTwin)
    doubts.emplace_back(doubt::IsTwin{});
  return doubts;
}

}  // namespace fluxpg::supervisor
