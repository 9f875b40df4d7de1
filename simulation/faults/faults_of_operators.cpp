// Actions of operators, and faults that only an operator can repair.
#include "simulation/faults/fault_effects.hpp"
#include "simulation/faults/operator.hpp"
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {

// Lets a majority of the voters lose their disks, including this host. They restart one by one.
void lose_most_disks(Sim& sim, std::size_t host, Duration lasts) {
  if (sim.cluster() == nullptr || majority_of_disks_is_lost(sim) || !can_be_recovered(sim))
    return;
  for (std::size_t i = 0; i < sim.hosts() && !majority_of_disks_is_lost(sim); ++i) {
    const std::size_t each = (host + i) % sim.hosts();
    if (!sim.is_voter(each))
      continue;
    sim.stop_container(each), sim.lose_disk(each);
    start_again(sim, each, seconds(1) + sim.fault_random().below(lasts));
  }
  const Duration comes = sim.fault_random().below(2) == 0 ? Duration::zero() : lasts + minutes(2);
  sim.at(comes, [&sim] { recover_by_hand(sim, sim.now() + minutes(10)); });
}

// The other hosts lose their disks within some seconds, whatever they do meanwhile. In half of the
// cases the primary is the survivor.
void wipe_others(Sim& sim, std::size_t survivor, Duration lasts) {
  if (sim.cluster() == nullptr || majority_of_disks_is_lost(sim))
    return;
  if (sim.replication() != nullptr && sim.fault_random().below(2) == 0)
    survivor = sim.replication()->primary().value_or(survivor);
  if (!sim.is_voter(survivor))
    return;
  std::size_t left = etcd_model::majority(sim.voters()) + sim.fault_random().below(2);
  for (std::size_t each = 0; each < sim.hosts() && left > 0; ++each) {
    if (each == survivor || !sim.is_voter(each))
      continue;
    --left;
    sim.at(sim.fault_random().below(seconds(5)), [&sim, each, lasts] {
      sim.stop_container(each), sim.lose_disk(each);
      start_again(sim, each, sim.fault_random().below(lasts));
    });
  }
}

// A majority of the voters, without this host.
std::vector<std::size_t> most_others(const Sim& sim, std::size_t survivor) {
  std::vector<std::size_t> others;
  for (std::size_t each = 0; each < sim.hosts(); ++each) {
    if (each != survivor && sim.is_voter(each) &&
        others.size() < etcd_model::majority(sim.voters()))
      others.push_back(each);
  }
  return others;
}

// Each goes in its own way and at its own time, and may return with its disks.
void lose_most_hosts(Sim& sim, std::size_t survivor, Duration lasts) {
  const Duration spread = sim.fault_random().below(2) == 0 ? seconds(3) : minutes(1);
  for (const std::size_t each : most_others(sim, survivor)) {
    sim.at(sim.fault_random().below(spread), [&sim, each, lasts] {
      sim.fault_random().below(3) == 0 ? sim.vanish(each) : sim.stop_container(each);
      if (sim.fault_random().below(2) == 0)
        sim.lose_disk(each);
      unlist_for(sim, each, lasts);
      start_again(sim, each, lasts - sim.fault_random().below(seconds(30)));
    });
  }
}

void cut_most_hosts_off(Sim& sim, std::size_t survivor, Duration lasts) {
  const std::vector<std::size_t> others = most_others(sim, survivor);
  split(sim, lasts, others);
  for (const std::size_t each : others)
    unlist_for(sim, each, lasts);
}

}  // namespace

// Random runs never draw these faults. If a majority that an operator has given up cannot reach the
// recovered cluster, it correctly continues the old one, and the run would report that.
std::vector<FaultKind> faults_of_recoveries() {
  return {
      {"most-away-and-recovered",
       "a majority of the voters is lost, an operator recovers another voter, and then the "
       "majority returns",
       recover_without_the_absent},
      {"others-wiped",
       "most other voters return with empty disks, and no operator comes while there are faults",
       wipe_others},
      {"most-hosts-leave",
       "most other voters stop or vanish, and lose their rows; some return with their disks",
       lose_most_hosts},
      {"most-cut-off-and-unlisted",
       "most other voters run on together, cut off and without their rows", cut_most_hosts_off}};
}

std::vector<FaultKind> faults_of_operators() {
  return {
      {"node-leaves", "an operator runs `fluxpgctl leave` on the node, and cancels it later",
       [](Sim& s, std::size_t h, Duration d) {
         using What = supervisor::OperatorCommand::What;
         s.input(h, supervisor::OperatorCommand{What::kLeave, ""});
         s.at(d, [&s, h] { s.input(h, supervisor::OperatorCommand{What::kCancelLeave, ""}); });
       }},
      {"most-disks-lost",
       "a majority of the voters returns with empty disks, and an operator recovers another voter",
       lose_most_disks},
  };
}

}  // namespace fluxpg::simulation
