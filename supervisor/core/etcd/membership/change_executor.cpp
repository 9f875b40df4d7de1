#include "supervisor/core/etcd/membership/change_executor.hpp"

#include <algorithm>

#include "base/search.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"

namespace fluxpg::supervisor {

using record::Kind;
using record::Record;
using Event = Say::Event;

namespace {
// In the order of record::Kind and record::Outcome.
constexpr Event kDecided[] = {Event::kRemovalDecided, Event::kAdditionDecided,
                              Event::kPromotionDecided};
constexpr Event kCalled[] = {Event::kRemovalCalled, Event::kAdditionCalled,
                             Event::kPromotionCalled};
constexpr Event kClosed[] = {Event::kNone, Event::kClosedAsDone, Event::kClosedAsRefuted,
                             Event::kClosedAsVoid, Event::kNone};

constexpr Duration kRetry = seconds(5);
constexpr Duration kVoteIsFresh = seconds(10);  // after the decision
constexpr const char* kLeaveIsOff =
    "it took its leave back, fell silent, or too few of the others live";

// The member that a change is about. A new one is found by its URL. nullptr: the list lacks it.
const etcd::Member* subject(const record::Change& change,
                            const std::vector<etcd::Member>& members) {
  return find_where(members, [&change](const etcd::Member& member) {
    if (change.kind != Kind::kAddLearner)
      return member.id == change.member;
    return contains(member.peer_urls, change.peer_url);
  });
}

bool applied(const record::Change& change, const std::vector<etcd::Member>& members) {
  const etcd::Member* member = subject(change, members);
  switch (change.kind) {
    case Kind::kRemove:
      return member == nullptr;
    case Kind::kAddLearner:
      return member != nullptr;
    case Kind::kPromote:
      return member != nullptr && !member->learner;
  }
  CHECK(false);
}

}  // namespace

etcd::Call ChangeExecutor::call_for(const record::Change& change) {
  switch (change.kind) {
    case Kind::kRemove:
      return etcd::RemoveMember{change.member};
    case Kind::kAddLearner:
      return etcd::AddLearner{change.peer_url};
    case Kind::kPromote:
      return etcd::Promote{change.member};
  }
  CHECK(false);
}

void ChangeExecutor::ask(Step step, etcd::Call call, Duration deadline, Effects& out) {
  step_ = step;
  out.ask_own(step, std::move(call), deadline);
}

void ChangeExecutor::open(const Now& now, const Observation& observed, const RemoverLease& lease,
                          record::Change change, verdict::Certificate certificate,
                          verdict::Electorate electorate, Epoch revision, Effects& out) {
  CHECK(!busy() && lease.held());
  writing_ = Record{};
  writing_.change = std::move(change);
  writing_.electorate = std::move(electorate);
  writing_.certificate = std::move(certificate);
  writing_.remover = observed.self();
  writing_.decided_at_ms = unix_ms(now.wall);
  writing_.command = etcd::as_etcdctl(call_for(writing_.change));
  const std::string key = record::record_key(observed.config.app);
  using What = etcd::Compare::What;
  etcd::Txn txn{{lease.is_ours(observed.config.app),
                 {What::kModRevision, key, static_cast<std::int64_t>(revision.value)}},
                {etcd::Put{key, record::to_json(writing_), {}}}};
  attempt_ = {};
  attempt_.opened_under = lease.revision();
  ask(Step::kOpening, std::move(txn), seconds(3), out);
}

// True if this process opened the decision, and has held the remover key ever since. Another
// remover may otherwise have called etcd.
bool ChangeExecutor::opened_under_current_key(const RemoverLease& lease) const {
  return attempt_.opened_under != 0 && attempt_.opened_under == lease.revision();
}

// The decision of this attempt. nullptr: it was closed, or replaced.
const Record* ChangeExecutor::current(const Observation& observed) const {
  const auto& record = observed.view.record();
  return record && record->open() && observed.view.record_revision() == attempt_.epoch ? &*record
                                                                                       : nullptr;
}

// True if the leaving node still announces its leave, and a majority lives without it. A silent
// node may have cancelled the leave; the rules for dead voters apply to it. Without that majority
// etcd would refuse the call for ever, and no other voter could be evicted.
bool ChangeExecutor::leave_still_valid(const Observation& observed, const Record& record) {
  const gossip::MemberView* heard = observed.heard(record.change.node);
  if (heard == nullptr)
    return false;
  // An unreachable node is a suspect most of the time, because it answers no ping.
  const bool still_steps_down = observed.alive(record.change.node) && steps_down(heard->info);
  const bool still_leaves = heard->state == gossip::State::kAlive && heard->info.leaving;
  if (!(record.change.rule == record::Rule::kStepDown ? still_steps_down : still_leaves))
    return false;
  const auto living = std::ranges::count_if(record.electorate.voters, [&](MemberId voter) {
    return voter != record.change.member && observed.alive(observed.node_of(voter));
  });
  return static_cast<std::size_t>(living) >=
         verdict::cosigners_needed(record.electorate.voters.size());
}

// With the rule `consent` the daemon may live while its etcd is dead. Then only a new answer of the
// etcd counts as a sign of life.
bool ChangeExecutor::victim_lives(const Observation& observed, const Record& record) const {
  if (record.change.node == observed.self())
    return true;
  const gossip::MemberView* heard = observed.heard(record.change.node);
  if (record.change.is_voluntary())
    return !leave_still_valid(observed, record);
  if (observed.liveness.last(record.change.node, TimePoint{}) > attempt_.since)
    return true;
  // The member was dead at the decision. If it is only a suspect now, it has answered since then.
  return record.change.rule != record::Rule::kConsent && heard != nullptr &&
         observed.alive(record.change.node);
}

// Why this decision must not be carried out. Empty: it may. Its votes must be valid, also if
// another node wrote it.
std::string ChangeExecutor::flaw_of(const Observation& observed, const Record& record) {
  if (record.change.rule == record::Rule::kNone)
    return "its rule is one that only a newer version of fluxpg knows";
  if (!record.change.removes_voter())
    return "";
  if (record.change.is_voluntary() != record.certificate.ballot.of_leave())
    return "its certificate answers another question";
  return verdict::certificate_flaw(record.certificate, record.change.member, record.electorate,
                                   observed.view.keys(), observed.signing);
}

void ChangeExecutor::tick(const Now& now, const Observation& observed, const RemoverLease& lease,
                          Effects& out) {
  if (busy())
    return;
  waits_for_.clear();
  const auto& record = observed.view.record();
  if (!record || !record->open()) {
    flaw_.clear();
    flaw_for_.reset();
    return;
  }
  if (const std::pair looked_at{observed.view.record_revision(), observed.view.version()};
      flaw_for_ != looked_at) {
    flaw_ = flaw_of(observed, *record);
    flaw_for_ = looked_at;
  }
  if (const Epoch epoch = observed.view.record_revision(); attempt_.epoch != epoch)
    attempt_ = {epoch, now.boot};
  if (!lease.held()) {
    waits_for_ = "the remover to carry it on";
    return;
  }
  if (now.boot < not_before_) {
    waits_for_ = "the next try";
    return;
  }
  if (observed.view.list_is_linearizable() &&
      applied(record->change, observed.view.list().members)) {
    return close(now, observed, lease, record::Outcome::kDone, "", observed.view.list().members,
                 out);
  }
  const bool lives = record->change.removes_voter() && victim_lives(observed, *record);
  const bool of_leave = record->change.is_voluntary();
  const bool uncalled = attempt_.last_call == TimePoint{};
  const bool opener = opened_under_current_key(lease) && uncalled;
  if (lives && opener) {
    return close(now, observed, lease, record::Outcome::kRefuted,
                 of_leave ? kLeaveIsOff : "the victim was heard from before the call was sent", {},
                 out);
  }
  const bool other_list =
      observed.view.list_is_current(now) && observed.view.electorate() != record->electorate;
  const bool gone = record->change.kind != Kind::kRemove && !observed.alive(record->change.node);
  if (lives || other_list || gone || attempt_.silent || !flaw_.empty()) {
    const std::string why = !flaw_.empty() ? flaw_
                            : lives        ? (of_leave ? kLeaveIsOff : "the victim lives")
                            : other_list   ? "the voters are no longer those that decided it"
                            : gone         ? "the node is gone"
                            : record->change.removes_voter()
                                ? "too few of the etcds that remain answer"
                                : "the learner's etcd does not answer";
    const Duration quiet = observed.config.rules.void_after;
    const TimePoint void_at = std::max(lease.held_since(), attempt_.last_call) + quiet;
    const bool due = now.boot >= void_at;
    if (due)
      return close(now, observed, lease, record::Outcome::kVoid, why, {}, out);
    waits_for_ = why + "; void in " + std::to_string(to_ms(void_at - now.boot) / 1000) +
                 " s, when no call for it can be under way any more";
    if (lives || other_list || gone || !flaw_.empty())
      return;  // else ask the silent member again
  }
  look(now, observed, *record, out);
}

// A removal is allowed only if the remaining etcds are a majority without the member. Gossip knows
// only daemons, so the etcds are asked. The decision's votes can be old, and etcd itself counts the
// member that is to be removed.
void ChangeExecutor::check_remaining_etcds(const Now& now, const Observation& observed,
                                           const Record& record, Effects& out) {
  const std::size_t needed = (record.electorate.voters.size() - 1) / 2 + 1;
  if (answered_ >= needed) {
    attempt_.silent = false;
    return record.change.is_voluntary() ? read_back(now, observed, out)
                                        : ask_subject(now, observed, record, out);
  }
  while (!remaining_.empty()) {
    asked_ = remaining_.back();
    remaining_.pop_back();
    const auto etcd = observed.etcd_of(asked_, observed.node_of(asked_));
    if (!etcd)
      continue;
    step_ = Step::kRemaining;
    return out.ask(step_, *etcd, etcd::GetStatus{}, observed.config.rules.evidence_wait);
  }
  attempt_.silent = true;
  waits_for_ = "answers of the etcds of those that remain: " + std::to_string(answered_) +
               " of the " + std::to_string(needed) + " needed";
  not_before_ = now.boot + kRetry;
}

// Nobody can ask the etcd of an unreachable voter. But a voter signs only after its own etcd has
// answered, so a fresh vote says as much. Without this, no member could be removed beside such a
// voter, and etcd would then add none either.
bool ChangeExecutor::has_answered_by_vote(const Now& now, const Observation& observed,
                                          const Record& record, MemberId voter) const {
  if (observed.standing(observed.node_of(voter)) != Standing::kUnreachable)
    return false;
  const bool is_fresh = attempt_.opened_under != 0 && now.boot - attempt_.since < kVoteIsFresh;
  if (!is_fresh)
    return false;
  return std::ranges::any_of(record.certificate.votes, [voter](const verdict::Vote& vote) {
    return vote.voter == voter && vote.choice == verdict::Choice::kDead;
  });
}

void ChangeExecutor::look(const Now& now, const Observation& observed, const Record& record,
                          Effects& out) {
  if (!record.change.removes_voter())
    return ask_subject(now, observed, record, out);
  remaining_ = record.electorate.voters;
  std::erase_if(remaining_, [&](MemberId voter) {
    return voter == record.change.member || voter == observed.own_member();
  });
  answered_ = 1;  // this node's own etcd, which all further reads use
  answered_ += std::erase_if(remaining_, [&](MemberId voter) {
    return has_answered_by_vote(now, observed, record, voter);
  });
  check_remaining_etcds(now, observed, record, out);
}

// Asks the etcd of the member that is to be removed or promoted. The etcd of a dead member can
// return before its daemon does, and then counts for the quorum. A learner's etcd can have died
// since another remover decided to promote it.
void ChangeExecutor::ask_subject(const Now& now, const Observation& observed, const Record& record,
                                 Effects& out) {
  const bool removal = record.change.removes_voter() && !record.change.is_voluntary();
  const bool promotion = record.change.kind == Kind::kPromote;
  const auto etcd = observed.etcd_of(record.change.member, record.change.node);
  if (!(removal || promotion) || !etcd)
    return read_back(now, observed, out);
  step_ = Step::kStatus;
  out.ask(step_, *etcd, etcd::GetStatus{}, observed.config.rules.evidence_wait);
}

void ChangeExecutor::read_back(const Now& now, const Observation& observed, Effects& out) {
  looked_at_key_ = now.boot;
  ask(Step::kReadBack,
      etcd::Range{record::decision_prefix(observed.config.app), true, false, 0, false}, seconds(2),
      out);
}

void ChangeExecutor::handle(const Now& now, const Observation& observed, const RemoverLease& lease,
                            EtcdView& view, ChangeStep step, const etcd::Result& result,
                            Effects& out) {
  step_ = Step::kIdle;
  if (step == Step::kCalling)
    return took_call(now, observed, lease, view, result, out);
  if (step == Step::kStatus || step == Step::kRemaining)
    return took_status(now, observed, lease, step, result, out);
  if (!result) {
    // A transaction without an answer may have been written. The record is read again to find out.
    not_before_ = now.boot + milliseconds(500);
    waits_for_ = result.error().message;
    return view.refresh_soon();
  }
  if (const auto* txn = std::get_if<etcd::TxnResult>(&*result)) {
    if (!txn->succeeded) {
      out.warn("the decision record or the remover key changed meanwhile: nothing was written",
               Event::kSwapLost);
      not_before_ = now.boot + milliseconds(500);
      return view.refresh_soon();
    }
    const Epoch epoch{static_cast<std::uint64_t>(txn->header.revision)};
    if (step == Step::kOpening) {
      attempt_.epoch = epoch;
      attempt_.since = now.boot;
      not_before_ = TimePoint{};
      out.info("decided: " + writing_.command + " (" + to_text(writing_.change.rule) + ": " +
                   writing_.change.reason + ")",
               kDecided[static_cast<std::size_t>(writing_.change.kind)]);
    } else {
      out.info(std::string("closed as ") + to_text(writing_.outcome) + ": " + writing_.command +
                   (writing_.detail.empty() ? "" : " (" + writing_.detail + ")"),
               kClosed[static_cast<std::size_t>(writing_.outcome)]);
    }
    return view.note_record(now, writing_, epoch);
  }
  if (const auto* range = std::get_if<etcd::RangeResult>(&*result))
    return took_read_back(now, observed, lease, *range, out);
  if (const auto* list = std::get_if<etcd::MemberList>(&*result))
    return took_list(now, observed, lease, *list, out);
}

void ChangeExecutor::took_status(const Now& now, const Observation& observed,
                                 const RemoverLease& lease, Step step, const etcd::Result& result,
                                 Effects& out) {
  const Record* const record = current(observed);
  if (record == nullptr || !lease.held())
    return;
  const auto* status = result ? std::get_if<etcd::Status>(&*result) : nullptr;
  if (step == Step::kRemaining) {
    if (status != nullptr && status->header.member == asked_ &&
        status->header.cluster == record->electorate.cluster)
      ++answered_;
    return check_remaining_etcds(now, observed, *record, out);
  }
  if (record->change.kind == Kind::kPromote &&
      (status == nullptr || status->header.member != record->change.member)) {
    attempt_.silent = true;
    waits_for_ = "an answer of the learner's etcd";
    not_before_ = now.boot + kRetry;
    return;
  }
  attempt_.silent = false;
  // If the member's etcd answered, the next tick sees a sign of life.
  if (!record->change.removes_voter() || !victim_lives(observed, *record))
    read_back(now, observed, out);
}

void ChangeExecutor::took_read_back(const Now& now, const Observation& observed,
                                    const RemoverLease& lease, const etcd::RangeResult& range,
                                    Effects& out) {
  std::int64_t key = 0;
  std::int64_t record = 0;
  for (const etcd::KeyValue& kv : range.kvs) {
    if (kv.key == record::remover_key(observed.config.app))
      key = kv.mod_revision;
    if (kv.key == record::record_key(observed.config.app))
      record = kv.mod_revision;
  }
  if (!lease.held() || key != lease.revision() ||
      Epoch{static_cast<std::uint64_t>(record)} != attempt_.epoch) {
    waits_for_ = "the remover key or the record is not what it was";
    not_before_ = now.boot + milliseconds(500);
    return;
  }
  ask(Step::kListing, etcd::ListMembers{true}, seconds(3), out);
}

void ChangeExecutor::took_list(const Now& now, const Observation& observed,
                               const RemoverLease& lease, const etcd::MemberList& list,
                               Effects& out) {
  const Record* const record = current(observed);
  if (record == nullptr || !lease.held())
    return;
  // If the answer to an earlier call was lost, this list shows its result.
  if (applied(record->change, list.members))
    return close(now, observed, lease, record::Outcome::kDone, "", list.members, out);
  // The member can have returned since the decision.
  if (record->change.removes_voter() && victim_lives(observed, *record))
    return;
  const bool same = electorate_of(list) == record->electorate;
  const bool still_learner =
      record->change.rule != record::Rule::kGhostLearner ||
      std::ranges::any_of(list.members, [&record](const etcd::Member& member) {
        return member.id == record->change.member && member.learner;
      });
  const bool remembered = remembers(observed.state.voters(), record->change);
  if (!same || !still_learner || !remembered || now.boot - looked_at_key_ > seconds(5)) {
    waits_for_ = !same         ? "the voters are no longer those that decided it"
                 : !remembered ? "a note on this node's disk that the voters may change"
                               : "another look at the remover key";
    not_before_ = now.boot + milliseconds(500);
    return;
  }
  attempt_.last_call = now.boot;
  out.info("calling: " + record->command, kCalled[static_cast<std::size_t>(record->change.kind)]);
  ask(Step::kCalling, call_for(record->change), observed.config.rules.call_deadline, out);
}

void ChangeExecutor::took_call(const Now& now, const Observation& observed,
                               const RemoverLease& lease, EtcdView& view,
                               const etcd::Result& result, Effects& out) {
  view.refresh_soon();
  const Record* const record = current(observed);
  if (record == nullptr)
    return;
  switch (etcd::outcome(result)) {
    case etcd::Outcome::kDone: {
      const auto* added = std::get_if<etcd::Added>(&*result);
      const std::vector<etcd::Member> members =
          added == nullptr ? std::vector<etcd::Member>{} : std::vector{added->member};
      if (lease.held())
        close(now, observed, lease, record::Outcome::kDone, "", members, out);
      return;
    }
    case etcd::Outcome::kNotDone:
      out.warn("etcd refused: " + record->command + ": " + result.error().message,
               Event::kCallRefused);
      waits_for_ = "etcd refused: " + result.error().message;
      not_before_ = now.boot + kRetry;
      // A refused addition or promotion is over, unless an earlier call for it can still be on its
      // way, from this remover or another one.
      if (record->change.kind != Kind::kRemove && lease.held() &&
          (opened_under_current_key(lease) ||
           now.boot - lease.held_since() >= observed.config.rules.void_after) &&
          (attempt_.unclear_at == TimePoint{} ||
           now.boot - attempt_.unclear_at >= observed.config.rules.void_after)) {
        close(now, observed, lease, record::Outcome::kRefused, result.error().message, {}, out);
      }
      return;
    case etcd::Outcome::kUnknown:
      out.warn("no clear answer to: " + record->command + ": " + result.error().message +
                   "; the member list tells",
               Event::kCallUnclear);
      waits_for_ = "the member list to tell whether it was done";
      attempt_.unclear_at = now.boot;
      not_before_ = now.boot + seconds(1);
      return;
  }
}

void ChangeExecutor::close(const Now& now, const Observation& observed, const RemoverLease& lease,
                           record::Outcome outcome, const std::string& detail,
                           const std::vector<etcd::Member>& members, Effects& out) {
  const Epoch epoch = observed.view.record_revision();
  const std::string& app = observed.config.app;
  writing_ = *observed.view.record();
  writing_.outcome = outcome;
  writing_.detail = detail;
  writing_.closed_by = observed.self();
  writing_.closed_at_ms = unix_ms(now.wall);
  writing_.epoch = epoch;
  const etcd::Member* const added =
      writing_.change.kind == Kind::kAddLearner ? subject(writing_.change, members) : nullptr;
  if (added != nullptr)
    writing_.change.member = added->id;
  using What = etcd::Compare::What;
  etcd::Txn txn{
      {lease.is_ours(app),
       {What::kModRevision, record::record_key(app), static_cast<std::int64_t>(epoch.value)}},
      {etcd::Put{record::record_key(app), record::to_json(writing_), {}},
       etcd::Put{record::history_key(app, epoch), record::to_json(writing_), {}}}};
  if (added != nullptr) {
    const record::Binding binding{added->id, writing_.change.node, writing_.change.name,
                                  observed.address_of(writing_.change.node)};
    txn.writes.push_back(etcd::Put{record::node_key(app, added->id), record::to_json(binding), {}});
  }
  if (outcome == record::Outcome::kDone && writing_.change.kind == Kind::kRemove)
    txn.writes.push_back(etcd::Delete{record::node_key(app, writing_.change.member)});
  if (!observed.view.history_overflow().empty())
    txn.writes.push_back(etcd::Delete{observed.view.history_overflow()});
  ask(Step::kClosing, std::move(txn), seconds(3), out);
}

}  // namespace fluxpg::supervisor
