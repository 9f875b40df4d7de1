// Counts the evictions that end while this daemon runs, by rule and outcome.
//
// Every daemon reads the history in etcd, so all daemons count the same evictions. Those that ended
// before the daemon started are not counted: the counter begins at 0 again, as Prometheus expects.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::supervisor {

// True if the change removes a voter that did not ask for it.
inline bool is_eviction(const record::Change& change) {
  return change.removes_voter() && !change.is_voluntary();
}

class EvictionCount {
 public:
  // `history`: the closed decisions, newest first.
  void look(const std::vector<record::Record>& history) {
    const Epoch newest = history.empty() ? Epoch{} : history.front().epoch;
    for (const record::Record& record : history) {
      if (!seen_ || record.epoch <= *seen_)
        break;
      const bool of_many = record.change.rule == record::Rule::kUnlisted &&
                           record.electorate.voters.size() > kManyVoters;
      if (of_many)
        ++ended_["unlisted_evictions_of_many"];
      if (is_eviction(record.change))
        ++ended_["evictions." + std::string(to_text(record.change.rule)) + "." +
                 std::string(to_text(record.outcome))];
    }
    seen_ = std::max(seen_.value_or(Epoch{}), newest);
  }

  // "evictions.RULE.OUTCOME", and those that waited for `dead_for_unlisted_of_many`.
  const std::map<std::string, std::uint64_t>& counters() const { return ended_; }

 private:
  std::optional<Epoch> seen_;  // of the newest decision that was looked at
  std::map<std::string, std::uint64_t> ended_{{"unlisted_evictions_of_many", 0}};
};

}  // namespace fluxpg::supervisor
