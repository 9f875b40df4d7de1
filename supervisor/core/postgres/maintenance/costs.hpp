// Works out how long the clients would wait for the network with the primary on each node.
#pragma once

#include <array>
#include <set>
#include <utility>

#include "supervisor/core/interface/placement.hpp"

namespace fluxpg::supervisor {

// The round trip between two nodes is the shortest that either has reported in about a minute,
// because a busy node answers late.
class Distances {
 public:
  void take(TimePoint now, const std::string& from,
            const std::map<std::string, std::uint32_t>& round_trips_ms);
  std::optional<std::uint32_t> ms(const std::string& a, const std::string& b) const;

 private:
  // In this half minute, and in the last.
  std::array<std::map<std::pair<std::string, std::string>, std::uint32_t>, 2> shortest_;
  TimePoint began_{};
};

// Milliseconds of an average statement, by the name of the primary.
using Costs = std::map<std::string, double>;

// For each of `nodes`, of which `confirming` can confirm commits. Empty: the traffic or the
// distances allow no judgement.
Costs costs_of(const Traffic& traffic, const Distances& distances,
               const std::set<std::string>& nodes, const std::set<std::string>& confirming);
bool is_worth_a_move(double present_ms, double then_ms);
// True if these clients, which are so far from the primary, would gain much from LOCAL_READS.
bool is_worth_local_reads(const Load& load, std::uint32_t round_trip_ms);

}  // namespace fluxpg::supervisor
