#include "supervisor/core/etcd/membership/change_executor.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "supervisor/core/etcd/membership/objections.hpp"
#include "supervisor/core/report/membership.hpp"

namespace fluxpg::supervisor {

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

etcd::Call call_for(const record::Change& change) {
  switch (change.kind) {
    case record::Kind::kRemove:
      return etcd::RemoveMember{change.member};
    case record::Kind::kAddLearner:
      return etcd::AddLearner{change.peer_url};
    case record::Kind::kPromote:
      return etcd::Promote{change.member};
  }
  CHECK(false);
}

// Each write of the record is this transaction. It fails unless this node still has the remover
// key, and the record still has this revision.
etcd::Txn write_of(const Record& record, Epoch revision, const RemoverLease& lease,
                   const std::string& app) {
  const std::string key = record::record_key(app);
  const etcd::Compare is_unchanged{etcd::Compare::What::kModRevision, key,
                                   static_cast<std::int64_t>(revision.value)};
  return {{lease.is_ours(app), is_unchanged}, {etcd::Put{key, record::to_json(record), {}}}};
}

bool is_of_last_look(const Objection& objection) {
  return objection.kind == Objection::Kind::kTooFewEtcdsAnswer ||
         objection.kind == Objection::Kind::kLearnerIsSilent;
}

}  // namespace

// ---- Open ----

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
  etcd::Txn txn = write_of(writing_, revision, lease, observed.config.app);
  attempt_ = {};
  attempt_.opened_under = lease.revision();
  ask(Step::kOpening, std::move(txn), seconds(3), out);
}

// ---- Carry on ----

void ChangeExecutor::tick(const Now& now, const Observation& observed, const RemoverLease& lease,
                          Effects& out) {
  if (busy())
    return;
  delay_.reset();
  observe_record(now, observed);
  const Record* const record = current(observed);
  if (record == nullptr)
    return;
  if (!lease.held()) {
    delay_ = delay::ForRemover{};
  } else if (now.boot < not_before_) {
    delay_ = delay::UntilNextTry{};
  } else {
    carry_on({now, observed, lease, out}, *record);
  }
}

void ChangeExecutor::observe_record(const Now& now, const Observation& observed) {
  const auto& record = observed.view.record();
  if (!record || !record->open()) {
    flaw_.reset();
    flaw_for_.reset();
    return;
  }
  const Epoch epoch = observed.view.record_revision();
  if (const std::pair looked_at{epoch, observed.view.version()}; flaw_for_ != looked_at) {
    flaw_ = flaw_of(observed, *record);
    flaw_for_ = looked_at;
  }
  if (attempt_.epoch != epoch)
    attempt_ = {epoch, now.boot};
}

// The decision of this attempt. nullptr: it was closed, or replaced.
const Record* ChangeExecutor::current(const Observation& observed) const {
  const auto& record = observed.view.record();
  const bool is_open = record && record->open();
  return is_open && observed.view.record_revision() == attempt_.epoch ? &*record : nullptr;
}

void ChangeExecutor::carry_on(const Context& context, const Record& record) {
  const auto& [now, observed, lease, out] = context;
  CHECK(lease.held() && record.open());
  // An earlier call has succeeded, of this remover or another one.
  const EtcdView& view = observed.view;
  if (view.list_is_linearizable() && is_applied(record.change, view.list().members))
    return close(context, record::Outcome::kDone, "", view.list().members);

  const std::optional<Objection> refutation = refutation_of(observed, record, attempt_.since);
  if (refutation && no_call_was_sent(lease))
    return close(context, record::Outcome::kRefuted, report::refutation(*refutation));

  const std::optional<Objection> objection = objection_to(context, record);
  if (!objection)
    return begin_last_look(context, record);
  // A call may be under way, so the decision stays open, and keeps all other changes waiting. An
  // earlier remover can have called until about the time at which this one got the key.
  const TimePoint last_possible_call =
      std::max(lease.held_since(), attempt_.last_call.value_or(TimePoint{}));
  const TimePoint void_at = last_possible_call + observed.config.rules.void_after;
  if (now.boot >= void_at)
    return close(context, record::Outcome::kVoid, report::words(*objection));
  delay_ = delay::UntilVoid{*objection, void_at - now.boot};
  // Only another look can end an objection of this kind.
  if (is_of_last_look(*objection))
    begin_last_look(context, record);
}

