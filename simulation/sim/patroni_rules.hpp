// The rules that the image adds to Patroni. A run can leave one out of the model, to show what it
// prevents.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace fluxpg::simulation {

enum class PatroniRule : std::uint8_t {
  kPositionOnDisk,
  kWaitsForStandbys,
  kKeepsOwnCommits,
  kCandidateNeedsVotes,
  kTimelineIsClaimed,
  kVoterIsDetached,
  kAnswersAreFresh,
  kVoterCallsBack,
};

struct PatroniMutant {
  const char* name;
  PatroniRule rule;
  const char* what;  // what Patroni does without the rule
};

inline constexpr PatroniMutant kPatroniMutants[] = {
    {"votes-with-replayed-wal", PatroniRule::kPositionOnDisk,
     "Patroni reports only the replayed WAL of a standby that has restarted"},
    {"goes-on-alone-at-once", PatroniRule::kWaitsForStandbys,
     "Patroni lets a primary acknowledge commits as soon as it has no standby"},
    {"rewinds-after-a-loss", PatroniRule::kKeepsOwnCommits,
     "Patroni rewinds a node with commits of its own, after a promotion without votes"},
    {"candidate-needs-no-votes", PatroniRule::kCandidateNeedsVotes,
     "Patroni promotes the candidate of a switchover without votes"},
    {"uses-a-timeline-twice", PatroniRule::kTimelineIsClaimed,
     "Patroni gives a new primary a timeline number that another one has used"},
    {"votes-while-following", PatroniRule::kVoterIsDetached,
     "Patroni counts the vote of a standby that can still confirm commits"},
    {"wins-with-old-votes", PatroniRule::kAnswersAreFresh,
     "Patroni promotes a node with votes from before the last primary"},
    {"wins-without-callback", PatroniRule::kVoterCallsBack,
     "Patroni promotes a node to whose PostgreSQL no voter can connect"},
};

constexpr std::optional<PatroniRule> find_patroni_mutant(std::string_view name) {
  for (const PatroniMutant& mutant : kPatroniMutants) {
    if (name == mutant.name)
      return mutant.rule;
  }
  return std::nullopt;
}

}  // namespace fluxpg::simulation
