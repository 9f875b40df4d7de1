#include "simulation/sim/replication.hpp"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "supervisor/core/record/patroni_cluster.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::simulation {

namespace {

using etcd::Compare;
using Json = nlohmann::json;

constexpr Duration kTick = milliseconds(250);  // between two commits, and between two looks at the leader key
constexpr Duration kConnectAgain = milliseconds(500);
constexpr Duration kSenderTimeout = seconds(10);

}  // namespace

Replication::Replication(Simulation& sim) : sim_(sim), nodes_(sim.hosts()) {
  sim_.at(kTick, [this] { tick(); });
}

// ---- Time and links ----

void Replication::tick() {
  sim_.at(kTick, [this] { tick(); });
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].role != Role::kPrimary || stands_still(i)) continue;
    nodes_[i].log.push_back(++entries_);
    stream(i);
    acknowledge(i);
  }
  if (sim_.cluster() == nullptr) return;
  expire_keys();
  const auto& keys = sim_.cluster()->keys;
  if (const auto replaced = keys.find(record::replaced_key(kApp)); replaced != keys.end() && replaced->second.mod_revision != replaced_) {
    replaced_ = replaced->second.mod_revision;
    sim_.count("happened: fluxpg deleted the leader key of a dead primary");
  }
  const auto leader = keys.find(key("leader"));
  const std::int64_t revision = leader == keys.end() ? 0 : leader->second.mod_revision;
  if (revision == watched_) return;
  watched_ = revision;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].patroni && etcd_for(i)) plan_loop(i, soon());
  }
}

bool Replication::stands_still(std::size_t host) const {
  return !std::as_const(sim_).host(host).there || std::as_const(sim_).host(host).stopped;
}

bool Replication::linked(std::size_t a, std::size_t b) const {
  const Network& network = std::as_const(sim_).network();
  return !stands_still(a) && !stands_still(b) && network.passes(a, b) && network.passes(b, a);
}

bool Replication::replicates(std::size_t a, std::size_t b) const {
  return linked(a, b) && std::as_const(sim_).network().connects(a, b, Service::kPostgres);
}

void Replication::later(std::size_t host, Duration wait, std::function<void()> then) {
  sim_.at(wait, [this, host, life = nodes_[host].life, then = std::move(then)]() mutable {
    if (nodes_[host].life != life) return;
    if (stands_still(host)) return later(host, milliseconds(100), std::move(then));
    then();
  });
}

// ---- etcd ----

// The node's own etcd first, as with docker/image/patroni.patch.
std::optional<std::size_t> Replication::etcd_for(std::size_t host) const {
  const Simulation& sim = sim_;
  const auto answers = [&](std::size_t i) {
    if (!sim.host(i).there || sim.host(i).stopped || sim.host(i).etcd_hangs || !sim.etcd().serves(i)) return false;
    const auto identity = sim.etcd().identity(i);
    return identity && identity->first == sim.cluster()->id && sim.network().connects(host, i, Service::kEtcd);
  };
  if (sim.cluster() == nullptr || !sim.host(host).there) return std::nullopt;
  if (answers(host)) return host;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (answers(i)) return i;
  }
  return std::nullopt;
}

std::string Replication::key(const std::string& name) const { return record::patroni_prefix(kApp) + name; }

std::size_t Replication::index_of(const std::string& name) const {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (std::as_const(sim_).host(i).name == name) return i;
  }
  return nodes_.size();
}

