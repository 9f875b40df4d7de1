// The invariants about going on without a node: a primary that commits alone, and a cluster that
// gives commits up.
#include <algorithm>

#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
// A node may act on what it has learned so long ago.
constexpr Duration kKnowledgeLasts = minutes(10);
}  // namespace

// True if the others have a reason, right or wrong, to stop waiting for this node.
bool Replication::may_be_given_up(std::size_t host) const {
  const Host& machine = seen_.host(host);
  if (!has_copy(host) || machine.persistent.has_resigned || machine.persistent.leave ||
      machine.was_surplus || seen_.recent_instances().first == 1)
    return true;
  if (seen_.has_own_list())
    return false;
  bool is_omitted = seen_.flux().misleads();
  for (std::size_t backend = 0; backend < seen_.flux().backends(); ++backend)
    is_omitted = is_omitted || !seen_.flux().lists(backend, machine.address);
  return is_omitted;
}

// A node that has moved may be known only at an address without a row.
bool Replication::was_dispensable(std::size_t host) const {
  if (host >= nodes_.size() || may_be_given_up(host))
    return true;
  return (seen_.host(host).moves > 0 && !seen_.has_own_list() && !nodes_[host].receives) ||
         (nodes_[host].dispensable_at != TimePoint{} &&
          sim_.now() - nodes_[host].dispensable_at < kKnowledgeLasts);
}

void Replication::check_going_alone(std::size_t host, const HostSet& standbys) {
  const Duration waited = sim_.now() - std::min(sim_.now(), nodes_[host].alone_since);
  const bool has_waited = waited + kTtl >= seen_.options().rules.standby_wait;
  for (const std::size_t standby : standbys) {
    if (!seen_.options().strict && (has_waited || was_dispensable(standby)))
      continue;
    return sim_.violate("waits-for-standbys", seen_.host(host).name + " commits alone, although " +
                                                  seen_.host(standby).name + " may return");
  }
}

// True if this node's copy may become the database, although it lacks acknowledged commits.
bool Replication::accept_announced_loss(std::size_t host) {
  const Wal& wal = nodes_[host].wal;
  const std::size_t missing = check_.missing_in(wal);
  if (missing == 0)
    return true;
  std::vector<record::Loss> told;
  for (const auto& [key, entry] : seen_.cluster()->keys) {
    if (key.starts_with(record::losses_prefix(kApp)))
      told.push_back(record::loss_from_json(entry.value));
  }
  bool has_better_copy = false;
  for (std::size_t other = 0; other < nodes_.size(); ++other) {
    const supervisor::NodeState& state = seen_.host(other).persistent;
    if (state.has_untold_loss)
      told.push_back({state.complete_until_ms, unix_ms(seen_.true_time())});
    if (has_copy(other) && check_.missing_in(nodes_[other].wal) < missing &&
        !was_dispensable(other))
      has_better_copy = true;
  }
  const Repository& repository = sim_.repository();
  if (repository.has_backup && !repository.is_away && check_.missing_in(repository.wal) < missing)
    has_better_copy = true;
  const auto is_announced = [&](const record::Loss& loss) {
    return check_.accept_announced_loss(wal, loss);
  };
  return !has_better_copy && std::ranges::any_of(told, is_announced);
}

// A loss that was not announced needs an operator's command. Even that does not excuse the loss of
// commits on a node that could have been asked.
void Replication::accept_loss(std::size_t host, const PatroniKeys& keys) {
  const bool forced = keys.forced && keys.candidate == host;
  const bool survivors_listed = keys.sync.leader == nodes_.size();
  const bool recovered = (survivors_listed || !keys.sync.leader) &&
                         seen_.counts().contains("happened: recovered by an operator");
  const std::size_t missing = check_.missing_in(nodes_[host].wal);
  if (missing == 0 || accept_announced_loss(host) || (!forced && !recovered))
    return;
  bool elsewhere = false;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (check_.missing_in(nodes_[i].wal) >= missing)
      continue;
    if (survivors_listed ? keys.sync.standbys.count(i) > 0
                         : connects(host, i, Service::kPatroni) && seen_.host(i).daemon)
      return;
    elsewhere = true;
  }
  check_.give_up(nodes_[host].wal,
                 elsewhere ? Excuse("commits-left-behind") : Excuse("commits-lost-with-disks"));
}

}  // namespace fluxpg::simulation
