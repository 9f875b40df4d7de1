#include "supervisor/core/etcd/membership/reconciler.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/core/etcd/membership/planner_input.hpp"
#include "supervisor/core/report/membership.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kAdvisoryBallotEvery = seconds(5);
// The other voters read the Flux list at their own times.
constexpr Duration kRetryUnlisted = seconds(2);
constexpr Duration kRetryDecision = seconds(5);
constexpr Duration kLearnerEvery = seconds(10);
}  // namespace

// ---- inputs ----

void Reconciler::take(const Now& now, const Observation& observed, const verdict::Ballot& ballot,
                      std::optional<gossip::Route> route, Effects& out) {
  if (responder_.open(now, observed, ballot, route, out))
    out.probe(ballot.victim.node, true);
}

bool Reconciler::take(const Now& now, const Observation& observed,
                      const gossip::Answered& answered) {
  responder_.heard(now, observed, answered);
  return responder_.next_deadline() != kNever;
}

void Reconciler::take(ChangeStep step, const EtcdReply& reply, EtcdView& view, Effects& out) {
  change_.handle(reply.now, reply.observed, lease_, view, step, reply.result, out);
}

void Reconciler::take(const RelayRequest& request, const EtcdReply& reply, Effects&) {
  relay_.handle(reply.now, reply.observed, request, reply.result, collector_);
}

void Reconciler::take(LearnerStatus, const EtcdReply& reply, Effects&) {
  const auto* status = reply.result ? std::get_if<etcd::Status>(&*reply.result) : nullptr;
  if (status != nullptr)
    learner_.answered(reply.now, status->header.member, status->raft_applied_index);
}

// ---- one step ----

void Reconciler::tick(const Now& now, const Observation& observed, Effects& out) {
  if (observed.view.history_is_current())
    evictions_.look(observed.view.history());
  answer_ballots(now, observed, out);
  lease_.tick(now, observed, responder_.under_ballot(now), out);
  decide(now, observed, out);
}

TimePoint Reconciler::next_deadline() const {
  return std::min({lease_.next_deadline(), collector_.next_deadline(), responder_.next_deadline(),
                   relay_.next_deadline()});
}

// A ballot that is read in etcd is opened like one that gossip brought. It is answered through
// etcd, even if it was answered through gossip before.
void Reconciler::answer_ballots(const Now& now, const Observation& observed, Effects& out) {
  if (const verdict::Ballot* ballot = relay_.arrived(observed); ballot != nullptr) {
    take(now, observed, *ballot, std::nullopt, out);
    if (const verdict::Vote* vote = responder_.answer_to(ballot->id, observed); vote != nullptr)
      relay_.write_vote(observed, *vote, out);
  }
  for (BallotResponder::Answer& answer : responder_.tick(now, observed)) {
    relay_.write_vote(observed, answer.vote, out);
    if (answer.route)
      out.push(Send{*answer.route, answer.vote});
    if (answer.opener == observed.self())
      collector_.take(now, observed, answer.vote);
  }
}

void Reconciler::decide(const Now& now, const Observation& observed, Effects& out) {
  collector_.tick(now, observed, out);
  relay_.tick(now, observed, lease_.held_lease(observed.config.app), collector_, out);
  change_.tick(now, observed, lease_, out);
  if (!lease_.held())
    watch_learner(now, observed, false, out);
  // A ballot that ends now decides nothing, because its votes would be old when it could.
  if (!may_decide(now, observed))
    return collector_.forget_result();
  const PlanInput input = gather(now, observed, learner_, collector_);
  watch_learner(now, observed, true, out);
  if (collector_.busy())
    return;
  if (collector_.is_binding())  // it has ended, and its result has not been used yet
    return follow_ballot(now, observed, out);
  const std::optional<DueChange> due = plan(input, observed.config.rules).change;
  if (due && now.boot >= retry_decision_at_)
    return begin(now, observed, report::with_reason(*due), out);
  advise(now, observed, input, out);
}

// Changes are made one at a time, because each alters who votes on the next. And doubt stops them:
// the remover must have read etcd lately, and have understood all of it.
bool Reconciler::may_decide(const Now& now, const Observation& observed) const {
  const EtcdView& view = observed.view;
  if (!lease_.held() || !view.has_list() || change_.busy())
    return false;
  const bool is_current =
      view.list_is_current(now) && view.keys_are_current(now) && view.history_is_current();
  const bool has_open_decision = view.record() && view.record()->open();
  return is_current && view.problem().empty() && !has_open_decision;
}

