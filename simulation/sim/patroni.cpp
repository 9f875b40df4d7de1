// Patroni's part of the simulated replication: its loop, elections and /sync. See ha.py of Patroni 4.0.7, with docker/image/patroni.patch.
#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "simulation/sim/replication.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::simulation {

namespace {

using etcd::Compare;
using Json = nlohmann::json;

constexpr Duration kLoopWait = seconds(5);
constexpr Duration kRetryTimeout = seconds(5);
constexpr Duration kNoAnswer = seconds(2);
constexpr std::uint32_t kPromotion = 1U << 31;  // marks the entry that a promotion writes

bool within(const std::set<std::size_t>& a, const std::set<std::size_t>& b) {
  return std::ranges::includes(a, b) || std::ranges::includes(b, a);
}

std::set<std::size_t> joined(std::set<std::size_t> a, const std::set<std::size_t>& b) {
  a.insert(b.begin(), b.end());
  return a;
}

std::set<std::size_t> shared(const std::set<std::size_t>& a, const std::set<std::size_t>& b) {
  std::set<std::size_t> both;
  std::ranges::set_intersection(a, b, std::inserter(both, both.end()));
  return both;
}

}  // namespace

void Replication::start(std::size_t host) {
  nodes_[host].patroni = true;
  plan_loop(host, seconds(1) + sim_.random().below(seconds(2)));
}

void Replication::stop(std::size_t host) {
  end_postgres(host);
  nodes_[host].patroni = nodes_[host].busy = false;
  ++nodes_[host].life;
  ++nodes_[host].turn;
}

void Replication::lose_disk(std::size_t host) {
  stop(host);
  nodes_[host].data = false;
  nodes_[host].timeline = 0;
  nodes_[host].log.clear();
}

void Replication::plan_loop(std::size_t host, Duration wait) {
  const std::uint64_t turn = ++nodes_[host].turn;
  later(host, wait, [this, host, turn] {
    if (nodes_[host].turn == turn) loop(host);
  });
}

void Replication::loop(std::size_t host) {
  plan_loop(host, kLoopWait);
  if (etcd_for(host)) return later(host, soon(), [this, host, keys = read()] { act(host, keys); });
  if (nodes_[host].role != Role::kPrimary) return;
  const Duration patience = kRetryTimeout + sim_.random().below(kLoopWait - milliseconds(200));
  later(host, patience, [this, host] {
    if (nodes_[host].role == Role::kPrimary && !etcd_for(host)) demote(host, "etcd does not answer");
  });
}

void Replication::act(std::size_t host, const Keys& keys) {
  Node& node = nodes_[host];
  if (node.busy) return;
  const std::string& name = std::as_const(sim_).host(host).name;
  if (!node.data) return create_or_clone(host, keys);
  if (node.role == Role::kDown) {
    node.busy = true;
    return later(host, seconds(1), [this, host] {
      nodes_[host].busy = false;
      nodes_[host].role = Role::kStandby;
      plan_loop(host, milliseconds(10));
    });
  }
  announce(host, keys);
  if (keys.leader == name) {
    sim_.at(soon(), [this, host, revision = keys.leader_revision] {
      if (etcd_for(host) && read().leader_revision == revision) lease_ends_ = std::max(lease_ends_, sim_.now() + kTtl);
    });
    if (node.role == Role::kStandby) return promote(host, keys);
    if (keys.timeline < node.timeline) write(host, {{}, {etcd::Put{key("history"), std::to_string(node.timeline), {}}}}, [](bool) {});
    node.known = keys.sync_standbys;
    node.known_quorum = keys.quorum;
    node.known_revision = keys.sync_revision;
    if (sim_.now() - node.leads_since > kLoopWait) adjust(host, 8);
    return;
  }
  if (keys.leader.empty() && node.role == Role::kStandby) return race(host, keys);
  if (keys.leader.empty()) {  // a running primary asks nobody
    // docker/image/patroni.patch adds the second check.
    const bool other_was_promoted = node.timeline < keys.timeline || (!keys.sync_leader.empty() && keys.sync_leader != name);
    if (other_was_promoted) return demote(host, "there has been another primary");
    return write(host, {{{Compare::What::kCreateRevision, key("leader"), 0}}, {etcd::Put{key("leader"), name, {}}}}, [](bool) {});
  }
  if (node.role == Role::kPrimary) return demote(host, keys.leader + " has the leader key");
  follow(host, index_of(keys.leader));
}

void Replication::announce(std::size_t host, const Keys& keys) {
  const std::string& name = std::as_const(sim_).host(host).name;
  const char* role = nodes_[host].role == Role::kPrimary ? "primary" : "replica";
  const Json value = {{"conn_url", "postgres://" + name + ":5432/postgres"}, {"role", role}};
  etcd::Txn txn{{}, {etcd::Put{key("members/" + name), value.dump(), {}}}};
  if (keys.leader == name) txn.writes.emplace_back(etcd::Put{key("status"), R"({"optime":1})", {}});
  write(host, std::move(txn), [this, host](bool done) {
    if (done) nodes_[host].seen_at = sim_.now();
  });
}

