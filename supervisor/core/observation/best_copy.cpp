#include "supervisor/core/observation/best_copy.hpp"

#include <algorithm>

#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::supervisor {

namespace {

// Backups that cannot be read must not hold up the other copies for ever.
constexpr Duration kBackupsAreReadWithin = minutes(60);

auto end_of(const auto& copy) {
  return std::pair(copy.timeline, copy.lsn);
}

std::optional<survival_wait::TurnedOff> turned_off(const Observation& observed) {
  using By = survival_wait::TurnedOff::By;
  if (!observed.config.automatic_recovery)
    return {{By::kVariable}};
  if (observed.config.shadow)
    return {{By::kShadowMode}};
  if (observed.view.paused() || observed.view.patroni_paused())
    return {{By::kPause}};
  if (observed.state.leave || observed.stopping)
    return {{By::kLeave}};
  return std::nullopt;
}

// Of two clusters without a primary, the one with the further copy goes on.
bool is_behind_our_cluster(const Observation& observed, const gossip::NodeInfo& other) {
  const auto is_ahead = [&](const gossip::NodeInfo* ours) {
    return ours->cluster == observed.state.cluster() && ours->remains &&
           std::pair(end_of(*ours->remains), ours->cluster) >
               std::pair(end_of(*other.remains), other.cluster);
  };
  return other.remains && std::ranges::any_of(nodes_at_hand(observed), is_ahead);
}

// A node that has lost only etcd's volume returns with its copy, under a new id.
bool copy_is_at_hand(const Observation& observed, const NamedNode& node) {
  const NamedNode bearer = bearer_of(observed, node.name);
  return bearer.id && observed.alive(bearer.id) && !observed.info(bearer.id)->system_id.empty();
}

// The repository's path may have been used by an earlier database.
bool is_other_database(const Observation& observed, const RepositorySeen& backups,
                       const BestCopy& on_nodes) {
  const std::string& own =
      on_nodes.furthest == nullptr ? observed.view.database() : on_nodes.furthest->system_id;
  return !own.empty() && !backups.database.empty() && backups.database != own;
}

// The claim's time goes on falling after it has run out.
bool are_still_read(const RepositorySeen& backups) {
  return !backups.end && backups.claim_lasts <= Duration{} &&
         backups.claim_lasts > -kBackupsAreReadWithin;
}

SurvivalWait wait_without_copy(const Observation& observed) {
  const std::optional<RepositorySeen>& seen = observed.past.repository;
  const bool is_unknown = !seen || seen->state == RepositorySeen::State::kUnknown;
  if (observed.config.first_database.has_repository && is_unknown)
    return survival_wait::LookAtBackups{seen ? seen->why : ""};
  return survival_wait::DatabaseIsLost{};
}

}  // namespace

std::vector<const gossip::NodeInfo*> nodes_at_hand(const Observation& observed) {
  std::vector<const gossip::NodeInfo*> nodes{&observed.gossip.self()};
  for (const auto& [id, member] : observed.gossip.members()) {
    const bool has_left = member.info.leaving && !member.info.member;
    if (observed.alive(id) && !has_left && standing_of(member.info) != Standing::kTwin)
      nodes.push_back(&member.info);
  }
  return nodes;
}

std::optional<SurvivalWait> wait_for_other_cluster(const Observation& observed) {
  for (const gossip::NodeInfo* other : nodes_at_hand(observed)) {
    // A node that recovers has etcd's data, and names no cluster.
    const bool is_empty = !other->cluster && other->data != gossip::DataState::kHasEtcd;
    if (other->id == observed.self() || is_empty || other->cluster == observed.state.cluster())
      continue;
    if (!other->cluster || !is_behind_our_cluster(observed, *other))
      return survival_wait::OtherCluster{other->name};
  }
  return std::nullopt;
}

// A repository that is away tells nothing, and forbids as little as having none.
std::optional<SurvivalWait> wait_for_claim(const Now& now, const Observation& observed) {
  if (observed.config.first_database.has_repository && !observed.past.repository)
    return survival_wait::LookAtBackups{};
  const std::optional<RepositorySeen>& backups = observed.past.backups;
  if (!backups || backups->claim_lasts <= Duration{})
    return std::nullopt;
  const Duration left = observed.past.backups_seen_at + backups->claim_lasts - now.boot;
  return survival_wait::ClaimMayBeRenewed{std::max(left, Duration{})};
}

std::optional<SurvivalWait> obstacle_to_going_on(const Now& now, const Observation& observed) {
  if (const auto off = turned_off(observed))
    return *off;
  for (const gossip::NodeInfo* node : nodes_at_hand(observed)) {
    if (node->protocol < kProtocol)
      return survival_wait::OlderRelease{node->name};
  }
  if (auto other = wait_for_other_cluster(observed))
    return other;
  return wait_for_claim(now, observed);
}

std::optional<SurvivalWait> wait_for_lost_nodes(const Now& now, const Observation& observed,
                                                const std::vector<NamedNode>& needed,
                                                TimePoint trouble_began) {
  const Duration long_wait = observed.config.rules.best_copy_wait;
  TimePoint last_gone = trouble_began;
  for (const NamedNode& node : needed) {
    if (is_heard(now, observed, node.id))
      continue;
    const std::optional<Gone> its = gone(now, observed, node);
    if (!its)
      return survival_wait::NodeMayReturn{node.name};
    if (!copy_is_at_hand(observed, node))
      last_gone = std::max(last_gone, its->since);
  }
  TimePoint due = last_gone + long_wait;
  for (const std::string& address : silent_rows(now, observed)) {
    for (const auto& [id, member] : observed.gossip.members()) {
      const gossip::NodeInfo& info = member.info;
      if (info.address == address && !info.system_id.empty() &&
          !gone(now, observed, {id, info.name, address}))
        return survival_wait::NodeMayReturn{info.name};
    }
    // It may be a lost node at a new address. But any Flux node can add rows, so they add at most
    // one more such wait.
    const TimePoint listed = observed.listing.listed_since(address).value_or(now.boot);
    if (is_stranger(observed, address))
      due = std::max(due, std::min(listed, last_gone + long_wait) + long_wait);
  }
  if (now.boot < due)
    return survival_wait::LongWait{due - now.boot};
  return std::nullopt;
}

