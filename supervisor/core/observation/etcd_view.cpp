#include "supervisor/core/observation/etcd_view.hpp"

#include <algorithm>
#include <tuple>

#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kCycle = seconds(1);
constexpr Duration kListAtLeastEvery = seconds(3);
constexpr Duration kKeysAtLeastEvery = seconds(6);
}  // namespace

verdict::Electorate electorate_of(const etcd::MemberList& list) {
  verdict::Electorate result{list.header.cluster, {}};
  for (const etcd::Member& member : list.members) {
    if (!member.learner)
      result.voters.push_back(member.id);
  }
  std::ranges::sort(result.voters);
  return result;
}

void EtcdView::tick(const Now& now, const std::vector<EtcdTarget>& remotes, ClusterId cluster,
                    Effects& out) {
  cluster_ = cluster;
  if (busy_ || now.boot < next_cycle_)
    return;
  next_cycle_ = now.boot + kCycle;
  if (!remotes.empty())
    target_ = remotes[remote_turn_ % remotes.size()];
  target_.own = remotes.empty();
  next(now, Step::kStatus, out);
}

void EtcdView::ask(Step step, etcd::Call call, Duration deadline, Effects& out) {
  busy_ = true;
  out.ask(step, step == Step::kStatus ? EtcdTarget{} : voter(), std::move(call), deadline);
}

// True if nothing was written to etcd since this node read the list. A node that changes the
// members also writes the decision record.
bool EtcdView::list_suffices(const Now& now) const {
  return own_is_voter() && list_is_current(now) && list_follows_record() &&
         revision_ == revision_read_ && now.boot - list_asked_ < kListAtLeastEvery;
}

// This node's etcd had all changes when it answered the list, and its revision is still that of the
// keys. So they were current then, without another reading.
void EtcdView::keep_keys() {
  const bool needs_reading = !is_read_twice_ || !bindings_complete_ || !problem_.empty();
  if (needs_reading)
    return;
  keys_at_ = std::max(keys_at_, list_as_of_);
  keys_due_ = keys_at_ + kKeysAtLeastEvery;
}

// Asks for the next thing of a cycle, after the previous answer.
void EtcdView::next(const Now& now, Step step, Effects& out) {
  busy_ = false;
  switch (step) {
    case Step::kStatus:
      return ask(step, etcd::GetStatus{}, seconds(1), out);
    case Step::kList:
      if (!own_is_voter() && target_.own)
        return;  // there is no etcd to ask
      if (list_suffices(now))
        return keep_keys();
      list_asked_ = now.boot;
      return ask(step, etcd::ListMembers{true}, seconds(3), out);
    case Step::kLocalList:
      return ask(step, etcd::ListMembers{false}, seconds(2), out);
    case Step::kDecision:
      if (revision_ == revision_read_ && now.boot < keys_due_)
        return;
      decision_asked_ = now.boot;
      return ask(step, etcd::Range{record::decision_prefix(app_), true, false, 0, false},
                 seconds(2), out);
    case Step::kPaused:
      return ask(step, etcd::Range{record::paused_key(app_), false, false, 1, false}, seconds(2),
                 out);
    case Step::kPatroni:
      return ask(step, etcd::Range{record::patroni_config_key(app_), false, false, 1, false},
                 seconds(2), out);
    case Step::kDatabase:
      if ((patroni_config_ || (founded_ && founded_->database)) &&
          (database_.empty() || database_is_doubted_)) {
        return ask(Step::kDatabase,
                   etcd::Range{record::patroni_initialize_key(app_), false, false, 1, false},
                   seconds(2), out);
      }
      [[fallthrough]];
    case Step::kFounded:
      if (!founded_)
        return ask(Step::kFounded, etcd::Range{record::founded_key(app_), false, false, 1, false},
                   seconds(2), out);
      [[fallthrough]];
    case Step::kNodes:
      if (!bindings_complete_)
        return ask(Step::kNodes, etcd::Range{record::nodes_prefix(app_), true, false, 0, false},
                   seconds(2), out);
      [[fallthrough]];
    case Step::kHistory:
      if (!history_is_current()) {
        return ask(Step::kHistory,
                   etcd::Range{record::history_prefix(app_), true, false, history_kept_, true},
                   seconds(3), out);
      }
      [[fallthrough]];
    case Step::kEnd:
      keys_at_ = now.boot;
      is_read_twice_ = std::exchange(revision_read_, decision_revision_) == decision_revision_;
      keys_due_ = now.boot + kKeysAtLeastEvery;
  }
}