// The most lasting one first.
std::optional<Objection> ChangeExecutor::objection_to(const Context& context,
                                                      const Record& record) const {
  if (flaw_)
    return flaw_;
  if (auto refutation = refutation_of(context.observed, record, attempt_.since))
    return refutation;
  if (auto outdating = outdating_of(context.now, context.observed, record))
    return outdating;
  if (!attempt_.last_look_failed)
    return std::nullopt;
  return Objection{record.change.removes_voter() ? Objection::Kind::kTooFewEtcdsAnswer
                                                 : Objection::Kind::kLearnerIsSilent};
}

// True if this process has been the remover ever since it opened the decision. Then it knows all
// calls.
bool ChangeExecutor::opened_under_current_key(const RemoverLease& lease) const {
  return attempt_.opened_under == lease.revision();
}

bool ChangeExecutor::no_call_was_sent(const RemoverLease& lease) const {
  return opened_under_current_key(lease) && !attempt_.last_call;
}

// Apart from calls that had a clear answer.
bool ChangeExecutor::no_call_is_under_way(const Context& context) const {
  const auto is_long_ago = [&context](TimePoint time) {
    return context.now.boot - time >= context.observed.config.rules.void_after;
  };
  const bool none_of_others =
      opened_under_current_key(context.lease) || is_long_ago(context.lease.held_since());
  const bool none_of_own = !attempt_.unclear_call || is_long_ago(*attempt_.unclear_call);
  return none_of_others && none_of_own;
}

// ---- Call ----

void ChangeExecutor::call(const Context& context, const Record& record) {
  CHECK(context.lease.held());
  attempt_.last_call = context.now.boot;
  context.out.info("calling: " + record.command,
                   kCalled[static_cast<std::size_t>(record.change.kind)]);
  ask(Step::kCalling, call_for(record.change), context.observed.config.rules.call_deadline,
      context.out);
}

void ChangeExecutor::took_call(const Context& context, const etcd::Result& result) {
  const auto& [now, observed, lease, out] = context;
  const Record* const record = current(observed);
  if (record == nullptr)
    return;
  switch (etcd::outcome(result)) {
    case etcd::Outcome::kDone: {
      const auto* added = std::get_if<etcd::Added>(&*result);
      const std::vector<etcd::Member> members =
          added == nullptr ? std::vector<etcd::Member>{} : std::vector{added->member};
      if (lease.held())
        close(context, record::Outcome::kDone, "", members);
      return;
    }
    case etcd::Outcome::kNotDone:
      out.warn("etcd refused: " + record->command + ": " + result.error().message,
               Event::kCallRefused);
      postpone(now, kAskAgain, delay::CallRefused{result.error().message});
      // A refused removal is tried again. An addition or a promotion ends, because the removal of a
      // dead voter may be what it needs.
      if (record->change.kind != record::Kind::kRemove && lease.held() &&
          no_call_is_under_way(context))
        close(context, record::Outcome::kRefused, result.error().message);
      return;
    case etcd::Outcome::kUnknown:
      out.warn("no clear answer to: " + record->command + ": " + result.error().message +
                   "; the member list tells",
               Event::kCallUnclear);
      attempt_.unclear_call = now.boot;
      postpone(now, seconds(1), delay::ForMemberList{});
      return;
  }
}

// ---- Close ----

