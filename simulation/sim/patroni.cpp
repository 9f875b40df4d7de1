// Patroni's loop in the simulated replication. See ha.py of Patroni 4.0.7, with
// database/patroni/patches.
#include <algorithm>
#include <utility>

#include "simulation/sim/replication.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::simulation {

namespace {

constexpr Duration kLoopWait = seconds(5);
constexpr Duration kRetryTimeout = seconds(5);

using supervisor::Standing;

Standing standing_in(const std::string& tag) {
  if (tag.empty() || tag == record::kNoVoteTag)
    return Standing::kEligible;
  return tag == to_text(Standing::kUnreachable) ? Standing::kUnreachable : Standing::kSurplus;
}

bool within(const HostSet& a, const HostSet& b) {
  return std::ranges::includes(a, b) || std::ranges::includes(b, a);
}

HostSet joined(HostSet a, const HostSet& b) {
  a.insert(b.begin(), b.end());
  return a;
}

HostSet shared(const HostSet& a, const HostSet& b) {
  HostSet both;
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
  if (nodes_[host].rewinds)
    drop_data(host);
  nodes_[host].patroni = nodes_[host].busy = false;
  nodes_[host].copy_needs.reset();
  nodes_[host].loops_from = sim_.now();
  ++nodes_[host].life;
}

void Replication::lose_disk(std::size_t host) {
  stop(host);
  drop_data(host);
  nodes_[host].kept.clear();
  nodes_[host].old_copy.reset();
  nodes_[host].upgrading.work.reset();
  nodes_[host].upgrading.attempts = {};
  nodes_[host].upgrading.old_version.reset();
  nodes_[host].on_trial = false;
}

void Replication::drop_data(std::size_t host) {
  Node& node = nodes_[host];
  if (node.rewinds)
    sim_.trace(host, "its rewind has failed, so it sets its copy of the database aside");
  node.data = node.rewinds = node.lacks_wal = node.was_unfit = false;
  node.standstill = Standstill::kNone;
  node.damage_id = 0;
  if (node.hindrance != Hindrance::kCurse)
    node.hindrance = Hindrance::kNone;
  node.wal = {};
  node.flushed = node.replayed = 0;
  sim_.host(host).system_id.clear();
}

void Replication::plan_loop(std::size_t host, Duration wait) {
  const std::uint64_t turn = ++nodes_[host].turn;
  later(host, wait, [this, host, turn] {
    if (nodes_[host].turn == turn)
      loop(host);
  });
}

void Replication::loop(std::size_t host) {
  plan_loop(host, kLoopWait);
  if (store_.etcd_for(host)) {
    announce(host, store_.read());
    if (std::exchange(nodes_[host].busy, true))
      return;
    return later(host, soon(), [this, host, keys = store_.read()] {
      nodes_[host].busy = false;
      act(host, keys);
    });
  }
  if (nodes_[host].role != Role::kPrimary)
    return;
  const Duration patience = kRetryTimeout + sim_.random().below(kLoopWait - milliseconds(200));
  later(host, patience, [this, host] {
    if (nodes_[host].role == Role::kPrimary && !store_.etcd_for(host))
      demote(host, "etcd does not answer");
  });
}

// Renews the leases, and writes the member key if it has changed.
void Replication::announce(std::size_t host, const PatroniKeys& keys) {
  Node& node = nodes_[host];
  node.seen_at = sim_.now();
  if (keys.leader == host)
    lease_ends_ = sim_.now() + kTtl;
  if (keys.leader == host && store_.find("leader")->lease)
    write(host, {{store_.has("leader", keys.leader_revision)},
                 {store_.put("leader", seen_.host(host).name)}});
  const bool primary = node.role == Role::kPrimary || node.crashed_as_primary || node.promotes;
  const char* role = primary                       ? "primary"
                     : node.role == Role::kStandby ? "replica"
                     : node.data                   ? "demoted"
                                                   : "uninitialized";
  const bool waits = node.role == Role::kPrimary && node.needed > 0 && node.alone_since != kNever;
  const std::string value =
      R"({"conn_url":"postgres://)" + seen_.host(host).name + R"(:5432/postgres","role":")" + role +
      R"(","api_url":"https://)" + seen_.host(host).address + ":8008\"" +
      (node.standing.empty() ? "" : R"(,"tags":{"standing":")" + node.standing + "\"}") +
      (waits ? R"(,"waits_for_standby":true)" : "") +
      (node.needs_restart ? R"(,"pending_restart":true)" : "") +
      (node.refuses_setting ? R"(,"refuses_settings":true})" : "}");
  const etcd::KeyValue* known = store_.find(store_.member(host));
  if (known == nullptr || known->value != value)
    write(host, {{}, {store_.put(store_.member(host), value)}});
}

