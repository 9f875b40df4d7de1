#include "supervisor/core/postgres/database/stalled_election.hpp"

#include <algorithm>
#include <iterator>

#include "supervisor/core/report/survival.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kGoOnAgain = seconds(5);
constexpr int kRestoresThatMayFail = 3;

bool holds_copy(const Observation& observed, const gossip::NodeInfo& node) {
  return !node.system_id.empty() && node.system_id == observed.view.database();
}

// The former primary wins by itself, and a standby with enough votes.
bool could_elect(const Observation& observed, const record::PatroniCluster& cluster) {
  const std::vector<const gossip::NodeInfo*> nodes = nodes_at_hand(observed);
  const auto is_at_hand = [&](const std::string& name) {
    return std::ranges::any_of(nodes, [&](const gossip::NodeInfo* node) {
      return node->name == name && holds_copy(observed, *node);
    });
  };
  if (cluster.sync_primary.empty()) {
    return std::ranges::any_of(
        nodes, [&](const gossip::NodeInfo* node) { return holds_copy(observed, *node); });
  }
  return is_at_hand(cluster.sync_primary) ||
         std::ranges::count_if(cluster.standbys, is_at_hand) > cluster.quorum;
}

// Those of /sync, and the members of etcd.
std::vector<NamedNode> nodes_with_commits(const Observation& observed,
                                          const record::PatroniCluster& cluster) {
  std::vector<std::string> names = cluster.standbys;
  names.push_back(cluster.sync_primary);
  for (const auto& [member, binding] : observed.view.bindings())
    names.push_back(binding.name);
  std::vector<NamedNode> nodes;
  for (const std::string& name : names) {
    if (!name.empty() && name != record::kLostPrimary && name != record::kBackups)
      nodes.push_back(bearer_of(observed, name));
  }
  return nodes;
}

// The database gets its key back, and the note of the restore that has not happened goes.
std::vector<etcd::Write> end_of_restore(const Observation& observed, const BestCopy& copy) {
  const std::string& app = observed.config.app;
  std::vector<etcd::Write> writes{
      etcd::Put{record::patroni_initialize_key(app), copy.furthest->system_id, {}}};
  const auto& losses = observed.view.losses();
  const auto last =
      std::ranges::max_element(losses, {}, [](const auto& loss) { return loss.second.at_ms; });
  // etcd refuses a transaction that writes a key twice.
  if (last != losses.end() && last->second.source.empty() &&
      last->first != record::loss_key(app, copy.loss))
    writes.emplace_back(etcd::Delete{last->first});
  return writes;
}

}  // namespace

// Each attempt writes the key `initialize` anew.
void StalledElection::count_restores(const record::PatroniCluster& cluster) {
  if (!cluster.awaits_restore())
    restores_ = 0;
  else if (cluster.is_being_made && cluster.database_revision != restore_revision_)
    ++restores_;
  restore_revision_ = cluster.database_revision;
}

bool StalledElection::restores_fail() const {
  return restores_ > kRestoresThatMayFail;
}

Expected<BestCopy, SurvivalWait> StalledElection::choose(const Now& now,
                                                         const Observation& observed) const {
  return restores_fail() ? best_copy_on_nodes(now, observed) : best_copy(now, observed);
}

bool StalledElection::is_stalled(const Now& now, const Observation& observed,
                                 const record::PatroniCluster& cluster) const {
  if (!observed.config.runs_patroni || !cluster.primary.empty())
    return false;
  if (cluster.is_being_made && !restores_fail())
    return false;
  if (cluster.awaits_restore()) {
    const auto copy = choose(now, observed);
    return copy && !copy->holders.empty();
  }
  // Without `initialize`, a node creates or restores the database.
  return cluster.database_revision != 0 && !observed.view.database().empty() &&
         !could_elect(observed, cluster);
}

void StalledElection::tick(const Now& now, const Observation& observed,
                           const record::PatroniCluster& cluster, bool is_remover, Effects& out) {
  wait_.reset();
  count_restores(cluster);
  stalled_.set(is_stalled(now, observed, cluster), now.boot);
  if (!stalled_.holds() || !observed.view.list_is_current(now))
    return;

  const auto copy = choose(now, observed);
  wait_ = wait_for_lost_nodes(now, observed, nodes_with_commits(observed, cluster),
                              now.boot - stalled_.length(now.boot));
  const bool is_only_time = wait_ && std::holds_alternative<survival_wait::LongWait>(*wait_);
  if (!copy && (!wait_ || (is_only_time && needs_operator(copy.error()))))
    wait_ = copy.error();
  const auto obstacle = obstacle_to_going_on(now, observed);
  if (obstacle && (!wait_ || (needs_operator(*obstacle) && !needs_operator(*wait_))))
    wait_ = obstacle;
  if (wait_ || !is_remover || now.boot < write_at_)
    return;

  write_at_ = now.boot + kGoOnAgain;
  const std::string& app = observed.config.app;
  // No node has been elected meanwhile.
  const std::vector<etcd::Compare> unchanged{
      etcd::unchanged(record::patroni_leader_key(app), 0),
      etcd::unchanged(record::patroni_sync_key(app), cluster.sync_revision),
      etcd::unchanged(record::patroni_initialize_key(app), cluster.database_revision)};
  out.warn(
      "no primary can be elected, and the lost nodes are long gone: the cluster goes on, and " +
      report::missing_commits(copy->loss.complete_until_ms));
  std::vector<etcd::Write> writes = writes_for(*copy, app, cluster.sync);
  if (cluster.awaits_restore())
    std::ranges::move(end_of_restore(observed, *copy), std::back_inserter(writes));
  out.ask_own(ViewChange{}, etcd::Txn{unchanged, std::move(writes)}, kGoOnAgain);
}

void StalledElection::describe(const Now& now, const Observation& observed, NodeStatus& out) const {
  if (!wait_)
    return;
  if (std::holds_alternative<survival_wait::DatabaseIsLost>(*wait_)) {
    return out.add({"no-database", "",
                    "the database is lost: no running node has a copy, and there is no backup. "
                    "Unless you can start a node that has one, delete etcd's volume on all nodes, "
                    "on Flux with a hard redeploy"});
  }
  std::string text = "too few copies are left to elect a primary. The cluster waits for " +
                     report::awaited(*wait_, now.wall);
  if (const auto copy = choose(now, observed)) {
    text += std::string(". If it must go on from ") +
            (copy->holders.empty() ? "the backups" : copy->loss.source) + ", " +
            report::missing_commits(copy->loss.complete_until_ms);
  } else if (needs_operator(copy.error())) {
    text += ". No running node has a copy of the database, and there is no backup";
  }
  out.add({needs_operator(*wait_) ? Code("recovery-needs-operator") : Code("recovery-waits"), "",
           text});
}

}  // namespace fluxpg::supervisor
