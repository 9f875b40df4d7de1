// Checks the databases after a scenario: are all acknowledged rows there, and is it one database?
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulation/harness/containers/observer.hpp"
#include "simulation/harness/writers.hpp"

namespace fluxpg::harness {

struct FinalState {
  std::optional<std::size_t> primary;  // the node that accepts writes
  // Acknowledged rows that are missing; nullopt: no database could be read.
  std::optional<std::vector<RowId>> lost;
  std::set<RowId> given_up;  // further ones, which were acknowledged after the announced time
  std::size_t clusters = 0;  // etcd clusters with a leader
  std::vector<std::string> violations;
};

FinalState check_databases(const Machines& machines, const Observer& observer,
                           const std::vector<Acknowledged>& acknowledged, bool may_lose);
// Gives the standbys a minute to replay the rows. Returns the violations.
std::vector<std::string> check_every_copy(const Machines& machines,
                                          const std::vector<Acknowledged>& acknowledged);
// Each node that says HEALTHY must take a write at 5433 and 6432, and a read at 5434.
std::vector<std::string> check_ports(const Machines& machines, const Observer& observer);

}  // namespace fluxpg::harness
