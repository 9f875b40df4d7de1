// How a node of the simulated replication gets its data: it creates, clones or restores the
// database. And how the backups get theirs.
#include <algorithm>

#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
constexpr Duration kCopyStep = seconds(1);
constexpr Duration kClaimIsHeldFor = seconds(120);  // by a node that was the primary
constexpr std::uint64_t kRenewalsOfASegment = 3;    // WAL is archived once a minute
}  // namespace

void Replication::get_data(std::size_t host, const PatroniKeys& keys) {
  if (keys.leader == host)
    return write(host, {{store_.has("leader", keys.leader_revision)}, {store_.remove("leader")}});
  if (keys.leader)
    return clone(host, *keys.leader);
  return seen_.host(host).patroni_restores ? restore(host) : create(host);
}

void Replication::create(std::size_t host) {
  if (!write_now(host, {{store_.has("initialize", 0)}, {store_.put("initialize", kDatabase)}}))
    return;
  sim_.trace(host, "creates the database");
  if (created_)
    sim_.violate("one-database", seen_.host(host).name + " creates a second database");
  sim_.host(host).system_id = kDatabase;
  nodes_[host].data = created_ = true;
  nodes_[host].wal.promote(++reigns_, 1);
  nodes_[host].flushed = nodes_[host].replayed = nodes_[host].wal.end();
  plan_loop(host, seconds(1));
}

void Replication::clone(std::size_t host, std::size_t primary) {
  if (!reaches_primary(host, primary) || nodes_[primary].damage_id != 0)
    return;  // a clone checks each page
  const auto source_serves = [this, host, primary, run = nodes_[primary].run] {
    return nodes_[primary].run == run && connects(host, primary, Service::kPostgres);
  };
  copy_while(host, source_serves, [this, host, primary] {
    sim_.trace(host, "clones the database");
    copy_data(host, primary);
  });
}

// The key `initialize` is empty while a node restores.
void Replication::restore(std::size_t host) {
  const Repository& repository = sim_.repository();
  const auto is_served = [this, host, &repository] {
    return repository.has_backup && !repository.is_away && !seen_.host(host).is_offline;
  };
  if (!is_served() ||
      !write_now(host, {{store_.has("initialize", 0)}, {store_.put("initialize", "")}}))
    return;
  restorer_ = host;
  const std::int64_t revision = store_.find("initialize")->mod_revision;
  copy_while(host, is_served, [this, host, revision, &repository] {
    const std::uint32_t claimed = store_.read().sync.timeline;
    if (!write_now(host, {{store_.has("initialize", revision), store_.has("leader", 0)},
                          {store_.put("initialize", kDatabase), store_.remove("sync"),
                           store_.put("leader", seen_.host(host).name)}}))
      return;
    sim_.trace(host, "restores the database");
    sim_.count("happened: a restore");
    Node& node = nodes_[host];
    node.data = true;
    node.wal = repository.wal;
    sim_.host(host).system_id = kDatabase;
    lease_ends_ = sim_.now() + kTtl;
    elected_ = host;
    accept_announced_loss(host);
    lead(host, SyncKey{host, {}, 0, std::max(node.wal.timeline(), claimed) + 1 + kUnseenTimelines});
  });
}

// Its lease would end the key.
void Replication::end_failed_restore() {
  if (!seen_.options().first_database.has_repository || nodes_[restorer_].copy_needs)
    return;
  const etcd::KeyValue* key = store_.find("initialize");
  if (key != nullptr && key->value.empty() && sim_.writable())
    write_now(sim_.leader_host(), {{}, {store_.remove("initialize")}});
}

void Replication::copy_while(std::size_t host, std::function<bool()> goes_on,
                             std::function<void()> then) {
  Node& node = nodes_[host];
  node.busy = true;
  node.copy_needs = node.copy_needs.value_or(seen_.options().copy_takes) - kCopyStep;
  later(host, kCopyStep, [this, host, goes_on = std::move(goes_on), then = std::move(then)] {
    if (goes_on() && nodes_[host].copy_needs > Duration{})
      return copy_while(host, goes_on, then);
    nodes_[host].busy = false;
    nodes_[host].copy_needs.reset();
    if (goes_on())
      then();
  });
}

std::optional<Duration> Replication::time_until_copy_ends() const {
  std::optional<Duration> least;
  for (const Node& node : nodes_) {
    if (node.copy_needs)
      least = std::min(*node.copy_needs, least.value_or(*node.copy_needs));
  }
  return least;
}

void Replication::advance_copies(Duration by) {
  for (Node& node : nodes_) {
    if (node.copy_needs)
      *node.copy_needs -= by;
  }
}

supervisor::CopySeen Replication::end_of(const Wal& wal) const {
  return {wal.timeline(), wal.end(), check_.last_commit_in(wal)};
}

supervisor::CopySeen Replication::read_copy(std::size_t host) const {
  Wal on_disk;
  if (has_copy(host))
    on_disk.copy(nodes_[host].wal, nodes_[host].flushed);
  return end_of(on_disk);
}

void Replication::copy_data(std::size_t host, std::size_t primary) {
  Node& node = nodes_[host];
  node.data = true;
  node.rewinds = node.was_unfit = false;
  node.wal = nodes_[primary].wal;
  node.flushed = node.replayed = node.wal.end();
  node.lineage = nodes_[primary].lineage;
  sim_.host(host).system_id = node.lineage.system_id;
  plan_loop(host, milliseconds(10));
}

// Each primary renews the claim. A newer timeline replaces an older one in the archive.
void Replication::write_to(Repository& repository) {
  for (std::size_t host = 0; host < nodes_.size(); ++host) {
    const Node& node = nodes_[host];
    const bool was_primary =
        node.was_primary_at != TimePoint{} && sim_.now() - node.was_primary_at < kClaimIsHeldFor;
    if (!was_primary || !seen_.host(host).daemon || stands_still(host) ||
        seen_.host(host).is_offline)
      continue;
    repository.renewed = sim_.now();
    repository.renewed_by = seen_.host(host).name;
    const bool archives = node.role == Role::kPrimary &&
                          node.wal.timeline() >= repository.wal.timeline() &&
                          (!repository.has_backup || sim_.random().below(kRenewalsOfASegment) == 0);
    if (!archives)
      continue;
    repository.system_id = node.lineage.system_id;
    repository.has_backup = true;
    repository.wal = node.wal;
  }
}

}  // namespace fluxpg::simulation
