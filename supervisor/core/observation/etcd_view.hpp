// What etcd shows: this node's own member, the member list, and fluxpg's keys. Each second it
// asks for etcd's revision, and reads again what may have changed.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "gossip/verdict/tally.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::supervisor {

verdict::Electorate electorate_of(const etcd::MemberList& list);

class EtcdView {
 public:
  // `history_kept`: how many closed decisions stay in etcd.
  EtcdView(std::string app, std::int64_t history_kept, std::uint64_t version = 0)
      : app_(std::move(app)), version_(version), history_kept_(history_kept) {}

  // `remotes`: the etcds to read while this node's own is not a voter. `cluster`: that of this
  // node's data. Answers of other clusters are ignored.
  void tick(const Now& now, const std::vector<EtcdTarget>& remotes, ClusterId cluster,
            Effects& out);
  // False if the answer brings nothing new.
  bool handle(const Now& now, ViewStep step, const etcd::Result& result, Effects& out);
  TimePoint next_deadline() const { return busy_ ? kNever : next_cycle_; }
  // Grows when the members, the bindings, the `founded` key or this node's member id may have
  // changed.
  std::uint64_t version() const { return version_; }
  void refresh_soon() {
    next_cycle_ = TimePoint{};
    revision_read_ = -1;
  }
  // Only a major upgrade changes the database's identifier, so that key is read again only on
  // request.
  void doubt_database() {
    if (database_.empty() || database_is_doubted_)
      return;
    database_is_doubted_ = true;
    refresh_soon();
  }
  // This node has just written this record.
  void note_record(const Now& now, record::Record record, Epoch revision);

  // ---- this node's etcd ----
  const std::optional<etcd::Status>& own() const { return own_; }  // the latest answer, however old
  bool own_answers(const Now& now) const { return own_ && now.boot - own_at_ < seconds(3); }
  TimePoint own_at() const { return own_at_; }
  bool own_has_leader(const Now& now) const { return own_answers(now) && own_->leader; }
  const std::string& own_error() const { return own_error_; }
  bool own_is_voter() const { return own_ && !own_->learner && own_error_.empty(); }
  // The etcd that this node reads: its own, or that of another voter if its own is no voter.
  EtcdTarget voter() const { return own_is_voter() ? EtcdTarget{} : target_; }

  // ---- the cluster ----
  bool has_list() const { return list_.has_value(); }
  const etcd::MemberList& list() const { return *list_; }
  bool list_is_current(const Now& now) const {
    return list_ && linearizable_ && now.boot - list_at_ < seconds(8);
  }
  bool list_is_linearizable() const { return linearizable_; }
  verdict::Electorate electorate() const;
  const etcd::Member* find(MemberId id) const;
  const etcd::Member* find_by_peer_url(const std::string& url) const;

  // ---- keys ----
  bool keys_are_current(const Now& now) const {
    return keys_at_ != TimePoint{} && now.boot - keys_at_ < seconds(12);
  }
  // When the last read of record and remover key was sent.
  TimePoint decision_as_of() const { return decision_as_of_; }
  const std::optional<record::Record>& record() const { return record_; }
  Epoch record_revision() const { return record_revision_; }
  // True if the member list is newer than the record. Then it shows the result of a closed
  // decision.
  bool list_follows_record() const { return list_as_of_ > record_changed_at_; }
  const std::optional<record::RemoverKey>& remover() const { return remover_; }
  // Of its last write; 0: there is none.
  std::int64_t remover_revision() const { return remover_revision_; }
  // The ballot that the remover wrote to etcd, because gossip brought too few votes. The revision
  // is that of its key; 0: there is none.
  const std::optional<verdict::Ballot>& referendum() const { return referendum_; }
  std::int64_t referendum_revision() const { return referendum_revision_; }
  etcd::LeaseId referendum_lease() const { return referendum_lease_; }
  std::uint64_t malformed_referendums() const { return malformed_referendums_; }
  const std::optional<record::Founded>& founded() const { return founded_; }
  bool founded_read() const { return founded_read_; }
  bool paused() const { return paused_create_ != 0; }
  // 0: not paused by an operator.
  std::int64_t paused_create_revision() const { return paused_create_; }
  bool patroni_paused() const { return patroni_paused_; }
  // Patroni's dynamic configuration. It exists once some node has made the database.
  const std::optional<etcd::KeyValue>& patroni_config() const { return patroni_config_; }
  bool patroni_initialized() const { return patroni_config_.has_value(); }
  // The system identifier that Patroni keeps; empty: none known.
  const std::string& database() const { return database_; }
  std::int64_t database_revision() const { return database_revision_; }
  const std::map<MemberId, record::Binding>& bindings() const { return bindings_; }
  verdict::Bindings keys() const;
  const std::vector<record::Record>& history() const { return history_; }  // newest first
  // True if the history has all closed decisions. The eviction limit depends on it.
  bool history_is_current() const { return history_read_ && history_for_ == record_revision_; }
  // Key of the oldest closed decision, if the next close must delete it. Empty: there is room.
  const std::string& history_overflow() const { return history_overflow_; }
  const record::ReplacedPrimary& replaced() const { return replaced_; }  // without a name: none yet
  const std::map<std::string, record::Loss>& losses() const { return losses_; }  // by their keys
  // True if this node's etcd has all that the voters had at the reading before.
  bool own_has_caught_up(const Now& now) const {
    return own_has_leader(now) && keys_are_current(now) &&
           own_->header.revision >= revision_read_ && revision_read_ > 0;
  }
  // A malformed key, or answers of another cluster.
  const std::string& problem() const { return problem_; }

