// What ChangeExecutor checks right before each call. The decision may be old, and another node's.
#include <algorithm>

#include "supervisor/core/etcd/membership/change_executor.hpp"
#include "supervisor/core/etcd/membership/objections.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kVoteIsFresh = seconds(10);  // after the decision
constexpr Duration kKeyIsFresh = seconds(5);    // far shorter than `void_after`

bool is_learner_in(const etcd::MemberList& list, MemberId id) {
  return std::ranges::any_of(
      list.members, [id](const etcd::Member& member) { return member.id == id && member.learner; });
}

}  // namespace

// ---- 1. The etcds that remain ----

// The voters that stay must have a working majority among themselves. That one can be smaller than
// the ballot's, which counts the victim. Gossip knows only daemons, and etcd does not check who is
// connected when it removes a member that is down. So the etcds are asked.
void ChangeExecutor::begin_last_look(const Context& context, const record::Record& record) {
  if (!record.change.removes_voter())
    return ask_subject(context, record);
  remaining_ = record.electorate.voters;
  std::erase(remaining_, record.change.member);
  std::erase(remaining_, context.observed.own_member());
  answered_ = 1;  // this node's own etcd, which all further reads use
  answered_ += std::erase_if(
      remaining_, [&](MemberId voter) { return has_answered_by_vote(context, record, voter); });
  ask_remaining(context, record);
}

// Nobody can ask the etcd of an unreachable voter. But a voter agrees only after its own etcd has
// answered, so a fresh vote says as much. Without this, no member could be removed beside such a
// voter, and etcd would then add none either.
bool ChangeExecutor::has_answered_by_vote(const Context& context, const record::Record& record,
                                          MemberId voter) const {
  if (context.observed.standing(context.observed.node_of(voter)) != Standing::kUnreachable)
    return false;
  // Only the process that has opened the decision knows its age.
  const bool is_fresh = attempt_.opened_under && context.now.boot - attempt_.since < kVoteIsFresh;
  if (!is_fresh)
    return false;
  return std::ranges::any_of(record.certificate.votes, [voter](const verdict::Vote& vote) {
    return vote.voter == voter && vote.choice == verdict::Choice::kAgree;
  });
}

// Asks one after the other, until enough have answered.
void ChangeExecutor::ask_remaining(const Context& context, const record::Record& record) {
  const auto& [now, observed, lease, out] = context;
  const std::size_t voters_after = record.electorate.voters.size() - 1;
  const std::size_t needed = voters_after / 2 + 1;
  if (answered_ >= needed) {
    attempt_.last_look_failed = false;
    return ask_subject(context, record);
  }
  while (!remaining_.empty()) {
    asked_ = remaining_.back();
    remaining_.pop_back();
    if (const auto etcd = observed.etcd_of(asked_, observed.node_of(asked_))) {
      step_ = Step::kRemaining;
      return out.ask(step_, *etcd, etcd::GetStatus{}, observed.config.rules.evidence_wait);
    }
  }
  attempt_.last_look_failed = true;
  postpone(now, kAskAgain, delay::ForRemainingEtcds{answered_, needed});
}

// ---- 2. The member's own etcd ----

// The etcd of a dead member can return before its daemon does, and then counts for the quorum. A
// learner's etcd can have died since the decision to promote it.
void ChangeExecutor::ask_subject(const Context& context, const record::Record& record) {
  const bool evicts = record.change.removes_voter() && !record.change.is_voluntary();
  const bool promotes = record.change.kind == record::Kind::kPromote;
  const auto etcd = context.observed.etcd_of(record.change.member, record.change.node);
  const gossip::NodeInfo* subject = context.observed.info(record.change.node);
  const bool daemon_vouches =
      promotes && subject != nullptr && subject->condition && subject->condition->etcd_follows;
  if (!(evicts || promotes) || !etcd || daemon_vouches)
    return read_back(context);
  step_ = Step::kStatus;
  context.out.ask(step_, *etcd, etcd::GetStatus{}, context.observed.config.rules.evidence_wait);
}

