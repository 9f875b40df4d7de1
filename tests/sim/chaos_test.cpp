// Random faults with many seeds. No invariant may break, and each cluster must recover.
#include "simulation/faults/chaos.hpp"

#include <gtest/gtest.h>

namespace fluxpg::simulation {

namespace {
void run_seeds(std::uint64_t first, std::uint64_t last, const std::vector<std::string>& only = {}) {
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    Chaos chaos;
    chaos.nodes = 3 + seed % 3;
    chaos.faults = minutes(4);
    chaos.only = only;
    Options options;
    options.seed = seed;
    options.hosts = chaos.nodes;
    options.instances = static_cast<std::uint32_t>(chaos.nodes);
    Simulation simulation(std::move(options));
    run_chaos(simulation, chaos);
    for (const Violation& violation : simulation.violations()) {
      ADD_FAILURE() << "seed " << seed << ": " << violation.invariant << ": " << violation.what << " (fluxpg-sim replay --seed " << seed
                    << " --minutes 4 --trace)";
    }
  }
}
}  // namespace

TEST(Chaos, FirstSeedsRecover) { run_seeds(1, 50); }
TEST(Chaos, MoreSeedsRecover) { run_seeds(51, 100); }

// In these runs, one fault in five is a node that leaves and returns later. This is rare in the
// runs above.
TEST(Chaos, LeavingNodesRecover) {
  run_seeds(
      1, 60,
      {"node-leaves", "node-leaves", "node-leaves", "node-leaves", "host-vanishes", "container-killed", "daemon-killed", "host-cut-off",
       "one-way-cut", "processes-stopped", "slow-etcd", "etcd-applies-late", "leader-churn", "evictions-paused", "daemon-crashes-at-action",
       "cut-off-and-unlisted", "remover-dies-at-decision", "remover-stops-at-decision", "remover-crashes-at-call"});
}

// Every third fault cuts gossip and leaves etcd's ports open, so ballots and votes must go through
// etcd. The runs above don't use these faults.
TEST(Chaos, ClosedGossipPortsRecover) {
  run_seeds(1, 60,
            {"gossip-cut-off", "gossip-one-way-cut", "gossip-cut-off", "gossip-one-way-cut", "gossip-cut-off", "host-vanishes",
             "container-killed", "daemon-killed", "disk-lost", "processes-stopped", "slow-etcd", "etcd-applies-late", "leader-churn",
             "remover-dies-at-decision", "remover-stops-at-decision"});
}

// A majority is lost, an operator recovers another voter, and then the majority returns. The runs
// above don't use this fault.
TEST(Chaos, ReturningVotersAfterRecoveryRecover) {
  const std::string recovered = "most-away-and-recovered";
  run_seeds(1, 60,
            {recovered, recovered, recovered, recovered, "daemon-crashes-at-action", "daemon-crashes-after-persist", "etcd-killed",
             "old-disk-copy", "etcd-applies-late", "leader-churn", "slow-disk", "slow-etcd", "lost-answers", "evictions-paused"});
}

// Clients write, and the primary fails over. Most faults end in the middle of a failover.
TEST(Chaos, AcknowledgedCommitsSurvive) {
  for (std::uint64_t seed = 1; seed <= 120; ++seed) {
    Options options;
    options.seed = seed;
    options.hosts = 3 + seed % 3;
    options.instances = static_cast<std::uint32_t>(options.hosts);
    options.replication = true;
    Chaos chaos;
    chaos.nodes = options.hosts;
    chaos.faults = minutes(4);
    chaos.fault_lasts = seconds(8);
    chaos.only = {"host-cut-off",  "one-link-cut",   "one-way-cut", "short-stop",   "processes-stopped", "container-killed",
                  "daemon-killed", "gossip-cut-off", "etcd-killed", "leader-churn", "slow-host"};
    Simulation simulation(std::move(options));
    run_chaos(simulation, chaos);
    for (const Violation& violation : simulation.violations())
      ADD_FAILURE() << "seed " << seed << ": " << violation.invariant << ": " << violation.what;
  }
}

}  // namespace fluxpg::simulation