void Replication::create_or_clone(std::size_t host, const Keys& keys) {
  const std::size_t primary = keys.leader.empty() ? nodes_.size() : index_of(keys.leader);
  if (!keys.initialized) {
    const std::string initialize = record::patroni_initialize_key(kApp);
    return write(host, {{{Compare::What::kCreateRevision, initialize, 0}}, {etcd::Put{initialize, kDatabase, {}}}},
                 [this, host](bool done) {
                   if (!done) return;
                   sim_.trace(host, "creates the database");
                   sim_.host(host).system_id = kDatabase;
                   nodes_[host].data = true;
                   const Json config = {{"synchronous_mode", "quorum"}, {"synchronous_node_count", nodes_.size() < 5 ? 1 : 2}};
                   write(host, {{}, {etcd::Put{record::patroni_config_key(kApp), config.dump(), {}}}}, [](bool) {});
                   plan_loop(host, seconds(1));
                 });
  }
  if (primary >= nodes_.size() || nodes_[primary].role != Role::kPrimary || !replicates(host, primary)) return;
  nodes_[host].busy = true;
  later(host, seconds(3), [this, host, primary] {
    Node& node = nodes_[host];
    node.busy = false;
    if (nodes_[primary].role != Role::kPrimary || !replicates(host, primary)) return;
    sim_.trace(host, "clones the database");
    sim_.host(host).system_id = kDatabase;
    node.data = true;
    node.log = nodes_[primary].log;
    node.timeline = nodes_[primary].timeline;
    plan_loop(host, milliseconds(10));
  });
}

void Replication::demote(std::size_t host, const std::string& why) {
  sim_.trace(host, "is no longer PostgreSQL's primary: " + why);
  end_postgres(host);
  plan_loop(host, seconds(1));
}

// Copies what is missing, and removes what the primary does not have (pg_rewind).
void Replication::follow(std::size_t host, std::size_t primary) {
  Node& node = nodes_[host];
  if (node.upstream != primary) {
    node.upstream = primary;
    node.receives = false;
    ++node.session;
  }
  const Node& source = nodes_[primary];
  const bool reachable = source.role == Role::kPrimary && replicates(host, primary) &&
                         node.addresses[std::as_const(sim_).host(primary).name] == std::as_const(sim_).host(primary).address;
  if (!reachable || continues(source.log, node.log)) return connect(host);
  node.busy = true;
  later(host, seconds(2), [this, host, primary] {
    Node& late = nodes_[host];
    late.busy = false;
    const auto& log = nodes_[primary].log;
    if (nodes_[primary].role != Role::kPrimary || !replicates(host, primary)) return;
    late.log.erase(std::ranges::mismatch(late.log, log).in1, late.log.end());
    sim_.count("happened: a standby gave up entries of an old primary");
    connect(host);
  });
}

// Asks who may vote, and takes the leader key if enough of them have no more than this node (_is_healthiest_node in ha.py).
void Replication::race(std::size_t host, const Keys& keys) {
  const auto contest = std::make_shared<Race>();
  contest->keys = keys;
  contest->position = position(host);
  std::vector<std::size_t> asked;  // Patroni does not ask a node without a member key
  for (const std::size_t voter : keys.voters) {
    if (voter != host && keys.members.count(voter) > 0) asked.push_back(voter);
  }
  contest->open = std::max<std::size_t>(asked.size(), 1);
  nodes_[host].busy = true;
  for (const std::size_t voter : asked) ask_voter(host, voter, contest);
  if (asked.empty()) later(host, soon(), [this, host, contest] { decide(host, *contest); });
}

std::pair<std::uint32_t, std::size_t> Replication::position(std::size_t host) const {
  return {nodes_[host].timeline, nodes_[host].log.size()};
}

// With the last answer, the race is decided. If this node is stopped meanwhile, it decides later with old answers.
void Replication::ask_voter(std::size_t host, std::size_t voter, const std::shared_ptr<Race>& race) {
  const bool answers = linked(host, voter) && std::as_const(sim_).network().connects(host, voter, Service::kPatroni) &&
                       nodes_[voter].patroni && nodes_[voter].role != Role::kDown;
  sim_.at(answers ? soon() : kNoAnswer, [this, host, life = nodes_[host].life, voter, race, answers] {
    if (nodes_[host].life != life) return;
    const bool former_leader = std::as_const(sim_).host(voter).name == race->keys.sync_leader;
    if (answers && nodes_[voter].role == Role::kPrimary) {
      race->lost = true;
    } else if (answers && position(voter) > race->position) {
      race->lost = race->lost || !former_leader;
      ++race->ahead;
    } else if (answers) {
      ++race->votes;
    }
    later(host, soon(), [this, host, race] {
      if (--race->open == 0) decide(host, *race);
    });
  });
}