void Replication::act(std::size_t host, const PatroniKeys& keys) {
  const Node& node = nodes_[host];
  if (!node.data)
    return get_data(host, keys);
  if (!keys.database.empty() && keys.database != node.lineage.system_id)
    return end_postgres(host);
  // The data is older than etcd's.
  if (store_.find("initialize") == nullptr)
    write(host,
          {{store_.has("initialize", 0)}, {store_.put("initialize", node.lineage.system_id)}});
  if (node.role == Role::kDown)
    return start_postgres(host, keys);
  if (keys.leader == host)
    return node.role == Role::kStandby ? promote(host, keys) : act_as_leader(host, keys);
  if (node.role == Role::kStandby)
    return keys.leader ? follow(host, *keys.leader) : race(host, keys);
  if (keys.leader)
    return demote(host, seen_.host(*keys.leader).name + " has the leader key");
  if (node.wal.timeline() < keys.timeline || keys.sync.leader.value_or(host) != host)
    return demote(host, "there has been another primary");
  if (keys.sync.absent.count(host) > 0)
    return demote(host, "its standbys have replaced it");
  acquire(host, keys);  // a running primary needs no votes
}

void Replication::act_as_leader(std::size_t host, const PatroniKeys& keys) {
  const std::uint32_t timeline = nodes_[host].wal.timeline();
  if (keys.candidate)
    return hand_over(host, keys);
  if (keys.timeline != timeline) {
    write(host, {{},
                 {store_.put("history", std::to_string(timeline)),
                  store_.put("status", R"({"optime":1})")}});
    const std::string config =
        R"({"synchronous_mode":"quorum","synchronous_node_count":)" +
        std::to_string(wanted_confirmations()) +
        (seen_.options().strict ? R"(,"synchronous_mode_strict":true})" : "}");
    write(host, {{store_.has("config", 0)}, {store_.put("config", config)}});
  }
  if (keys.sync.leader != host)
    return write(host,
                 {{store_.has("sync", keys.sync_revision)}, {store_.put(SyncKey{host, {}, 0, 0})}});
  if (sim_.now() - nodes_[host].leads_since > kLoopWait)
    adjust(host, keys.sync, keys.sync_revision);
}

// A primary that has crashed and still has the key keeps its timeline. Any other node starts as a
// standby.
void Replication::start_postgres(std::size_t host, const PatroniKeys& keys) {
  if (nodes_[host].hindrance != Hindrance::kNone && keys.leader == host) {
    nodes_[host].crashed_as_primary = false;
    write(host, {{store_.has("leader", keys.leader_revision)}, {store_.remove("leader")}});
  }
  if (sim_.now() < nodes_[host].starts_from || nodes_[host].hindrance != Hindrance::kNone)
    return;
  nodes_[host].busy = true;
  later(host, seconds(1), [this, host, leader = keys.leader] {
    nodes_[host].busy = false;
    if (nodes_[host].hindrance != Hindrance::kNone)
      return;
    nodes_[host].needs_restart = nodes_[host].is_frozen = false;
    nodes_[host].refuses_setting = setting_is_bad_;
    plan_loop(host, milliseconds(10));
    if (std::exchange(nodes_[host].crashed_as_primary, false) && leader == host)
      return open_for_writes(host);
    set_role(host, Role::kStandby);
    if (leader != host)
      set_upstream(host, leader);
  });
}

void Replication::demote(std::size_t host, const std::string& why) {
  sim_.trace(host, "is no longer PostgreSQL's primary: " + why);
  end_postgres(host);
  plan_loop(host, seconds(1));
}

// Rewinds a standby that has records which the primary lacks. Patroni does not notice those if the
// timelines have the same number.
void Replication::follow(std::size_t host, std::size_t primary) {
  Node& node = nodes_[host];
  set_upstream(host, primary);
  const Wal& source = nodes_[primary].wal;
  if (source.timeline() == node.wal.timeline() || source.contains(node.wal) ||
      !reaches_primary(host, primary))
    return;
  // After a promotion without a proof, its own commits may be acknowledged ones.
  const bool may_have_lost_commits = source.skips_after(node.wal.timeline(), kUnseenTimelines);
  if (node.keeps_data || (may_have_lost_commits && obeys(PatroniRule::kKeepsOwnCommits)))
    return;
  if (seen_.host(host).persistent.keeps_postgres() || may_have_lost_commits)
    check_removal(host, "rewinds");
  sim_.trace(host, "rewinds its copy of the database");
  end_postgres(host);
  node.busy = node.rewinds = true;
  reach(Moment::kRewinds, host);
  later(host, seconds(2), [this, host, primary, run = nodes_[primary].run] {
    nodes_[host].busy = false;
    if (nodes_[primary].run != run || !connects(host, primary, Service::kPostgres))
      return drop_data(host);
    sim_.count("happened: a standby gave up entries of an old primary");
    copy_data(host, primary);
  });
}

void Replication::configure(std::size_t host, const supervisor::RunPatroni& run) {
  nodes_[host].keeps_data = run.keeps_data;
  nodes_[host].standing = run.standing;
  nodes_[host].leaves = run.leaves;
  // A reload wakes the loop.
  if (std::exchange(nodes_[host].alone_under, run.alone_under) != run.alone_under &&
      nodes_[host].patroni)
    plan_loop(host, soon());
}

std::vector<std::size_t> Replication::active_standbys(std::size_t host) const {
  std::vector<std::size_t> active;
  for (const auto& [standby, sender] : nodes_[host].senders) {
    if (!nodes_[standby].leaves)
      active.push_back(standby);
  }
  return active;
}

