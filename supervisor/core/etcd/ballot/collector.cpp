#include "supervisor/core/etcd/ballot/collector.hpp"

#include <algorithm>

#include "supervisor/core/report/membership.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kResendBallot = milliseconds(700);
constexpr Duration kAfterVeto = seconds(30);
constexpr Duration kAfterTooFewVotes = seconds(10);
constexpr std::size_t kMaxVotes = 64;
// To bring a vote, after the voter has collected its evidence.
constexpr Duration kGossipTakes = milliseconds(300);
}  // namespace

void BallotCollector::open(const Now& now, const Observation& observed, record::Change change,
                           bool is_binding, Effects& out) {
  change_ = std::move(change);
  is_binding_ = is_binding;
  certificate_ = {};
  verdict::Ballot& ballot = certificate_.ballot;
  ballot.id = out.random().nonce();
  ballot.opener = observed.self();
  const gossip::NodeInfo* victim = observed.info(change_.node);
  ballot.victim = {change_.member, change_.peer_url, change_.node,
                   victim == nullptr ? Incarnation{} : victim->incarnation};
  ballot.electorate = observed.view.electorate();
  ballot.revision = observed.view.record_revision();
  ballot.why = to_text(change_.rule);
  ballot.opened_at = wall_from_unix_ms(unix_ms(now.wall));
  state_ = State::kCollecting;
  tally_ = {};
  tally_.needed = ballot.electorate.majority();
  opened_at_ = now.boot;
  std::erase_if(asked_about_,
                [&ballot](const auto& entry) { return !ballot.electorate.contains(entry.first); });
  asked_about_[change_.member] = now.boot;
  bound_ = observed.config.rules.ballot_bound;
  resend_at_ = now.boot + kResendBallot;
  ++counters_["verdict.ballots"];
  send(observed, out);
}

void BallotCollector::send(const Observation& observed, Effects& out) const {
  for (const MemberId voter : certificate_.ballot.electorate.voters) {
    const NodeId node = observed.node_of(voter);
    const gossip::NodeInfo* info = observed.info(node);
    if (node == observed.self() || info == nullptr)
      continue;
    const auto voted = [voter](const verdict::Vote& vote) { return vote.voter == voter; };
    if (std::ranges::any_of(certificate_.votes, voted))
      continue;
    out.push(Send{info->gossip_endpoint(), certificate_.ballot});
  }
}

void BallotCollector::take(const Now& now, const Observation& observed, const verdict::Vote& vote) {
  if (state_ != State::kCollecting || vote.ballot != certificate_.ballot.id ||
      certificate_.votes.size() >= kMaxVotes)
    return;
  if (now.boot >= opened_at_ + bound_)
    return;  // this node's timer is late, and the vote is too old
  if (!verdict::check_vote(certificate_.ballot, vote, observed.view.keys(), observed.signing)) {
    ++counters_["verdict.invalid_votes"];
    return;
  }
  const auto same = [&vote](const verdict::Vote& other) {
    return other.voter == vote.voter && other.choice == vote.choice;
  };
  if (std::ranges::any_of(certificate_.votes, same))
    return;
  certificate_.votes.push_back(vote);
  tally_ = verdict::tally(certificate_, observed.view.keys(), observed.signing);
  if (tally_.result == verdict::Result::kVetoed)
    return conclude(now, State::kVetoed);
  // A veto can still arrive. So a majority counts only when all voters have answered, or when the
  // time is over.
  if (tally_.result == verdict::Result::kAgreed && tally_.missing.empty())
    conclude(now, State::kAgreed);
}

TimePoint BallotCollector::tries_etcd_at(const Observation& observed) const {
  if (state_ != State::kCollecting || tally_.result != verdict::Result::kOpen)
    return kNever;
  return opened_at_ + observed.config.rules.evidence_wait + kGossipTakes;
}

void BallotCollector::tick(const Now& now, const Observation& observed, Effects& out) {
  if (state_ != State::kCollecting)
    return;
  const bool enough = tally_.result == verdict::Result::kAgreed;
  // Dead voters do not answer. With a majority, twice the evidence wait is enough for a late veto.
  const Duration patience =
      enough ? std::min(bound_, observed.config.rules.evidence_wait * 2) : bound_;
  if (now.boot >= opened_at_ + patience)
    return conclude(now, enough ? State::kAgreed : State::kNotEnough);
  if (now.boot < resend_at_)
    return;
  resend_at_ = now.boot + kResendBallot;
  send(observed, out);
}

void BallotCollector::conclude(const Now& now, State state) {
  state_ = state;
  closed_at_ = now.boot;
  resend_at_ = kNever;
  if (is_binding_ && state != State::kAgreed) {
    contested_until_[change_.member] =
        now.boot + (state == State::kVetoed ? kAfterVeto : kAfterTooFewVotes);
  }
  if (state == State::kAgreed)
    ++counters_["verdict.agreed_dead"];
  if (state == State::kVetoed)
    ++counters_["verdict.vetoed"];
  if (state == State::kNotEnough)
    ++counters_["verdict.not_enough_votes"];
}

bool BallotCollector::contested(const Now& now, MemberId member) const {
  const auto found = contested_until_.find(member);
  return found != contested_until_.end() && now.boot < found->second;
}

TimePoint BallotCollector::asked_about(MemberId member) const {
  const auto found = asked_about_.find(member);
  return found == asked_about_.end() ? TimePoint{} : found->second;
}

TimePoint BallotCollector::next_deadline() const {
  return state_ == State::kCollecting ? std::min(resend_at_, opened_at_ + bound_) : kNever;
}

std::optional<BallotView> BallotCollector::view(const Now& now, const Observation& observed) const {
  if (state_ == State::kNone)
    return std::nullopt;
  BallotView result;
  result.victim = change_.member;
  result.victim_name = change_.name;
  result.state = state_;
  result.agreeing = tally_.agreeing;
  result.needed = tally_.needed;
  result.detail = report::words(tally_, observed.names());
  result.votes = certificate_.votes;
  result.seconds_ago = to_seconds(now.boot - opened_at_);
  return result;
}

}  // namespace fluxpg::supervisor