// Only the removal of a voter needs a ballot. The other changes take no vote away.
void Reconciler::begin(const Now& now, const Observation& observed, const record::Change& change,
                       Effects& out) {
  retry_decision_at_ = now.boot + kRetryDecision;
  retry_ = Retry::kNextTry;
  if (change.removes_voter())
    return start_ballot(now, observed, change, true, out);
  change_.open(now, observed, lease_, change, {}, observed.view.electorate(),
               observed.view.record_revision(), out);
}

void Reconciler::start_ballot(const Now& now, const Observation& observed, record::Change change,
                              bool is_binding, Effects& out) {
  collector_.open(now, observed, std::move(change), is_binding, out);
  take(now, observed, verdict::Ballot(collector_.certificate().ballot), std::nullopt, out);
  // Sets its deadline.
  relay_.tick(now, observed, lease_.held_lease(observed.config.app), collector_, out);
}

// A ballot that decides about a removal has ended. Writes the decision, or says what is missing.
void Reconciler::follow_ballot(const Now& now, const Observation& observed, Effects& out) {
  collector_.forget_result();
  const record::Change& change = collector_.change();
  const verdict::Tally& tally = collector_.tally();
  if (collector_.state() != BallotCollector::State::kAgreed) {
    return out.info("the voters did not agree to remove " + change.name + ": " +
                    report::words(tally, observed.names()));
  }
  // The short wait of this rule rests on the Flux API, whose backends can be wrong. So a majority
  // must have seen the victim as unlisted, each in its own polls. Until then the ballot is
  // repeated, and no other change is made. That ends when the lists of the voters agree, either
  // way.
  if (change.rule == record::Rule::kUnlisted && tally.unlisted < tally.needed) {
    retry_decision_at_ = now.boot + kRetryUnlisted;
    retry_ = Retry::kVotersSeeItListed;
    return;
  }
  // The votes hold only for the voters and the record that the ballot names.
  const verdict::Ballot& ballot = collector_.certificate().ballot;
  if (ballot.revision != observed.view.record_revision() ||
      ballot.electorate != observed.view.electorate())
    return;
  change_.open(now, observed, lease_, change, collector_.certificate(), ballot.electorate,
               ballot.revision, out);
}

// Opens an advisory ballot. It tells operators whether the voters agree, long before an eviction is
// due. A voter that has just fallen silent is asked about at once. Of several silent voters, the
// one whose last ballot is oldest is next.
void Reconciler::advise(const Now& now, const Observation& observed, const PlanInput& input,
                        Effects& out) {
  const MemberFacts* next = nullptr;
  for (const MemberFacts& voter : input.voters) {
    const Duration asked_ago = now.boot - collector_.asked_about(voter.member);
    const bool due =
        is_dead(voter) && (asked_ago > voter.silent_for || asked_ago >= kAdvisoryBallotEvery);
    if (due && (next == nullptr ||
                collector_.asked_about(voter.member) < collector_.asked_about(next->member)))
      next = &voter;
  }
  if (next == nullptr)
    return;
  start_ballot(now, observed,
               {record::Kind::kRemove, next->member, next->node, next->name, next->peer_url,
                record::Rule::kAdvisory, ""},
               false, out);
}

// The remover measures the learner's progress often, because it promotes it. The other voters do so
// rarely, so that the next remover knows how long the learner has been stuck.
void Reconciler::watch_learner(const Now& now, const Observation& observed, bool closely,
                               Effects& out) {
  const EtcdView& view = observed.view;
  if (now.boot < learner_.asked_at() + (closely ? seconds(1) : kLearnerEvery) ||
      !view.own_is_voter() || !view.has_list())
    return;
  for (const etcd::Member& member : view.list().members) {
    const NodeId node = observed.node_of(member.id);
    const gossip::MemberView* heard = observed.heard(node);
    if (!member.learner || heard == nullptr)
      continue;
    learner_.asked(now, member.id, view.own()->raft_applied_index);
    out.ask(LearnerStatus{}, Observation::etcd_of(heard->info), etcd::GetStatus{}, seconds(1));
    if (closely)
      out.probe(node, false);
    return;
  }
}

}  // namespace fluxpg::supervisor