// All eligible voters, and others of the best standing to fill up. Worse standbys stay until /sync
// has a better one.
HostSet Replication::wanted_standbys(std::size_t host, const SyncKey& sync) const {
  std::vector<std::size_t> streaming = active_standbys(host);
  const auto standing = [this](std::size_t i) { return standing_in(nodes_[i].standing); };
  const auto rank = [&](std::size_t i) {
    return std::tuple(standing(i), !nodes_[i].standing.empty(), !sync.standbys.contains(i), i);
  };
  std::ranges::sort(streaming, {}, rank);
  HostSet wanted;
  for (const std::size_t i : streaming) {
    const bool fills_up =
        standing(i) == standing(streaming.front()) && wanted.size() < 2 * wanted_confirmations();
    if (nodes_[i].standing.empty() || fills_up)
      wanted.insert(i);
  }
  if (std::ranges::includes(sync.standbys, wanted))
    return wanted;
  for (const std::size_t i : streaming) {
    if (sync.standbys.contains(i))
      wanted.insert(i);
  }
  return wanted;
}

// True if this node is unreachable, and /sync names a better one. It then does not stand.
bool Replication::must_yield(std::size_t host, const PatroniKeys& keys,
                             bool may_still_start) const {
  const auto is_unreachable = [this](std::size_t i) {
    return standing_in(nodes_[i].standing) == Standing::kUnreachable;
  };
  const auto could_lead = [&](std::size_t i) {
    return keys.members.contains(i) && (may_still_start || nodes_[i].role != Role::kDown);
  };
  const auto is_better = [&](std::size_t i) { return could_lead(i) && !is_unreachable(i); };
  return is_unreachable(host) && std::ranges::any_of(keys.sync.voters(), is_better);
}

// Changes synchronous_standby_names and /sync in turn, as long as any `needed` standbys that
// acknowledge a commit and any quorum + 1 that elect a primary share one.
void Replication::adjust(std::size_t host, const SyncKey& sync, std::int64_t revision,
                         bool has_just_gone_alone) {
  Node& node = nodes_[host];
  const bool is_alone = active_standbys(host).empty();
  node.alone_since = is_alone ? std::min(node.alone_since, sim_.now()) : kNever;
  const bool may_go_on =
      node.alone_under == revision || !obeys(PatroniRule::kWaitsForStandbys) || has_just_gone_alone;
  if (is_alone && !may_go_on)
    return;
  const HostSet& listed = sync.standbys;
  HostSet wanted = wanted_standbys(host, sync);
  const auto fits = [&] {
    return listed.empty() || (within(wanted, listed) && within(wanted, node.names));
  };
  if (!fits())
    wanted = shared(wanted, joined(listed, node.names));
  if (!fits())
    wanted = shared(shared(wanted, listed), node.names);

  const auto set_names = [&](const HostSet& names) {
    // Fewer standbys may confirm a commit only once /sync allows it.
    const bool keeps_count = node.needed > wanted_confirmations() &&
                             listed.size() > sync.quorum + wanted_confirmations();
    const std::size_t needed =
        std::min(names.size(), keeps_count ? node.needed : wanted_confirmations());
    if (!listed.empty() && (needed == 0 || joined(listed, names).size() > sync.quorum + needed ||
                            !within(listed, names)))
      return false;
    if (needed == 0 && node.needed > 0)
      sim_.count("happened: a primary went on alone");
    node.names = names;
    node.needed = needed;
    acknowledge(host);
    return true;
  };
  if (!set_names(wanted) && !wanted.empty()) {  // absent standbys stay until /sync has shrunk
    HostSet padded = wanted;
    for (auto name = node.names.begin(); name != node.names.end() && padded.size() < node.needed;
         ++name)
      padded.insert(*name);
    set_names(padded);
  }

  const std::size_t all = joined(wanted, node.names).size();
  // Where the standbys suffice, /sync already allows for fewer confirmations.
  std::size_t quorum = all - std::min({node.needed, wanted_confirmations(), all});
  if (quorum >= wanted.size())
    quorum = all - std::min(node.needed, all);
  const SyncKey next{host, wanted, wanted.empty() ? 0 : quorum, sync.timeline};
  const auto lags = [&node](std::size_t i) { return node.senders.at(i).flushed < node.answered; };
  const bool covered = static_cast<std::size_t>(std::ranges::count_if(wanted, lags)) <= next.quorum;
  const bool safe =
      wanted.empty() || (next.quorum < wanted.size() && within(wanted, node.names) && covered);
  if (!safe || next == sync)
    return;
  if (is_alone)
    check_going_alone(host, listed);
  node.busy = true;
  write(host, {{store_.has("sync", revision)}, {store_.put(next)}},
        [this, host, next, run = node.run](std::int64_t written) {
          nodes_[host].busy = false;
          if (written == 0)
            return;
          sim_.trace(host, "has written /sync: " + store_.put(next).value);
          if (nodes_[host].run == run)
            adjust(host, next, written, next.standbys.empty());
        });
}

}  // namespace fluxpg::simulation