Replication::Keys Replication::read() const {
  record::PatroniCluster read;
  const std::string prefix = record::patroni_prefix(kApp);
  const auto& keys = sim_.cluster()->keys;
  for (auto it = keys.lower_bound(prefix); it != keys.end() && it->first.starts_with(prefix); ++it)
    read.take(std::string_view(it->first).substr(prefix.size()), it->second.value, it->second.mod_revision);
  Keys out;
  out.initialized = keys.count(record::patroni_initialize_key(kApp)) > 0;
  out.leader = read.primary;
  out.leader_revision = read.leader_revision;
  out.sync_leader = read.sync_primary;
  out.sync_revision = read.sync_revision;
  for (const std::string& name : read.standbys) out.sync_standbys.insert(index_of(name));
  out.voters = out.sync_standbys;
  if (!read.sync.empty()) {
    out.voters.insert(index_of(read.sync_primary));
    out.quorum = Json::parse(read.sync).value("quorum", std::size_t{0});
  }
  for (const auto& [name, member] : read.members) out.members.insert(index_of(name));
  if (const auto history = keys.find(key("history")); history != keys.end())
    out.timeline = static_cast<std::uint32_t>(std::stoul(history->second.value));
  return out;
}

void Replication::write(std::size_t host, etcd::Txn txn, std::function<void(bool)> then) {
  sim_.at(soon(), [this, host, life = nodes_[host].life, txn = std::move(txn), then = std::move(then)] {
    const auto etcd = etcd_for(host);
    const bool done = etcd && sim_.etcd().transact_now(sim_.now(), *etcd, txn);
    const auto* put = std::get_if<etcd::Put>(&txn.writes.front());
    if (done && put != nullptr && put->key == key("leader")) lease_ends_ = sim_.now() + kTtl;
    if (nodes_[host].life == life) later(host, soon(), [done, then] { then(done); });
  });
}

void Replication::expire_keys() {
  const auto& keys = sim_.cluster()->keys;
  const auto remove = [this](const std::string& name) {
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      if (etcd_for(i) == i) return void(sim_.etcd().transact_now(sim_.now(), i, {{}, {etcd::Delete{key(name)}}}));
    }
  };
  if (!sim_.writable()) lease_ends_ = std::max(lease_ends_, sim_.now() + kTtl);  // a new leader of etcd renews all leases
  if (keys.count(key("leader")) > 0 && sim_.now() >= lease_ends_) remove("leader");
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const std::string name = "members/" + std::as_const(sim_).host(i).name;
    if (sim_.now() - nodes_[i].seen_at >= kTtl && keys.count(key(name)) > 0) remove(name);
  }
}

// ---- PostgreSQL ----

void Replication::end_postgres(std::size_t host) {
  Node& node = nodes_[host];
  node.role = Role::kDown;
  node.receives = false;
  node.upstream.reset();
  ++node.run;
  ++node.session;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].upstream != host || !nodes_[i].receives) continue;
    nodes_[i].receives = false;
    ++nodes_[i].session;
    later(i, kConnectAgain, [this, i] { connect(i); });
  }
}

void Replication::write_hosts(std::size_t host, const std::vector<supervisor::Host>& hosts) {
  for (const supervisor::Host& each : hosts) nodes_[host].addresses[each.name] = each.address;
}

void Replication::end_wal_receiver(std::size_t host) {
  nodes_[host].receives = false;
  ++nodes_[host].session;
  later(host, kConnectAgain, [this, host] { connect(host); });
}

// Starts the WAL receiver, and tries again until that works.
void Replication::connect(std::size_t host) {
  Node& node = nodes_[host];
  if (node.role != Role::kStandby || node.receives || !node.upstream) return;
  const std::size_t primary = *node.upstream;
  const Host& there = std::as_const(sim_).host(primary);
  const bool works = node.addresses[there.name] == there.address && replicates(host, primary) && nodes_[primary].role == Role::kPrimary &&
                     continues(nodes_[primary].log, node.log);
  if (!works)
    return later(host, kConnectAgain, [this, host, session = node.session] {
      if (nodes_[host].session == session) connect(host);
    });
  node.receives = true;
  node.timeline = nodes_[primary].timeline;
  stream(primary);
}

void Replication::stream(std::size_t primary) {
  const Sent sent{primary, nodes_[primary].run, nodes_[primary].log.size(), sim_.now()};
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (!nodes_[i].receives || nodes_[i].upstream != primary) continue;
    sim_.at(std::as_const(sim_).network().delay(primary, i, sim_.random()),
            [this, i, session = nodes_[i].session, sent] { receive(i, session, sent); });
  }
}

