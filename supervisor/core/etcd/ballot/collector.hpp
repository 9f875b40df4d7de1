// The remover's side of a ballot: asks all voters, and counts the votes that arrive in time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "gossip/verdict/tally.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class BallotCollector {
 public:
  using State = BallotState;

  // Opens a ballot about `change.member`. `is_binding`: a removal follows if the voters agree.
  // Otherwise the ballot only informs.
  void open(const Now& now, const Observation& observed, record::Change change, bool is_binding,
            Effects& out);
  // Takes a vote of any voter, this node included.
  void take(const Now& now, const Observation& observed, const verdict::Vote& vote);
  // When the ballot is written to etcd too, because gossip has not brought enough votes. kNever: it
  // has.
  TimePoint tries_etcd_at(const Observation& observed) const;
  void tick(const Now& now, const Observation& observed, Effects& out);
  TimePoint next_deadline() const;

  bool busy() const { return state_ == State::kCollecting; }
  State state() const { return state_; }
  bool is_binding() const { return is_binding_; }
  const record::Change& change() const { return change_; }
  const verdict::Certificate& certificate() const { return certificate_; }
  const verdict::Tally& tally() const { return tally_; }
  TimePoint closed_at() const { return closed_at_; }
  // True for a while after a ballot about this member failed. Other changes come first then.
  bool contested(const Now& now, MemberId member) const;
  // When the last ballot about this member was opened; TimePoint{}: never.
  TimePoint asked_about(MemberId member) const;
  // The caller has used the result of the ballot, or does not need it.
  void forget_result() { is_binding_ = is_binding_ && busy(); }
  std::optional<BallotView> view(const Now& now, const Observation& observed) const;
  const std::map<std::string, std::uint64_t>& counters() const { return counters_; }

 private:
  void conclude(const Now& now, State state);
  void send(const Observation& observed, Effects& out) const;

  State state_ = State::kNone;
  bool is_binding_ = false;
  record::Change change_;
  verdict::Certificate certificate_;
  verdict::Tally tally_;
  TimePoint opened_at_{};
  TimePoint closed_at_{};
  TimePoint resend_at_ = kNever;
  Duration bound_{};
  std::map<MemberId, TimePoint> contested_until_;
  std::map<MemberId, TimePoint> asked_about_;  // of the voters
  std::map<std::string, std::uint64_t> counters_;
};

}  // namespace fluxpg::supervisor