void Replication::decide(std::size_t host, const Race& race) {
  nodes_[host].busy = false;
  const std::string& name = std::as_const(sim_).host(host).name;
  const bool first = race.keys.sync_leader.empty();  // there has been no primary yet
  const std::size_t needed = race.keys.quorum + (race.keys.voters.count(host) > 0 ? 0 : 1);
  const bool led_before = race.keys.sync_leader == name && race.ahead == 0;
  if (race.lost || (!first && !led_before && race.votes < needed)) return;
  write(host, {{{Compare::What::kCreateRevision, key("leader"), 0}}, {etcd::Put{key("leader"), name, {}}}},
        [this, host, keys = race.keys](bool done) {
          if (done) promote(host, keys);
        });
}

// The new primary waits for the standbys that were listed before (process_sync_replication_prepromote in ha.py). With
// docker/image/patroni.patch it first writes that into /sync.
void Replication::promote(std::size_t host, const Keys& keys) {
  if (nodes_[host].busy || nodes_[host].role != Role::kStandby) return;
  nodes_[host].busy = true;
  Hosts names = keys.voters;
  names.erase(host);
  const std::size_t needed = names.size() - std::min(names.size(), keys.quorum);
  write(host,
        {{{Compare::What::kModRevision, key("sync"), keys.sync_revision}},
         {etcd::Put{key("sync"), sync_value(host, names, keys.quorum), {}}}},
        [this, host, names, needed](bool done) {
          nodes_[host].busy = done;
          if (!done) return plan_loop(host, milliseconds(500));
          later(host, milliseconds(100) + sim_.random().below(milliseconds(400)), [this, host, names, needed] {
            nodes_[host].busy = false;
            if (nodes_[host].role == Role::kStandby) lead(host, names, needed);
          });
        });
}

void Replication::lead(std::size_t host, const Hosts& names, std::size_t needed) {
  Node& node = nodes_[host];
  sim_.trace(host, "becomes PostgreSQL's primary");
  sim_.count("happened: a new primary");
  node.role = Role::kPrimary;
  node.receives = false;
  ++node.session;
  ++node.run;
  ++node.timeline;
  node.names = names;
  node.needed = needed;
  node.confirmed.clear();
  node.log.push_back(++entries_ | kPromotion);
  node.answered = node.log.size();
  node.leads_since = sim_.now();
  newest_ = host;
  ++promotions_;
  check_promotion(host);
  // After a new bootstrap of etcd, over the existing database.
  const std::string initialize = record::patroni_initialize_key(kApp);
  write(host, {{{Compare::What::kCreateRevision, initialize, 0}}, {etcd::Put{initialize, kDatabase, {}}}}, [](bool) {});
  plan_loop(host, milliseconds(10));
}

std::string Replication::sync_value(std::size_t leader, const Hosts& standbys, std::size_t quorum) const {
  std::string list;
  for (const std::size_t i : standbys) list += (list.empty() ? "" : ",") + std::as_const(sim_).host(i).name;
  return Json{{"leader", std::as_const(sim_).host(leader).name}, {"sync_standby", list}, {"quorum", quorum}}.dump();
}

// Changes synchronous_standby_names and /sync in turn, as long as any `needed` standbys that acknowledge a commit and any quorum + 1 that
// elect a primary share one.
void Replication::adjust(std::size_t host, int steps) {
  Node& node = nodes_[host];
  if (node.role != Role::kPrimary || steps == 0) return;
  Hosts wanted;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].receives && nodes_[i].upstream == host && node.confirmed.count(i) > 0) wanted.insert(i);
  }
  if (!within(wanted, node.known) || !within(wanted, node.names)) wanted = shared(wanted, joined(node.known, node.names));
  if (!within(wanted, node.known) || !within(wanted, node.names)) wanted = shared(shared(wanted, node.known), node.names);
  const std::size_t needed = std::min<std::size_t>(wanted.size(), nodes_.size() < 5 ? 1 : 2);
  const bool names_may_change =
      node.known.empty() || (joined(node.known, wanted).size() <= node.known_quorum + needed && within(node.known, wanted));
  if (names_may_change && (node.names != wanted || node.needed != needed)) {
    node.names = wanted;
    node.needed = needed;
    acknowledge(host);
  }
  const std::size_t quorum =
      wanted.empty() ? 0 : joined(wanted, node.names).size() - std::min(node.needed, joined(wanted, node.names).size());
  const auto have =
      static_cast<std::size_t>(std::ranges::count_if(wanted, [&](std::size_t i) { return node.confirmed[i] >= node.answered; }));
  const bool covered = have + quorum >= wanted.size();  // docker/image/patroni.patch
  const bool sync_may_change = wanted.empty() || (node.needed > 0 && quorum < wanted.size() && within(wanted, node.names) && covered);
  if (!sync_may_change || (node.known == wanted && node.known_quorum == quorum)) return;
  write(host,
        {{{Compare::What::kModRevision, key("sync"), node.known_revision}}, {etcd::Put{key("sync"), sync_value(host, wanted, quorum), {}}}},
        [this, host, wanted, quorum, steps, run = node.run](bool done) {
          if (!done || nodes_[host].run != run) return;
          nodes_[host].known = wanted;
          nodes_[host].known_quorum = quorum;
          nodes_[host].known_revision = read().sync_revision;
          adjust(host, steps - 1);
        });
}

}  // namespace fluxpg::simulation