// TCP sends lost data again, so it arrives as soon as the link works. PostgreSQL gives up after 10 s.
void Replication::receive(std::size_t standby, std::uint64_t session, const Sent& sent) {
  Node& node = nodes_[standby];
  if (node.session != session || !node.receives) return;
  const bool closed = nodes_[sent.primary].run != sent.run || sim_.now() - sent.at > kSenderTimeout;
  if (closed) {
    node.receives = false;
    ++node.session;
    nodes_[sent.primary].confirmed.erase(standby);
    return later(standby, kConnectAgain, [this, standby] { connect(standby); });
  }
  if (!replicates(standby, sent.primary)) {
    return sim_.at(milliseconds(300), [this, standby, session, sent] { receive(standby, session, sent); });
  }
  const auto& log = nodes_[sent.primary].log;
  if (node.log.size() < sent.entries) {
    const auto from = static_cast<std::ptrdiff_t>(node.log.size());
    node.log.insert(node.log.end(), log.begin() + from, log.begin() + static_cast<std::ptrdiff_t>(sent.entries));
  }
  sim_.at(std::as_const(sim_).network().delay(standby, sent.primary, sim_.random()),
          [this, standby, sent, has = node.log.size()] { confirm(standby, sent.primary, sent.run, has); });
}

void Replication::confirm(std::size_t standby, std::size_t primary, std::uint64_t run, std::size_t entries) {
  if (nodes_[primary].run != run) return;
  if (!replicates(standby, primary))
    return sim_.at(milliseconds(300), [this, standby, primary, run, entries] { confirm(standby, primary, run, entries); });
  std::size_t& known = nodes_[primary].confirmed[standby];
  known = std::max(known, entries);
  acknowledge(primary);
}

void Replication::acknowledge(std::size_t primary) {
  Node& node = nodes_[primary];
  for (; node.role == Role::kPrimary && node.answered < node.log.size(); ++node.answered) {
    const auto has = [&](std::size_t i) { return node.confirmed.count(i) > 0 && node.confirmed[i] > node.answered; };
    if (static_cast<std::size_t>(std::ranges::count_if(node.names, has)) < node.needed) return;
    const std::uint32_t commit = node.log[node.answered];
    acknowledged_.insert(commit);
    acknowledged_at_ = sim_.now();
    acknowledged_by_ = primary;
    const auto& log = nodes_[*newest_].log;
    if (newest_ != primary && reported_ != promotions_ && std::ranges::find(log, commit) == log.end()) {
      reported_ = promotions_;
      sim_.violate("acknowledged-commits-survive", std::as_const(sim_).host(primary).name + " acknowledges a commit that the new primary " +
                                                       std::as_const(sim_).host(*newest_).name + " lacks");
    }
  }
}

void Replication::check_promotion(std::size_t host) {
  const std::set<std::uint32_t> log(nodes_[host].log.begin(), nodes_[host].log.end());
  const std::size_t before = acknowledged_.size();
  std::erase_if(acknowledged_, [&log](std::uint32_t commit) { return log.count(commit) == 0; });
  if (acknowledged_.size() == before) return;
  sim_.violate("acknowledged-commits-survive", std::as_const(sim_).host(host).name + " becomes the primary, and lacks " +
                                                   std::to_string(before - acknowledged_.size()) + " acknowledged commits");
}

supervisor::PostgresPlace Replication::place(std::size_t host) const {
  const Node& node = nodes_[host];
  const auto role = node.role == Role::kPrimary   ? supervisor::PostgresRole::kPrimary
                    : node.role == Role::kStandby ? supervisor::PostgresRole::kReplica
                                                  : supervisor::PostgresRole::kUnknown;
  return {role, node.data ? kDatabase : "", node.timeline, node.log.size()};
}

std::optional<std::size_t> Replication::primary() const {
  return sim_.now() - acknowledged_at_ < seconds(2) ? std::optional(acknowledged_by_) : std::nullopt;
}

}  // namespace fluxpg::simulation