bool EtcdView::handle(const Now& now, ViewStep step, const etcd::Result& result, Effects& out) {
  const auto known = [&] {
    return std::tuple(version_, own_has_leader(now), own_is_voter(), list_is_current(now),
                      keys_are_current(now), problem_.empty(), record_revision_, remover_revision_,
                      referendum_revision_);
  };
  const auto before = known();
  take(now, step, result, out);
  // A new decision counts at once. Everything else waits for the last key of this cycle.
  const bool read_all_keys = step > Step::kLocalList && !busy_;
  return read_all_keys || !result || known() != before;
}

void EtcdView::take(const Now& now, Step step, const etcd::Result& result, Effects& out) {
  busy_ = false;
  if (step == Step::kStatus) {
    took_status(now, result);
    return next(now, Step::kList, out);
  }
  if (!result) {
    ++remote_turn_;
    if (step == Step::kList) {
      linearizable_ = false;
      if (own_is_voter())
        return next(now, Step::kLocalList, out);
    }
    return;  // the next cycle tries again
  }
  if (const auto* list = std::get_if<etcd::MemberList>(&*result)) {
    if (foreign(list->header))
      return;
    took_list(now, *list, step == Step::kList);
    if (step == Step::kList)
      next(now, Step::kDecision, out);
  } else if (const auto* range = std::get_if<etcd::RangeResult>(&*result)) {
    if (foreign(range->header))
      return;
    took_keys(now, step, *range);
    next(now, static_cast<Step>(static_cast<std::uint32_t>(step) + 1), out);
  }
}

// True if another cluster answered than the one of this node's data. Such an answer changes
// nothing.
bool EtcdView::foreign(const etcd::Header& header) {
  if (!cluster_ || header.cluster == cluster_)
    return false;
  problem_ = "etcd cluster " + to_text(header.cluster) + " answers where cluster " +
             to_text(cluster_) + " was expected: nothing is changed";
  return true;
}

void EtcdView::took_status(const Now& now, const etcd::Result& result) {
  const auto* status = result ? std::get_if<etcd::Status>(&*result) : nullptr;
  if (status == nullptr) {
    own_error_ = result ? "unexpected answer" : result.error().message;
    return;
  }
  if (foreign(status->header))
    return;
  if (!own_ || own_->header.member != status->header.member)
    ++version_;
  own_ = *status;
  own_at_ = now.boot;
  own_error_.clear();
  revision_ = status->header.revision;
}

void EtcdView::took_list(const Now& now, const etcd::MemberList& list, bool linearizable) {
  if (list.header.revision > revision_)
    revision_ = list.header.revision;
  if (list_ && list_->members == list.members) {
    list_->header = list.header;
  } else {
    bindings_complete_ = bindings_complete_ && !list_;
    list_ = list;
    ++version_;
  }
  list_at_ = now.boot;
  linearizable_ = linearizable;
  if (linearizable)
    list_as_of_ = list_asked_;
}

void EtcdView::took_keys(const Now& now, Step step, const etcd::RangeResult& range) {
  revision_ = std::max(revision_, range.header.revision);
  switch (step) {
    case Step::kDecision:
      return took_decision(now, range);
    case Step::kPaused:
      paused_create_ = range.kvs.empty() ? 0 : range.kvs.front().create_revision;
      return;
    case Step::kPatroni:
      patroni_config_.reset();
      if (!range.kvs.empty())
        patroni_config_ = range.kvs.front();
      patroni_paused_ = patroni_config_ && record::patroni_is_paused(patroni_config_->value);
      return;
    case Step::kDatabase:
      database_is_doubted_ = false;
      if (range.kvs.empty())
        return;
      database_ = range.kvs.front().value;
      database_revision_ = range.kvs.front().mod_revision;
      return;
    case Step::kFounded:
      founded_read_ = true;
      if (range.kvs.empty())
        return;
      if (auto founded = record::founded_from_json(range.kvs.front().value)) {
        founded_ = *founded;
        ++version_;
      } else {
        problem_ = founded.error();
      }
      return;
    case Step::kNodes:
      return took_bindings(range);
    case Step::kHistory:
      return took_history(range);
    case Step::kStatus:
    case Step::kList:
    case Step::kLocalList:
    case Step::kEnd:
      return;
  }
}

