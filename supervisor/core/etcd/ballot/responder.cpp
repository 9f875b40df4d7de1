#include "supervisor/core/etcd/ballot/responder.hpp"

#include <algorithm>

#include "base/search.hpp"
#include "supervisor/core/observation/attestation.hpp"
#include "supervisor/core/report/membership.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr std::size_t kMaxOpenBallots = 16;
constexpr std::size_t kMaxAnswered = 64;

verdict::Listing listing_of(discovery::Presence presence) {
  if (presence == discovery::Presence::kUnknown)
    return verdict::Listing::kUnknown;
  return presence == discovery::Presence::kListed ? verdict::Listing::kListed
                                                  : verdict::Listing::kUnlisted;
}

// True if the member under ballot has announced the very change that the ballot is about.
bool has_announced(const verdict::Ballot& ballot, const Observation& observed) {
  const gossip::NodeInfo* member = observed.info(ballot.victim.node);
  if (member == nullptr)
    return false;
  return ballot.why == verdict::kStepDownRule ? steps_down(*member) : member->leaving;
}

// True if this node has agreed, and was stopped since. The member may have returned unheard, so
// the vote is not repeated.
bool is_stale(const verdict::Vote& vote, const Observation& observed) {
  return vote.choice == verdict::Choice::kAgree && !observed.unwell.empty();
}
}  // namespace

bool BallotResponder::open(const Now& now, const Observation& observed,
                           const verdict::Ballot& ballot, std::optional<gossip::Route> route,
                           Effects& out) {
  const MemberId own = observed.own_member();
  if (own && ballot.victim.member == own)
    last_about_me_ = now.boot;
  if (find(ballot.id) != nullptr) {
    const verdict::Vote* vote = answer_to(ballot.id, observed);
    if (route && vote != nullptr)
      out.push(Send{*route, *vote});
    return false;
  }
  if (open_ballots_.count(ballot.id) > 0)
    return false;
  if (!own || !ballot.electorate.contains(own) || open_ballots_.size() >= kMaxOpenBallots)
    return false;
  wait_ = observed.config.rules.evidence_wait;
  OpenBallot pending;
  pending.ballot = ballot;
  pending.route = route;
  pending.since = now.boot;
  if (!ballot.is_voluntary()) {
    const auto victim = ballot.victim.member == own
                            ? EtcdTarget{}
                            : observed.etcd_of(ballot.victim.member, ballot.victim.node);
    if (victim)
      out.ask(VoteRequest{Step::kVictimStatus, ballot.id}, *victim, etcd::GetStatus{}, wait_);
    if (!victim)
      pending.evidence.push_back({"etcd-status", "not asked: no address of it is known", 0});
  }
  out.ask_own(VoteRequest{Step::kOwnList, ballot.id}, etcd::ListMembers{false}, wait_);
  open_ballots_.emplace(ballot.id, std::move(pending));
  return ballot.victim.member != own && !ballot.is_voluntary();
}

const BallotResponder::Answer* BallotResponder::find(const Nonce& ballot) const {
  return find_where(answered_, [&](const Answer& answer) { return answer.vote.ballot == ballot; });
}

const verdict::Vote* BallotResponder::answer_to(const Nonce& ballot,
                                                const Observation& observed) const {
  const Answer* const answer = find(ballot);
  return answer == nullptr || answer->outlived || is_stale(answer->vote, observed) ? nullptr
                                                                                   : &answer->vote;
}

void BallotResponder::heard(const Now& now, const Observation& observed,
                            const gossip::Answered& answered) {
  for (auto& [id, pending] : open_ballots_) {
    const verdict::Victim& victim = pending.ballot.victim;
    // Only answers to questions asked after the ballot arrived are evidence.
    if (answered.id != victim.node || now.boot - answered.rtt < pending.since ||
        pending.findings.victim_vouched)
      continue;
    pending.findings.victim_vouched =
        answered.statement && vouches(*answered.statement, answered.nonce, victim.node,
                                      victim.member, pending.ballot.electorate.cluster,
                                      observed.config.rules.statement_age, observed.signing);
    if (!pending.findings.victim_vouched && pending.findings.daemon_answered)
      continue;
    pending.findings.daemon_answered = true;
    pending.evidence.push_back(
        {"gossip-probe",
         pending.findings.victim_vouched ? "answered, and vouched for its etcd" : "answered",
         to_ms(now.boot - pending.since)});
  }
}

