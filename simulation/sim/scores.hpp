// Counts what a policy did to its cluster, to compare policies.
#pragma once

#include <cstdint>
#include <utility>

#include "base/time.hpp"
#include "simulation/etcd-model/cluster.hpp"

namespace fluxpg::simulation {

class Simulation;

// How many live voters there were before a removal, and how many remain.
std::pair<std::size_t, std::size_t> live_voters(const Simulation& sim,
                                                const etcd_model::MembershipChange& change);

class Scores {
 public:
  // Removed voters that were alive: for eight seconds they ran, their etcd worked, and they were
  // connected to a majority of such voters.
  std::uint64_t live_evicted = 0;
  // The same, but etcd removed the voter after the caller's deadline. No policy can cancel such a
  // call.
  std::uint64_t live_evicted_late = 0;
  std::uint64_t evicted = 0;
  // Removals after which the live voters were no longer a majority.
  std::uint64_t quorums_lost = 0;
  Duration dead_voter{};  // time in which a voter of the first cluster ran on no host
  Duration no_quorum{};   // time in which the first cluster could not commit
  // Further clusters that had a leader.
  std::uint64_t second_clusters(const Simulation& sim) const;

  void begin(TimePoint now) { *this = Scores(), looked_at_ = now, counts_ = true; }
  void end() { counts_ = false; }
  void changed(Simulation& sim, const etcd_model::MembershipChange& change);
  void watch(const Simulation& sim);

 private:
  TimePoint looked_at_{};
  bool counts_ = false;
};

}  // namespace fluxpg::simulation
