#include "simulation/sim/replication.hpp"

#include <algorithm>
#include <utility>

namespace fluxpg::simulation {

namespace {
// Between two commits, and between two looks at the leader key.
constexpr Duration kTick = milliseconds(250);
// A real name contains its address, so only a fence makes it point elsewhere.
constexpr std::string_view kFenced = "255.255.255.255";
}  // namespace

Replication::Replication(Simulation& sim)
    : sim_(sim), seen_(sim), store_(sim), check_(sim), nodes_(sim.hosts()) {
  sim_.at(kTick, [this] { tick(); });
}

void Replication::tick() {
  sim_.at(kTick, [this] { tick(); });
  ++ticks_;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    Node& node = nodes_[i];
    if ((ticks_ + i) % 8 == 0 && may_be_given_up(i))
      node.dispensable_at = sim_.now();
    if (stands_still(i))
      continue;
    if (node.role == Role::kStandby && sim_.now() >= node.replays_from)
      node.replayed = node.flushed;
    if ((ticks_ + i) % 4 == 0)
      look_around(i);
    if (node.upgrading.renews_lease && store_.etcd_for(i) && store_.read().leader == i) {
      node.seen_at = sim_.now();
      lease_ends_ = sim_.now() + kTtl;
    }
    if (node.role != Role::kPrimary || node.shuts_down || sim_.now() < node.sick_until ||
        node.room.refuses)
      continue;
    node.wal.commit();
    check_.written(node.wal);
    node.was_primary_at = sim_.now();
    node.flushed = node.replayed = node.wal.end();
    stream(i);
    acknowledge(i);
  }
  if (sim_.cluster() == nullptr)
    return;
  if (!complete_copies_.empty())
    check_decision();
  expire_keys();
  end_failed_restore();
  watch_keys();
}

void Replication::sicken(std::size_t host, Duration lasts) {
  nodes_[host].sick_since = sim_.now(), nodes_[host].sick_until = sim_.now() + lasts;
}
void Replication::doubt(std::size_t host, Duration lasts) {
  nodes_[host].doubted_until = sim_.now() + lasts;
}

void Replication::watch_keys() {
  const std::int64_t revision = store_.read().leader_revision;
  if (std::exchange(watched_, revision) == revision)
    return;
  const auto& keys = sim_.cluster()->keys;
  if (const auto replaced = keys.find(record::replaced_key(kApp));
      replaced != keys.end() && replaced->second.mod_revision != replaced_) {
    replaced_ = replaced->second.mod_revision;
    sim_.count("happened: fluxpg deleted the leader key of a dead primary");
  }
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].patroni && store_.etcd_for(i))
      plan_loop(i, soon());
  }
}

void Replication::expire_keys() {
  if (!sim_.writable()) {  // a new leader of etcd renews all leases
    lease_ends_ = sim_.now() + kTtl;
    for (Node& node : nodes_)
      node.seen_at = sim_.now();
    return;
  }
  const PatroniKeys& keys = store_.read();
  etcd::Txn txn;
  // During an upgrade the key has a lease of the agent, which the model of etcd ends.
  if (keys.leader && sim_.now() >= lease_ends_ && !store_.find("leader")->lease)
    txn.writes.emplace_back(store_.remove("leader"));
  for (const std::size_t i : keys.members) {
    if (sim_.now() - nodes_[i].seen_at >= kTtl)
      txn.writes.emplace_back(store_.remove(store_.member(i)));
  }
  if (!txn.writes.empty())
    write_now(sim_.leader_host(), txn);
}

bool Replication::connects(std::size_t a, std::size_t b, Service service) const {
  return !stands_still(a) && !stands_still(b) && seen_.network().connects(a, b, service);
}

bool Replication::reaches_primary(std::size_t host, std::size_t primary) const {
  if (nodes_[primary].role != Role::kPrimary || !connects(host, primary, Service::kPostgres))
    return false;
  if (sim_.now() < nodes_[primary].sick_until)
    return false;
  if (nodes_[host].data && nodes_[host].lineage.system_id != nodes_[primary].lineage.system_id)
    return false;
  const auto known = nodes_[host].addresses.find(seen_.host(primary).name);
  return known != nodes_[host].addresses.end() && known->second != kFenced;
}

void Replication::write_hosts(std::size_t host, const supervisor::WriteHosts& file) {
  if (!file.keep_nodes)
    nodes_[host].addresses.clear();
  for (const supervisor::Host& each : file.hosts)
    nodes_[host].addresses[each.name] = each.address;
}

void Replication::later(std::size_t host, Duration wait, std::function<void()> then) {
  sim_.at(wait, [this, host, life = nodes_[host].life, then = std::move(then)]() mutable {
    if (nodes_[host].life != life)
      return;
    if (stands_still(host) || sim_.now() < nodes_[host].loops_from)
      return later(host, milliseconds(100), std::move(then));
    then();
  });
}

bool Replication::write_now(std::size_t host, const etcd::Txn& txn) {
  const auto etcd = store_.etcd_for(host);
  return etcd && sim_.etcd().transact_now(sim_.now(), *etcd, txn);
}

void Replication::write(std::size_t host, etcd::Txn txn, std::function<void(std::int64_t)> then) {
  sim_.at(soon(),
          [this, host, life = nodes_[host].life, txn = std::move(txn), then = std::move(then)] {
            const std::int64_t revision = write_now(host, txn) ? sim_.cluster()->revision : 0;
            if (then && nodes_[host].life == life)
              later(host, soon(), [revision, then] { then(revision); });
          });
}

void Replication::when(Moment moment, Duration within, std::function<void(std::size_t)> then) {
  traps_.push_back({moment, sim_.now() + within, std::move(then)});
}

void Replication::reach(Moment moment, std::size_t host) {
  std::erase_if(traps_, [this](const Trap& trap) { return trap.until < sim_.now(); });
  const auto trap = std::ranges::find(traps_, moment, &Trap::moment);
  if (trap == traps_.end())
    return;
  sim_.at(Duration::zero(), [host, then = std::move(trap->then)] { then(host); });
  traps_.erase(trap);
}

void Replication::end_faults() {
  traps_.clear();
  faults_ended_at_ = sim_.now();
  setting_is_bad_ = false;
  for (Node& node : nodes_) {
    node.replays_from = node.loops_from = node.sick_until = node.doubted_until = node.full_until =
        node.starts_from = sim_.now();
    node.room.grows_to = 0;
    node.hindrance = Hindrance::kNone;
    node.damage_id = 0;
    node.refuses_setting = node.lacks_wal = node.room.query_runs = false;
    node.room.wal_piles_until = node.room.archive_stops_until = sim_.now();
  }
}

supervisor::PostgresPlace Replication::place(std::size_t host) const {
  const Node& node = nodes_[host];
  if (node.upgrading.work && node.upgrading.work->is_switching)
    return {};
  return {seen_.host(host).postgres_role, has_copy(host) ? node.lineage.system_id : "",
          node.wal.timeline(), node.flushed};
}

bool Replication::every_copy_is_lost() const {
  return created_ && std::ranges::none_of(nodes_, &Node::data);
}

}  // namespace fluxpg::simulation