// Another etcd can run at the same address, so member id and cluster id are compared.
void BallotResponder::note_life(const etcd::Header& answered) {
  for (auto& [id, pending] : open_ballots_) {
    if (answered.member == pending.ballot.victim.member &&
        answered.cluster == pending.ballot.electorate.cluster) {
      pending.findings.etcd_answered_as_victim = true;
    }
  }
  for (Answer& answer : answered_) {
    if (answer.vote.choice == verdict::Choice::kAgree && !answer.is_voluntary &&
        answer.victim.member == answered.member)
      answer.outlived = true;
  }
}

void BallotResponder::handle(const Now& now, const VoteRequest& purpose,
                             const etcd::Result& result) {
  const auto* status = result ? std::get_if<etcd::Status>(&*result) : nullptr;
  const auto found = open_ballots_.find(purpose.ballot);
  if (found == open_ballots_.end())
    return;
  OpenBallot& pending = found->second;
  if (purpose.step == Step::kOwnList) {
    pending.own_list_answered = true;
    const auto* list = result ? std::get_if<etcd::MemberList>(&*result) : nullptr;
    if (list != nullptr)
      pending.findings.own_list = electorate_of(*list);
    return;
  }
  const std::string outcome = status != nullptr ? "answered as " + to_text(status->header.member)
                              : result          ? "answered nonsense"
                                                : std::string(etcd::to_text(result.error().kind));
  pending.evidence.push_back({"etcd-status", outcome, to_ms(now.boot - pending.since)});
}

verdict::Vote BallotResponder::vote(const Now& now, const Observation& observed,
                                    const OpenBallot& pending) {
  verdict::Findings findings = pending.findings;
  findings.is_victim = observed.own_member() == pending.ballot.victim.member;
  findings.is_unwell = !observed.unwell.empty();
  findings.vouched_ago =
      now.boot - observed.liveness.etcd_silent_since(pending.ballot.victim.node, observed.started);
  findings.leaves = has_announced(pending.ballot, observed);
  findings.silent_etcd_wait = observed.config.rules.silent_etcd_wait;
  const verdict::Judgement judgement = verdict::judge(pending.ballot, findings);
  verdict::Vote vote;
  vote.ballot = pending.ballot.id;
  vote.voter = observed.own_member();
  vote.node = observed.self();
  vote.choice = judgement.choice;
  vote.reason = report::reason_of_vote(judgement.ground, pending.ballot, findings, observed.unwell);
  vote.listing = listing_of(observed.presence_of_dead(now, pending.ballot.victim.node));
  vote.evidence = pending.evidence;
  if (pending.ballot.is_voluntary()) {
    const char* announced =
        pending.ballot.why == verdict::kStepDownRule ? "gives up its vote" : "leaves for good";
    vote.evidence = {
        {"announcement", findings.leaves ? announced : "none", to_ms(now.boot - pending.since)}};
  } else if (!findings.daemon_answered) {
    vote.evidence.push_back({"gossip-probe", "no answer", to_ms(now.boot - pending.since)});
  }
  vote.signature = observed.signing.sign(verdict::signed_bytes(pending.ballot, vote));
  return vote;
}

// True if no further evidence could change the vote. Silence never is certain, so the agreement to
// an eviction always takes the whole wait.
bool BallotResponder::is_certain(const OpenBallot& pending, const Observation& observed) {
  if (pending.ballot.is_voluntary())
    return pending.own_list_answered && has_announced(pending.ballot, observed);
  return pending.findings.etcd_answered_as_victim || pending.findings.victim_vouched;
}

std::vector<BallotResponder::Answer> BallotResponder::tick(const Now& now,
                                                           const Observation& observed) {
  std::vector<Answer> ready;
  for (auto it = open_ballots_.begin(); it != open_ballots_.end();) {
    const OpenBallot& pending = it->second;
    if (!is_certain(pending, observed) && now.boot < pending.since + wait_) {
      ++it;
      continue;
    }
    Answer answer{vote(now, observed, pending), pending.ballot.opener, pending.route,
                  pending.ballot.victim, pending.ballot.is_voluntary()};
    if (answered_.size() >= kMaxAnswered)
      answered_.pop_front();
    answered_.push_back(answer);
    ready.push_back(std::move(answer));
    it = open_ballots_.erase(it);
  }
  return ready;
}

TimePoint BallotResponder::next_deadline() const {
  TimePoint next = kNever;
  for (const auto& [id, pending] : open_ballots_)
    next = std::min(next, pending.since + wait_);
  return next;
}

}  // namespace fluxpg::supervisor
