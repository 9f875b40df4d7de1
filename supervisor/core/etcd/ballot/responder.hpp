// Answers a ballot: collects new evidence about the member, then signs a vote.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "gossip/core/node.hpp"
#include "gossip/verdict/answer.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class BallotResponder {
 public:
  struct Answer {
    verdict::Vote vote;
    NodeId opener;
    std::optional<gossip::Route> route;
    verdict::Victim victim;
    bool is_voluntary = false;
    bool outlived = false;  // it agrees to an eviction, but the victim's etcd has answered since
  };

  // A ballot arrived. `route`: nullopt if not through gossip. True if gossip should ping the member
  // now.
  bool open(const Now& now, const Observation& observed, const verdict::Ballot& ballot,
            std::optional<gossip::Route> route, Effects& out);
  // A node has answered a probe of this node.
  void heard(const Now& now, const Observation& observed, const gossip::Answered& answered);
  void handle(const Now& now, const VoteRequest& purpose, const etcd::Result& result);
  // The vote of this node, if it may be sent again. nullptr: it may not.
  const verdict::Vote* answer_to(const Nonce& ballot, const Observation& observed) const;
  // New votes. A sign of life is answered at once, anything else after `evidence_wait`.
  std::vector<Answer> tick(const Now& now, const Observation& observed);
  TimePoint next_deadline() const;
  // True for 10 s after a ballot about this member. Such a node must not be the remover.
  bool under_ballot(const Now& now) const {
    return last_about_me_ != TimePoint{} && now.boot - last_about_me_ < seconds(10);
  }

  // An etcd answered a question of any part. This is a sign of life for a member under ballot.
  void note_life(const etcd::Header& answered);

 private:
  using Step = VoteRequest::Step;
  struct OpenBallot {
    verdict::Ballot ballot;
    std::optional<gossip::Route> route;
    TimePoint since;
    verdict::Findings findings;
    std::vector<verdict::Evidence> evidence;
    bool own_list_answered = false;
  };
  const Answer* find(const Nonce& ballot) const;
  static bool is_certain(const OpenBallot& pending, const Observation& observed);
  static verdict::Vote vote(const Now& now, const Observation& observed, const OpenBallot& pending);

  std::map<Nonce, OpenBallot> open_ballots_;
  std::deque<Answer> answered_;  // a repeated ballot gets the same answer
  TimePoint last_about_me_{};
  Duration wait_{};
};

}  // namespace fluxpg::supervisor
