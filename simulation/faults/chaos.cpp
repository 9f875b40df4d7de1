#include "simulation/faults/chaos.hpp"

#include <algorithm>
#include <ranges>

#include "simulation/faults/faults.hpp"
#include "simulation/faults/operator.hpp"
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {

// What is still wrong after all faults have ended; empty if the cluster is healthy.
std::string unsettled(const Simulation& sim, const Chaos& chaos) {
  if (sim.cluster() == nullptr)
    return "there is no cluster";
  if (!sim.writable())
    return "etcd has no quorum";
  const std::size_t seats = std::min<std::size_t>(chaos.nodes, sim.options().rules.target_voters);
  const std::size_t wanted = seats % 2 == 0 ? seats - 1 : seats;
  if (sim.voters() != wanted)
    return std::to_string(sim.voters()) + " voters of " + std::to_string(wanted);
  std::size_t working = 0;
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (sim.is_voter(i) && !sim.works(i))
      return sim.host(i).name + " is a voter and does not work";
    if (sim.is_voter(i))
      ++working;
  }
  if (working != wanted)
    return "no host has the data of one voter";
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (sim.works(i) && sim.is_voter(i) && sim.snapshot(i).voters_live != wanted)
      return sim.host(i).name + " does not see all voters alive";
    if (sim.host(i).daemon && sim.host(i).persistent.restore_order() != nullptr)
      return sim.host(i).name + " does not end its recovery";
  }
  return "";
}

// Adds each node's view of the problem to the trace.
void tell(Simulation& sim) {
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (!sim.host(i).daemon)
      continue;
    const supervisor::NodeStatus seen = sim.snapshot(i);
    for (const supervisor::Problem& problem : seen.problems)
      sim.trace(i, "has a problem: " + problem.text);
    if (seen.loss)
      sim.trace(i, "recover: " + supervisor::recover_obstacle(seen.loss, {}));
    for (const supervisor::Activity& doing : seen.doing)
      sim.trace(i, doing.what + " waits for " + doing.waits_for);
  }
}

// The clients work beside one node after the other, and sometimes keep a transaction open.
void move_clients(Simulation& sim, std::size_t nodes, TimePoint until) {
  if (sim.now() >= until)
    return;
  const Duration stay = seconds(1) + sim.random().below(minutes(3));
  sim.replication()->run_clients(sim.random().below(nodes), stay);
  if (sim.random().below(4) == 0)
    sim.replication()->hold_transaction(stay / 2);
  sim.at(stay, [&sim, nodes, until] { move_clients(sim, nodes, until); });
}

// Faults would keep most upgrades from beginning, so they start at a random moment of the attempt.
void begin_upgrade(Simulation& sim, const Chaos& chaos) {
  using supervisor::health::kMb;
  for (std::size_t i = 0; i < chaos.nodes; ++i)
    sim.replication()->upgrading(i).wanted_major = kNewMajor;
  sim.run_until(
      [&sim] { return sim.counts().contains("happened: a primary stopped for an upgrade"); },
      minutes(10));
  sim.run_for(sim.random().below(seconds(30)));
  const std::uint64_t dump = kMb << sim.random().below(10);
  const std::uint64_t growth = sim.random().below(2000) * kMb;
  sim.at(chaos.faults / 3,
         [&sim, dump, growth] { sim.replication()->dump_and_grow(dump, growth); });
}

// Other faults have come before it, and go on for a while. Returns when it ends.
TimePoint lose_majority(Simulation& sim, const Chaos& chaos) {
  const Duration begins = sim.random().below(chaos.faults);
  const Duration lasts =
      minutes(1) + sim.random().below(minutes(5) + sim.options().rules.best_copy_wait);
  const char* kind = sim.random().below(3) == 0 ? "most-cut-off-and-unlisted" : "most-hosts-leave";
  sim.at(begins, [&sim, kind, lasts, survivor = sim.random().below(chaos.nodes)] {
    inject_fault(sim, *find_fault(kind), survivor, lasts);
  });
  return sim.now() + begins + lasts;
}

void inject_faults(Simulation& sim, const Chaos& chaos) {
  const TimePoint end = sim.now() + chaos.faults;
  for (std::uint64_t fault = 1; sim.now() < end; ++fault) {
    sim.begin_fault_random(sim.options().seed * 1'000'003 + fault);
    sim.run_for(sim.fault_random().below(chaos.between * 2));
    inject_random_fault(sim, chaos.nodes, chaos.fault_lasts, chaos.only, chaos.without);
  }
  sim.run_for(chaos.last_ones);
}

// Cancels every leave that is left, like an operator. An old disk copy can bring back a leave that
// was cancelled.
void stay_by_hand(Simulation& sim) {
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (!std::as_const(sim).host(i).daemon || !std::as_const(sim).host(i).persistent.leave)
      continue;
    sim.trace(i, "OPERATOR types: fluxpgctl leave --cancel");
    sim.input(i, supervisor::OperatorCommand{supervisor::OperatorCommand::What::kCancelLeave, ""});
  }
}

// Without a majority, nobody can end a pause.
bool pause_holds_recovery(const Simulation& sim) {
  return sim.cluster() != nullptr && sim.cluster()->keys.contains(record::paused_key(kApp));
}

void end_faults(Simulation& sim, const Chaos& chaos) {
  end_all_faults(sim);
  for (std::size_t i = 0; i < chaos.nodes; ++i) {
    if (!sim.host(i).there)
      sim.start(i);
  }
}