std::vector<NamedNode> lost_holders(const Now& now, const Observation& observed) {
  std::vector<NamedNode> lost;
  if (!observed.state.has_met_database || !observed.host.postgres_data)
    return lost;
  for (const Peer& peer : observed.state.peers) {
    const gossip::NodeInfo* info = observed.info(peer.id);
    const NamedNode node{peer.id, info == nullptr ? peer.address : info->name, peer.address};
    const bool had_copy = info == nullptr || !info->system_id.empty();
    const bool is_given_up =
        observed.omissions.is_declared(peer.address, silent_since(observed, peer.id));
    if (had_copy && !is_given_up && !is_heard(now, observed, peer.id) &&
        !copy_is_at_hand(observed, node))
      lost.push_back(node);
  }
  return lost;
}

Expected<BestCopy, SurvivalWait> best_copy_on_nodes(const Now& now, const Observation& observed) {
  const std::string& database = observed.view.database();
  BestCopy result;
  for (const gossip::NodeInfo* node : nodes_at_hand(observed)) {
    if (node->system_id.empty() || (!database.empty() && node->system_id != database))
      continue;
    if (!node->remains)
      return unexpected<SurvivalWait>(survival_wait::CopyIsUnread{node->name});
    if (node->remains->timeline == 0)
      continue;
    result.holders.push_back(node->name);
    if (result.furthest == nullptr || end_of(*node->remains) > end_of(*result.furthest->remains)) {
      result.furthest = node;
      result.loss = {node->remains->complete_until_ms, unix_ms(now.wall), node->name};
    }
  }
  std::ranges::sort(result.holders);
  return result;
}

Expected<BestCopy, SurvivalWait> best_copy(const Now& now, const Observation& observed) {
  auto on_nodes = best_copy_on_nodes(now, observed);
  if (!on_nodes)
    return on_nodes;
  const gossip::NodeInfo* furthest = on_nodes->furthest;
  const std::optional<RepositorySeen>& backups = observed.past.backups;
  if (!backups || is_other_database(observed, *backups, *on_nodes))
    return furthest == nullptr ? unexpected(wait_without_copy(observed)) : on_nodes;
  if (are_still_read(*backups))
    return unexpected<SurvivalWait>(survival_wait::LookAtBackups{});

  const CopySeen end = backups->end.value_or(CopySeen{});
  if (furthest != nullptr && end_of(*furthest->remains) >= end_of(end))
    return on_nodes;
  const auto is_empty = [](const gossip::NodeInfo* node) { return node->system_id.empty(); };
  if (std::ranges::none_of(nodes_at_hand(observed), is_empty))
    return unexpected<SurvivalWait>(survival_wait::EmptyNode{});
  return BestCopy{{}, {unix_ms(end.last_commit), unix_ms(now.wall)}};
}

// /sync names lost nodes, and Patroni would wait for their votes. Without that key, the first
// Patroni to start would win. So the new value asks for the vote of every copy.
std::vector<etcd::Write> writes_for(const BestCopy& copy, const std::string& app,
                                    const std::string& old_sync) {
  const bool restores = copy.holders.empty();
  const std::string sync =
      record::unanimous_sync(restores ? std::vector<std::string>{record::kBackups} : copy.holders);
  std::vector<etcd::Write> writes{
      etcd::Put{record::patroni_sync_key(app), record::with_timeline_of(old_sync, sync), {}},
      etcd::Put{record::loss_key(app, copy.loss), record::to_json(copy.loss), {}}};
  if (!restores)
    return writes;
  // An empty Patroni restores only without `initialize`. The others describe the lost WAL.
  for (const char* name : {"initialize", "status", "history", "failover"})
    writes.emplace_back(etcd::Delete{record::patroni_prefix(app) + name});
  return writes;
}

bool restores_instead_of_copy(const EtcdView& view) {
  const auto is_restore = [](const auto& loss) { return loss.second.source.empty(); };
  return view.founded() && view.founded()->database && !view.patroni_initialized() &&
         std::ranges::any_of(view.losses(), is_restore);
}

const verdict::DatabaseCopy* kept_copy(const EtcdView& view) {
  const bool keeps = view.founded() && view.founded()->database && !restores_instead_of_copy(view);
  return keeps ? &*view.founded()->database : nullptr;
}

bool has_doubtful_kept_copy(const Observation& observed) {
  const verdict::DatabaseCopy* kept = kept_copy(observed.view);
  return kept != nullptr && kept->node == observed.self() && observed.state.has_untold_loss &&
         !observed.view.patroni_initialized();
}

etcd::Txn note_of(const record::Loss& loss, const std::string& app) {
  const std::string key = record::loss_key(app, loss);
  return {{{etcd::Compare::What::kCreateRevision, key, 0}},
          {etcd::Put{key, record::to_json(loss), {}}}};
}

}  // namespace fluxpg::supervisor