 private:
  using Step = ViewStep;
  void take(const Now& now, Step step, const etcd::Result& result, Effects& out);
  void next(const Now& now, Step step, Effects& out);
  bool list_suffices(const Now& now) const;
  void keep_keys();
  void ask(Step step, etcd::Call call, Duration deadline, Effects& out);
  void took_status(const Now& now, const etcd::Result& result);
  void took_list(const Now& now, const etcd::MemberList& list, bool linearizable);
  void took_keys(const Now& now, Step step, const etcd::RangeResult& range);
  void took_decision(const Now& now, const etcd::RangeResult& range);
  void took_referendum(const etcd::KeyValue* kv);
  void took_bindings(const etcd::RangeResult& range);
  void took_history(const etcd::RangeResult& range);
  bool foreign(const etcd::Header& header);

  std::string app_;
  std::uint64_t version_ = 0;
  std::int64_t history_kept_;
  bool busy_ = false;
  TimePoint next_cycle_{};
  EtcdTarget target_;
  std::size_t remote_turn_ = 0;
  ClusterId cluster_;
  std::int64_t revision_ = 0;           // latest known revision of etcd's store
  std::int64_t revision_read_ = -1;     // at which the keys were read
  std::int64_t decision_revision_ = 0;  // at which record and remover key were read
  TimePoint keys_due_{};
  // At the same revision. One reading is not enough, because a key can make an earlier one wanted.
  bool is_read_twice_ = false;

  std::optional<etcd::Status> own_;
  TimePoint own_at_{};
  std::string own_error_;
  std::optional<etcd::MemberList> list_;
  TimePoint list_at_{};
  TimePoint list_asked_{};
  TimePoint list_as_of_{};
  bool linearizable_ = false;
  TimePoint keys_at_{};
  TimePoint decision_asked_{};
  TimePoint decision_as_of_{};
  std::optional<record::Record> record_;
  Epoch record_revision_;
  TimePoint record_changed_at_{};
  Epoch history_for_;
  bool history_read_ = false;
  std::optional<record::RemoverKey> remover_;
  std::int64_t remover_revision_ = 0;
  std::optional<verdict::Ballot> referendum_;
  std::int64_t referendum_revision_ = 0;
  etcd::LeaseId referendum_lease_;
  std::uint64_t malformed_referendums_ = 0;
  std::optional<record::Founded> founded_;
  bool founded_read_ = false;
  std::int64_t paused_create_ = 0;
  bool patroni_paused_ = false;
  std::optional<etcd::KeyValue> patroni_config_;
  std::string database_;
  std::int64_t database_revision_ = 0;
  bool database_is_doubted_ = false;
  std::map<MemberId, record::Binding> bindings_;
  bool bindings_complete_ = false;
  std::vector<record::Record> history_;
  std::string history_overflow_;
  record::ReplacedPrimary replaced_;
  std::map<std::string, record::Loss> losses_;
  std::string problem_;
};

}  // namespace fluxpg::supervisor