void EtcdView::took_decision(const Now& now, const etcd::RangeResult& range) {
  // This answer is older than this node's own last write.
  if (range.header.revision < static_cast<std::int64_t>(record_revision_.value))
    return;
  const Epoch before = std::exchange(record_revision_, Epoch{});
  const std::optional<record::Record> record_before = std::exchange(record_, std::nullopt);
  remover_.reset();
  losses_.clear();
  remover_revision_ = 0;
  decision_as_of_ = decision_asked_;
  decision_revision_ = range.header.revision;
  problem_.clear();
  const etcd::KeyValue* referendum = nullptr;
  for (const etcd::KeyValue& kv : range.kvs) {
    if (kv.key == record::referendum_key(app_))
      referendum = &kv;
    if (kv.key == record::replaced_key(app_))
      replaced_ = record::replaced_from_json(kv.value);
    if (kv.key.starts_with(record::losses_prefix(app_)))
      losses_[kv.key] = record::loss_from_json(kv.value);
    if (kv.key == record::record_key(app_)) {
      record_revision_ = Epoch{static_cast<std::uint64_t>(kv.mod_revision)};
      if (record_before && record_revision_ == before) {
        record_ = record_before;
      } else if (const auto parsed = record::record_from_json(kv.value)) {
        record_ = *parsed;
      } else {
        problem_ =
            "the decision record in etcd cannot be read, so nothing is decided or carried out: " +
            parsed.error();
      }
    } else if (kv.key == record::remover_key(app_)) {
      remover_revision_ = kv.mod_revision;
      const auto parsed = record::remover_from_json(kv.value);
      remover_ = parsed ? *parsed : record::RemoverKey{};
      if (!parsed)
        problem_ =
            "the remover key in etcd cannot be read, so no node can become the remover until the "
            "key is deleted: " +
            parsed.error();
    }
  }
  if (record_revision_ != before)
    record_changed_at_ = now.boot;
  took_referendum(referendum);
}

// A malformed ballot is counted and dropped, because nothing else depends on it.
void EtcdView::took_referendum(const etcd::KeyValue* kv) {
  const std::int64_t revision = kv == nullptr ? 0 : kv->mod_revision;
  const auto before = std::exchange(referendum_revision_, revision);
  if (before == revision)
    return;
  referendum_.reset();
  if (kv == nullptr)
    return;
  referendum_lease_ = kv->lease;
  if (auto ballot = record::ballot_from_json(kv->value)) {
    referendum_ = std::move(*ballot);
  } else {
    ++malformed_referendums_;
  }
}

void EtcdView::took_bindings(const etcd::RangeResult& range) {
  bindings_.clear();
  ++version_;
  for (const etcd::KeyValue& kv : range.kvs) {
    if (auto binding = record::binding_from_json(kv.value))
      bindings_[binding->member] = *binding;
  }
  const auto bound = [this](const etcd::Member& member) { return bindings_.count(member.id) > 0; };
  bindings_complete_ = list_ && std::ranges::all_of(list_->members, bound);
}

void EtcdView::took_history(const etcd::RangeResult& range) {
  history_.clear();
  for (const etcd::KeyValue& kv : range.kvs) {
    if (auto entry = record::record_from_json(kv.value))
      history_.push_back(std::move(*entry));
  }
  history_overflow_ =
      static_cast<std::int64_t>(range.kvs.size()) < history_kept_ ? "" : range.kvs.back().key;
  // If this answer is older than this node's own last write, it lacks a decision and is read again.
  const bool old = range.header.revision < static_cast<std::int64_t>(record_revision_.value);
  history_for_ = old ? Epoch{} : record_revision_;
  history_read_ = true;
}

void EtcdView::note_record(const Now& now, record::Record record, Epoch revision) {
  record_ = std::move(record);
  record_revision_ = revision;
  record_changed_at_ = now.boot;
  refresh_soon();
}

verdict::Electorate EtcdView::electorate() const {
  return list_ ? electorate_of(*list_) : verdict::Electorate{};
}

const etcd::Member* EtcdView::find(MemberId id) const {
  return list_ ? find_where(list_->members,
                            [id](const etcd::Member& member) { return member.id == id; })
               : nullptr;
}

const etcd::Member* EtcdView::find_by_peer_url(const std::string& url) const {
  return list_ ? find_where(
                     list_->members,
                     [&url](const etcd::Member& member) { return contains(member.peer_urls, url); })
               : nullptr;
}

verdict::Bindings EtcdView::keys() const {
  verdict::Bindings result;
  for (const auto& [member, binding] : bindings_)
    result[member] = binding.node;
  return result;
}

}  // namespace fluxpg::supervisor