// What is still wrong with the database; empty if commits are acknowledged and every other node
// streams.
std::string unsettled(const Simulation& sim, const Replication& replication) {
  if (!replication.primary())
    return "no commit is acknowledged";
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (sim.host(i).patroni && replication.primary() != i && !replication.streams(i))
      return sim.host(i).name + " does not stream";
    if (sim.host(i).patroni && sim.host(i).daemon && !replication.leads_clients_to_primary(i))
      return sim.host(i).name + " does not lead its clients to the primary";
  }
  return replication.changes_secret() ? "the change of secret does not end" : "";
}

bool has_database_left(const Simulation& sim) {
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (!sim.host(i).system_id.empty())
      return true;
  }
  return false;
}

// If both upgraded nodes are lost, the others wait with the old version. It is another database.
bool has_only_other_databases(const Simulation& sim) {
  const auto& keys = sim.cluster()->keys;
  const auto database = keys.find(record::patroni_prefix(kApp) + "initialize");
  const auto has_it = [&](std::size_t host) {
    return sim.host(host).system_id == database->second.value;
  };
  return database != keys.end() && std::ranges::none_of(std::views::iota(0UZ, sim.hosts()), has_it);
}

void settle_database(Simulation& sim, Replication& replication) {
  const TimePoint end = sim.now() + minutes(15) + sim.options().rules.best_copy_wait;
  for (; !sim.over() && !unsettled(sim, replication).empty(); sim.run_for(seconds(1))) {
    if (replication.every_copy_is_lost() || (sim.now() >= end && has_only_other_databases(sim)))
      return sim.excuse("no-database-left");
    if (sim.now() < end)
      continue;
    sim.violate("liveness", unsettled(sim, replication));
    return tell(sim);
  }
}

}  // namespace

void found_by_hand(Simulation& sim, std::size_t nodes) {
  std::vector<std::pair<std::string, std::string>> all;
  for (std::size_t i = 0; i < nodes; ++i)
    all.emplace_back(sim.host(i).name, policy::peer_url(sim.host(i).address));
  for (std::size_t i = 0; i < nodes; ++i) {
    const std::string& address = sim.host(i).address;
    sim.host(i).there = true;
    sim.etcd().start(sim.now(), i,
                     {sim.host(i).name, policy::peer_url(address), policy::client_url(address), all,
                      true, "pg-cluster"});
    sim.flux().list(address);
  }
  sim.run_for(seconds(10));
  const ClusterId id = sim.etcd().clusters().begin()->first;
  sim.etcd().force_put(sim.now(), id, record::founded_key("orders-db"), "{}");
  for (std::size_t i = 0; i < nodes; ++i)
    sim.start_daemon(i);
}

void run_chaos(Simulation& sim, const Chaos& chaos) {
  for (std::size_t i = 0; i < chaos.nodes; ++i) {
    sim.at(sim.random().below(seconds(5)), [&sim, i] { sim.start(i); });
  }
  if (chaos.clients) {
    sim.network().set_all(kFarApart);
    move_clients(sim, chaos.nodes, sim.now() + chaos.faults + chaos.last_ones);
  }
  if (chaos.upgrade)
    begin_upgrade(sim, chaos);
  // In one run of four, faults also hit the bootstrap.
  if (!chaos.upgrade && sim.random().below(4) != 0)
    sim.run_for(seconds(60));
  const TimePoint majority_returns = chaos.loses_majority ? lose_majority(sim, chaos) : sim.now();
  inject_faults(sim, chaos);
  sim.run_for(std::max(majority_returns - sim.now(), Duration{}));
  end_faults(sim, chaos);
  if (sim.over())
    return sim.count("run: not judged to its end");
  if (majority_of_disks_is_lost(sim) && !has_database_left(sim))
    return sim.excuse("no-database-left");
  sim.at(minutes(5), [&sim, until = sim.now() + chaos.settle] {
    stay_by_hand(sim);
    rejoin_by_hand(sim, until);
    if (pause_holds_recovery(sim))
      recover_by_hand(sim, until);
  });
  const bool settled =
      sim.run_until([&] { return sim.over() || unsettled(sim, chaos).empty(); }, chaos.settle);
  if (sim.over())
    return sim.count("run: not judged to its end");
  if (!settled) {
    sim.violate("liveness", unsettled(sim, chaos));
    tell(sim);
  }
  if (settled && sim.replication() != nullptr)
    settle_database(sim, *sim.replication());
  sim.count("run: settled");
}

Compared run_compared(Simulation& sim, Chaos chaos) {
  chaos.without = {"address-changes", "evictions-paused", "node-leaves", "most-disks-lost"};
  if (sim.options().policy == "ours") {
    for (std::size_t i = 0; i < chaos.nodes; ++i)
      sim.start(i);
  } else {
    found_by_hand(sim, chaos.nodes);
  }
  sim.run_for(minutes(3) - sim.now().time_since_epoch());
  const TimePoint began = sim.now();
  sim.scores().begin(began);
  inject_faults(sim, chaos);
  sim.scores().end();
  Compared result{sim.now() - began, sim.scores(), 0, false};
  end_faults(sim, chaos);
  sim.run_for(chaos.settle);
  result.second_clusters = sim.scores().second_clusters(sim);
  result.came_back = sim.writable();
  return result;
}

}  // namespace fluxpg::simulation