// One transaction also copies the decision to the history, and binds or unbinds the member's key.
// `members` must have a new learner.
void ChangeExecutor::close(const Context& context, record::Outcome outcome,
                           const std::string& detail, const std::vector<etcd::Member>& members) {
  const auto& [now, observed, lease, out] = context;
  CHECK(lease.held() && outcome != record::Outcome::kOpen);
  const Epoch epoch = observed.view.record_revision();
  const std::string& app = observed.config.app;
  writing_ = *observed.view.record();
  writing_.outcome = outcome;
  writing_.detail = detail;
  writing_.closed_by = observed.self();
  writing_.closed_at_ms = unix_ms(now.wall);
  writing_.epoch = epoch;
  record::Change& change = writing_.change;
  const etcd::Member* const added =
      change.kind == record::Kind::kAddLearner ? subject_of(change, members) : nullptr;
  if (added != nullptr)
    change.member = added->id;

  etcd::Txn txn = write_of(writing_, epoch, lease, app);
  txn.writes.push_back(etcd::Put{record::history_key(app, epoch), record::to_json(writing_), {}});
  if (added != nullptr) {
    const record::Binding binding{added->id, change.node, change.name,
                                  observed.address_of(change.node)};
    txn.writes.push_back(etcd::Put{record::node_key(app, added->id), record::to_json(binding), {}});
  }
  if (outcome == record::Outcome::kDone && change.kind == record::Kind::kRemove)
    txn.writes.push_back(etcd::Delete{record::node_key(app, change.member)});
  if (!observed.view.history_overflow().empty())
    txn.writes.push_back(etcd::Delete{observed.view.history_overflow()});
  ask(Step::kClosing, std::move(txn), seconds(3), out);
}

// ---- Requests and answers ----

void ChangeExecutor::ask(Step step, etcd::Call call, Duration deadline, Effects& out) {
  step_ = step;
  out.ask_own(step, std::move(call), deadline);
}

void ChangeExecutor::postpone(const Now& now, Duration time, Delay why) {
  not_before_ = now.boot + time;
  delay_ = std::move(why);
}

void ChangeExecutor::handle(const Now& now, const Observation& observed, const RemoverLease& lease,
                            EtcdView& view, ChangeStep step, const etcd::Result& result,
                            Effects& out) {
  const Context context{now, observed, lease, out};
  step_ = Step::kIdle;
  if (step == Step::kCalling) {
    view.refresh_soon();
    return took_call(context, result);
  }
  if (step == Step::kStatus || step == Step::kRemaining)
    return took_status(context, step, result);
  if (!result) {
    // A transaction without an answer may have been written. The record is read again to find out.
    postpone(now, kReadAgain, delay::RequestFailed{result.error().message});
    return view.refresh_soon();
  }
  if (const auto* txn = std::get_if<etcd::TxnResult>(&*result))
    return took_write(context, view, step, *txn);
  if (const auto* range = std::get_if<etcd::RangeResult>(&*result))
    return took_read_back(context, *range);
  if (const auto* list = std::get_if<etcd::MemberList>(&*result))
    return took_list(context, *list);
}

void ChangeExecutor::took_write(const Context& context, EtcdView& view, Step step,
                                const etcd::TxnResult& txn) {
  const auto& [now, observed, lease, out] = context;
  if (!txn.succeeded) {
    out.warn("the decision record or the remover key changed meanwhile: nothing was written",
             Event::kSwapLost);
    not_before_ = now.boot + kReadAgain;
    return view.refresh_soon();
  }
  const Epoch epoch{static_cast<std::uint64_t>(txn.header.revision)};
  if (step == Step::kOpening) {
    attempt_.epoch = epoch;
    attempt_.since = now.boot;
    not_before_ = TimePoint{};
    out.info(report::decided(writing_), kDecided[static_cast<std::size_t>(writing_.change.kind)]);
  } else {
    out.info(report::closed(writing_), kClosed[static_cast<std::size_t>(writing_.outcome)]);
  }
  view.note_record(now, writing_, epoch);
}

}  // namespace fluxpg::supervisor
