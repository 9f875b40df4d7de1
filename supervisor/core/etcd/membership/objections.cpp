#include "supervisor/core/etcd/membership/objections.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {

// A node that has fallen silent may have cancelled its leave, and the rules for dead voters apply
// to it.
bool still_consents(const Observation& observed, const record::Change& change) {
  const gossip::MemberView* heard = observed.heard(change.node);
  if (heard == nullptr)
    return false;
  // An unreachable node is a suspect most of the time, because it answers no ping.
  if (change.rule == record::Rule::kStepDown)
    return observed.alive(change.node) && steps_down(heard->info);
  return heard->state == gossip::State::kAlive && heard->info.leaving;
}

// Without them, etcd would refuse the call for ever, and no other voter could be evicted meanwhile.
bool enough_others_live(const Observation& observed, const record::Record& record) {
  const auto living = std::ranges::count_if(record.electorate.voters, [&](MemberId voter) {
    return voter != record.change.member && observed.alive(observed.node_of(voter));
  });
  return static_cast<std::size_t>(living) >=
         verdict::cosigners_needed(record.electorate.voters.size());
}

bool has_shown_life(const Observation& observed, const record::Change& change, TimePoint since) {
  const TimePoint etcd_last_worked = observed.liveness.last(change.node, TimePoint{});
  if (etcd_last_worked > since)
    return true;
  // This rule also evicts a silent etcd beside a live daemon, so only the etcd counts.
  if (change.rule == record::Rule::kAbandoned)
    return false;
  // The daemon was dead at the decision. If it is as much as a suspect now, it has answered since.
  return observed.heard(change.node) != nullptr && observed.alive(change.node);
}

}  // namespace

// A new member is found by its URL, because etcd chooses its id.
const etcd::Member* subject_of(const record::Change& change,
                               const std::vector<etcd::Member>& members) {
  return find_where(members, [&change](const etcd::Member& member) {
    if (change.kind == record::Kind::kAddLearner)
      return contains(member.peer_urls, change.peer_url);
    return member.id == change.member;
  });
}

bool is_applied(const record::Change& change, const std::vector<etcd::Member>& members) {
  const etcd::Member* member = subject_of(change, members);
  switch (change.kind) {
    case record::Kind::kRemove:
      return member == nullptr;
    case record::Kind::kAddLearner:
      return member != nullptr;
    case record::Kind::kPromote:
      return member != nullptr && !member->learner;
  }
  CHECK(false);
}

// Another node may have written the record, so each remover counts the votes again.
std::optional<Objection> flaw_of(const Observation& observed, const record::Record& record) {
  if (record.change.rule == record::Rule::kNone)
    return Objection{Objection::Kind::kUnknownRule};
  if (!record.change.removes_voter())
    return std::nullopt;
  if (record.change.is_voluntary() != record.certificate.ballot.is_voluntary())
    return Objection{Objection::Kind::kOtherQuestion};
  const auto checked =
      verdict::check_certificate(record.certificate, record.change.member, record.electorate,
                                 observed.view.keys(), observed.signing);
  if (!checked)
    return Objection{Objection::Kind::kBadCertificate, checked.error()};
  return std::nullopt;
}

// The votes say what was true during the ballot. The victim can undo that until the call.
std::optional<Objection> refutation_of(const Observation& observed, const record::Record& record,
                                       TimePoint since) {
  const record::Change& change = record.change;
  if (!change.removes_voter())
    return std::nullopt;
  const bool is_this_node = change.node == observed.self();
  if (change.is_voluntary()) {
    const bool consent_stands =
        still_consents(observed, change) && enough_others_live(observed, record);
    if (is_this_node || !consent_stands)
      return Objection{Objection::Kind::kConsentHasEnded};
  } else if (is_this_node || has_shown_life(observed, change, since)) {
    return Objection{Objection::Kind::kVictimLives};
  }
  return std::nullopt;
}

// A majority of other voters may be no majority of these. And a dead node must get no place in
// etcd.
std::optional<Objection> outdating_of(const Now& now, const Observation& observed,
                                      const record::Record& record) {
  if (observed.view.list_is_current(now) && observed.view.electorate() != record.electorate)
    return Objection{Objection::Kind::kOtherVoters};
  if (record.change.kind != record::Kind::kRemove && !observed.alive(record.change.node))
    return Objection{Objection::Kind::kNodeIsGone};
  return std::nullopt;
}

}  // namespace fluxpg::supervisor