void ChangeExecutor::took_status(const Context& context, Step step, const etcd::Result& result) {
  const record::Record* const record = current(context.observed);
  if (record == nullptr || !context.lease.held())
    return;
  const auto* status = result ? std::get_if<etcd::Status>(&*result) : nullptr;
  const auto is_from = [status](MemberId member) {
    return status != nullptr && status->header.member == member;
  };
  if (step == Step::kRemaining) {
    if (is_from(asked_) && status->header.cluster == record->electorate.cluster)
      ++answered_;
    return ask_remaining(context, *record);
  }
  attempt_.last_look_failed =
      record->change.kind == record::Kind::kPromote && !is_from(record->change.member);
  if (attempt_.last_look_failed)
    return postpone(context.now, kAskAgain, delay::ForLearnersEtcd{});
  // The observation notes each answer of any etcd before it arrives here. So an answer of the
  // victim's etcd is a refutation by now, which the next tick acts on.
  if (!refutation_of(context.observed, *record, attempt_.since))
    read_back(context);
}

// ---- 3. The remover key and the record ----

// The call itself can compare nothing, so this linearizable read stands in for that.
void ChangeExecutor::read_back(const Context& context) {
  looked_at_key_ = context.now.boot;
  const std::string prefix = record::decision_prefix(context.observed.config.app);
  ask(Step::kReadBack, etcd::Range{.key = prefix, .prefix = true, .serializable = false},
      seconds(2), context.out);
}

void ChangeExecutor::took_read_back(const Context& context, const etcd::RangeResult& range) {
  const std::string& app = context.observed.config.app;
  std::int64_t key_revision = 0;
  Epoch epoch;
  for (const etcd::KeyValue& kv : range.kvs) {
    if (kv.key == record::remover_key(app))
      key_revision = kv.mod_revision;
    if (kv.key == record::record_key(app))
      epoch = Epoch{static_cast<std::uint64_t>(kv.mod_revision)};
  }
  const bool has_key = context.lease.held() && key_revision == context.lease.revision();
  if (!has_key || epoch != attempt_.epoch)
    return postpone(context.now, kReadAgain, delay::KeyOrRecordChanged{});
  ask(Step::kListing, etcd::ListMembers{.linearizable = true}, seconds(3), context.out);
}

// ---- 4. The member list ----

void ChangeExecutor::took_list(const Context& context, const etcd::MemberList& list) {
  const record::Record* const record = current(context.observed);
  if (record == nullptr || !context.lease.held())
    return;
  // If the answer to an earlier call was lost, this list shows its result.
  if (is_applied(record->change, list.members))
    return close(context, record::Outcome::kDone, "", list.members);
  if (refutation_of(context.observed, *record, attempt_.since))
    return;
  if (auto hold = hold_on_call(context, *record, list))
    return postpone(context.now, kReadAgain, std::move(*hold));
  call(context, *record);
}

std::optional<Delay> ChangeExecutor::hold_on_call(const Context& context,
                                                  const record::Record& record,
                                                  const etcd::MemberList& list) const {
  if (electorate_of(list) != record.electorate)
    return delay::VotersChanged{};
  // Each voter saves an open change to its disk. If the majority is lost during the call, the
  // recovery must know that the voters may have changed.
  if (!remembers(context.observed.state.voters(), record.change))
    return delay::ForNoteOnDisk{};
  // Each removal of a learner has this rule. It had no ballot, so it must not hit a voter.
  if (record.change.rule == record::Rule::kGhostLearner &&
      !is_learner_in(list, record.change.member))
    return delay::ForAnotherLook{};
  if (context.now.boot - looked_at_key_ > kKeyIsFresh)
    return delay::ForAnotherLook{};
  return std::nullopt;
}

}  // namespace fluxpg::supervisor
