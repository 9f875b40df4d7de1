#include "supervisor/core/postgres/failover/failover.hpp"

#include <algorithm>

#include "base/guard.hpp"
#include "base/search.hpp"

namespace fluxpg::supervisor {

using What = etcd::Compare::What;

namespace {
constexpr Duration kCalm = seconds(5);           // between two reads of Patroni's keys
constexpr Duration kUrgent = milliseconds(200);  // the same, while the primary is silent
constexpr Duration kRequestTakes = seconds(1);
// The primary counts as dead if gossip, etcd and Patroni have been silent for this time.
constexpr Duration kSilence = seconds(1);
constexpr Duration kAskAgain = seconds(2);
// The next standby hands over after this time, if the one before it died.
constexpr Duration kNextInRank = seconds(1);
constexpr Duration kPatroniForgets = milliseconds(300);
constexpr Duration kFenceAgain = seconds(10);

// After a lost disk, gossip knows two nodes with this name: the dead one, and the new one at the
// same address.
const gossip::MemberView* find(const Observation& observed, const std::string& name, bool alive) {
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.info.name == name && (member.state == gossip::State::kAlive) == alive && member.state != gossip::State::kLeft)
      return &member;
  }
  return nullptr;
}
}  // namespace

void Failover::tick(const Now& now, const Observation& observed, Effects& out) {
  if (!observed.config.runs_patroni || !observed.view.has_list()) {
    read_at_ = observed.config.runs_patroni ? now.boot + kUrgent : kNever;
    return;
  }
  const bool was_silent = silent_since_ != kNever;
  watch_primary(now, observed, out);
  if (busy_) return;
  if (!was_silent && silent_since_ != kNever) read_at_ = now.boot;
  if (now.boot >= read_at_) return ask(observed, Step::kCluster, etcd::Range{record::patroni_prefix(observed.config.app), true}, out);
  if (ready_) decide(now, observed, out);
}

void Failover::ask(const Observation& observed, Step step, etcd::Call call, Effects& out) {
  busy_ = true;
  out.ask({Purpose::Part::kFailover, step}, observed.view.voter(), std::move(call), kRequestTakes);
}

void Failover::handle(const Now& now, const Observation& observed, const Purpose& purpose, const etcd::Result& result, Effects& out) {
  const Step step = static_cast<Step>(purpose.step);
  if (step == Step::kPrimarysEtcd) {
    if (result) answered_at_ = now.boot;
    etcd_is_silent_ = !result;
    return;
  }
  busy_ = false;
  const bool calm = ready_ && silent_since_ == kNever && fenced_.empty();
  read_at_ = now.boot + (calm ? kCalm : kUrgent);
  if (!result) return;
  if (const auto* range = std::get_if<etcd::RangeResult>(&*result)) return take(now, observed, *range, step, out);
  const auto* txn = std::get_if<etcd::TxnResult>(&*result);
  read_at_ = now.boot;
  if (txn != nullptr && txn->succeeded) done(now, step, out);
}

void Failover::take(const Now& now, const Observation& observed, const etcd::RangeResult& range, Step step, Effects& out) {
  if (step == Step::kCluster) {
    record::PatroniCluster read;
    const std::size_t prefix = record::patroni_prefix(observed.config.app).size();
    for (const etcd::KeyValue& kv : range.kvs) read.take(std::string_view(kv.key).substr(prefix), kv.value, kv.mod_revision);
    if (!cluster_ || cluster_->leader_revision != read.leader_revision) {
      primary_since_ = now.boot;
      agreed_since_ = woken_at_ = kNever;
    }
    cluster_ = std::move(read);
    return ask(observed, Step::kPromises, etcd::Range{record::promises_prefix(observed.config.app), true}, out);
  }
  promises_.clear();
  const std::size_t prefix = record::promises_prefix(observed.config.app).size();
  for (const etcd::KeyValue& kv : range.kvs) promises_[kv.key.substr(prefix)] = {record::promise_from_json(kv.value), kv.mod_revision};
  if (ready_) return;
  // Promises from before a restart still count. This writes the promise again, so that an older
  // write that is still on its way to etcd finds another revision and changes nothing.
  const record::Promise own = promise_of(observed.config.name).promise;
  if (holds(Guard::kFenceSurvivesRestart)) fenced_ = {own.fenced.begin(), own.fenced.end()};
  write(now, observed, Step::kEndFence, own.leader_revision, out);
}

void Failover::done(const Now& now, Step step, Effects& out) {
  switch (step) {
    case Step::kPromise:
      return out.info("the primary " + cluster_->primary + " is dead for this node, so PostgreSQL receives nothing from it any more");
    case Step::kEndFence:
      ready_ = true;
      if (fenced_.erase(end_fence_of_) > 0) out.info("PostgreSQL may receive from " + end_fence_of_ + " again");
      end_fence_of_.clear();
      return;
    case Step::kWake:
      woken_at_ = now.boot;
      return;
    case Step::kHandOver:
      return out.warn("the primary " + cluster_->primary + " is dead for all synchronous standbys, so Patroni elects the next one");
    default:
      return;
  }
}

// Step 1: ask.

void Failover::watch_primary(const Now& now, const Observation& observed, Effects& out) {
  const gossip::MemberView* silent = cluster_ ? find(observed, cluster_->primary, false) : nullptr;
  if (silent == nullptr || find(observed, cluster_->primary, true) != nullptr || !observed.unwell.empty()) {
    silent_since_ = asked_at_ = answered_at_ = agreed_since_ = woken_at_ = kNever;
    return;
  }
  if (silent_since_ == kNever) silent_since_ = now.boot;
  if (asked_at_ != kNever && now.boot - asked_at_ < kAskAgain) return;
  asked_at_ = now.boot;
  etcd_is_silent_ = patroni_is_silent_ = false;
  out.ask({Purpose::Part::kFailover, Step::kPrimarysEtcd}, Observation::etcd_of(silent->info), etcd::GetStatus{}, kRequestTakes);
  patroni_asked_ = out.number();
  out.push(AskPostgres{patroni_asked_, false, {silent->info.address, silent->info.ports.patroni}, kRequestTakes});
}

void Failover::handle(const Now& now, const PostgresReplied& reply) {
  if (reply.id != patroni_asked_) return;
  if (reply.place) answered_at_ = now.boot;
  patroni_is_silent_ = !reply.place;
}

bool Failover::primary_answers(const Now& now, const Observation& observed) const {
  return find(observed, cluster_->primary, true) != nullptr || (answered_at_ != kNever && now.boot - answered_at_ < kAskAgain * 2);
}

bool Failover::primary_is_dead(const Now& now) const {
  if (silent_since_ == kNever) return false;
  if (!holds(Guard::kPrimaryIsAsked)) return true;
  return now.boot - silent_since_ >= kSilence && etcd_is_silent_ && patroni_is_silent_;
}

std::string Failover::obstacle(const Now& now, const Observation& observed) const {
  if (!observed.config.fast_failover) return "FAILOVER=expiry";
  if (!ready_ || !cluster_) return "Patroni's keys in etcd were not read yet";
  const record::PatroniCluster& c = *cluster_;
  if (c.primary.empty()) return "there is no primary";
  if (!c.quorum_commit) return "commits do not wait for a standby";
  if (c.paused) return "Patroni is paused";
  if (observed.view.paused()) return "evictions are paused";
  if (c.sync_primary != c.primary || c.standbys.empty()) return "no standby confirms commits";
  const Duration rest = observed.config.rules.primary_rest;
  if (now.boot - primary_since_ < rest && holds(Guard::kNewPrimaryRests))
    return "the primary has changed in the last " + whole_seconds(rest);
  const gossip::MemberView* silent = find(observed, c.primary, false);
  if (silent != nullptr && silent->info.stopping) return "the primary announced a planned stop";
  const auto member = c.members.find(c.primary);
  const bool named = member != c.members.end() && member->second.host == c.primary;
  if (fenced_.count(c.primary) == 0 && !(named && all_use_names()))
    return "not every node reaches PostgreSQL by the names of the nodes yet";
  return "";
}

std::string Failover::problem(const Observation& observed) const {
  if (!cluster_ || cluster_->members.empty() || !cluster_->primary.empty()) return "";
  // Gossip tells of a new primary before this node reads Patroni's keys again.
  const bool known = observed.postgres.role == PostgresRole::kPrimary || observed.another_is_primary();
  return known ? "" : "PostgreSQL has no primary, so nothing can be written";
}

std::vector<std::string> Failover::nodes_that_confirm_nothing(const Observation& observed) const {
  std::vector<std::string> names;
  if (!cluster_ || cluster_->primary.empty() || !cluster_->quorum_commit || cluster_->paused || cluster_->sync_primary != cluster_->primary)
    return names;
  const auto& confirm = cluster_->standbys;
  const auto check = [&](const std::string& name) {
    if (name != cluster_->primary && std::find(confirm.begin(), confirm.end(), name) == confirm.end()) names.push_back(name);
  };
  if (!observed.state.leave) check(observed.config.name);
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.state == gossip::State::kAlive && !member.info.leaving) check(member.info.name);
  }
  return names;
}

bool Failover::all_use_names() const {
  if (!cluster_) return false;
  return std::ranges::all_of(cluster_->members, [this](const auto& member) { return promises_.count(member.first) > 0; });
}

void Failover::decide(const Now& now, const Observation& observed, Effects& out) {
  end_fence_of_.clear();
  for (const std::string& node : fenced_) {
    if (!may_end_fence(now, observed, node)) continue;
    end_fence_of_ = node;
    return write(now, observed, Step::kEndFence, 0, out);
  }
  if (!cluster_ || !primary_is_dead(now) || !obstacle(now, observed).empty()) return;
  const auto& standbys = cluster_->standbys;
  if (!contains(standbys, observed.config.name)) return;
  if (fenced_.count(cluster_->primary) == 0 && holds(Guard::kFenceComesFirst)) {
    if (now.boot < fence_again_) return;
    fencing_ = cluster_->primary;
    fenced_.insert(fencing_);
    end_wal_receiver_ = busy_ = true;
  } else if (!has_promised(observed.config.name)) {
    write(now, observed, Step::kPromise, cluster_->leader_revision, out);
  } else if (std::ranges::all_of(standbys, [this](const auto& standby) { return has_promised(standby); }) ||
             !holds(Guard::kAllStandbysPromise)) {
    hand_over(now, observed, out);
  }
}

// Step 2: fence.

void Failover::end_wal_receiver(Effects& out) {
  if (std::exchange(end_wal_receiver_, false)) out.push(EndWalReceiver{fencing_});
}

void Failover::handle(const Now& now, const WalReceiverEnded& ended, Effects& out) {
  busy_ = false;
  if (ended.error.empty()) return;
  out.warn("PostgreSQL may still receive from " + fencing_ + ", so this node makes no promise: " + ended.error);
  fenced_.erase(fencing_);
  fence_again_ = now.boot + kFenceAgain;
}

// The old primary may still run. It acknowledges a commit as soon as this node confirms it, and the
// new primary would lack that commit.
bool Failover::may_end_fence(const Now& now, const Observation& observed, const std::string& node) const {
  if (!cluster_ || cluster_->primary.empty()) return false;
  if (cluster_->primary == node) return primary_answers(now, observed);
  const auto old = cluster_->members.find(node);
  return (old != cluster_->members.end() && old->second.replica) || !holds(Guard::kFenceIsKept);
}

// Step 3: promise.

Failover::Written Failover::promise_of(const std::string& standby) const {
  const auto found = promises_.find(standby);
  return found == promises_.end() ? Written{} : found->second;
}

bool Failover::has_promised(const std::string& standby) const {
  return promise_of(standby).promise.leader_revision == cluster_->leader_revision;
}

// Writes this node's own key: which nodes are fenced, and for which revision of the leader key.
void Failover::write(const Now& now, const Observation& observed, Step step, std::int64_t leader_revision, Effects& out) {
  const std::string& app = observed.config.app;
  const std::string key = record::promise_key(app, observed.config.name);
  record::Promise promise{{}, leader_revision, unix_ms(now.wall)};
  for (const std::string& node : fenced_) {
    if (node != end_fence_of_) promise.fenced.push_back(node);
  }
  std::vector<etcd::Compare> compares{{What::kModRevision, key, promise_of(observed.config.name).revision}};
  // If the old primary still leads, its fence may only end while that is still true.
  if (step == Step::kPromise || end_fence_of_ == cluster_->primary)
    compares.push_back({What::kModRevision, record::patroni_prefix(app) + "leader", cluster_->leader_revision});
  ask(observed, step, etcd::Txn{std::move(compares), {etcd::Put{key, record::to_json(promise), {}}}}, out);
}

// Step 4: hand over.

// Everything that the standbys agreed on must still be true when the transaction arrives.
std::vector<etcd::Compare> Failover::unchanged(const Observation& observed) const {
  const std::string& app = observed.config.app;
  const std::string patroni = record::patroni_prefix(app);
  std::vector<etcd::Compare> result{{What::kModRevision, patroni + "leader", cluster_->leader_revision}};
  if (!holds(Guard::kHandOverCompares)) return result;
  result.push_back({What::kModRevision, patroni + "sync", cluster_->sync_revision});
  result.push_back({What::kModRevision, patroni + "config", cluster_->config_revision});
  for (const std::string& standby : cluster_->standbys)
    result.push_back({What::kModRevision, record::promise_key(app, standby), promise_of(standby).revision});
  return result;
}

void Failover::hand_over(const Now& now, const Observation& observed, Effects& out) {
  if (agreed_since_ == kNever) agreed_since_ = now.boot;
  const auto& standbys = cluster_->standbys;
  const auto rank = std::ranges::find(standbys, observed.config.name) - standbys.begin();
  if (now.boot - agreed_since_ < kNextInRank * rank) return;
  const std::string patroni = record::patroni_prefix(observed.config.app);
  if (woken_at_ == kNever) {
    // Removes the old primary from Patroni's members. This only saves time: otherwise each standby
    // asks it for 2 s before it takes the leader key.
    std::vector<etcd::Write> writes{etcd::Delete{patroni + "members/" + cluster_->primary}};
    if (!cluster_->status.empty()) writes.emplace_back(etcd::Put{patroni + "status", cluster_->status + " ", {}});
    return ask(observed, Step::kWake, etcd::Txn{unchanged(observed), std::move(writes)}, out);
  }
  if (now.boot - woken_at_ < kPatroniForgets) return;
  // Also writes /sync again. The old primary only knows its old revision, so it cannot reduce the
  // list of standbys and continue alone.
  // The order matters, because Patroni applies the changes one by one.
  std::vector<etcd::Write> writes{etcd::Delete{patroni + "leader"}};
  if (holds(Guard::kSyncIsRewritten)) writes.emplace_back(etcd::Put{patroni + "sync", cluster_->sync, {}});
  const record::ReplacedPrimary replaced{cluster_->primary, standbys, unix_ms(now.wall)};
  writes.emplace_back(etcd::Put{record::replaced_key(observed.config.app), record::to_json(replaced), {}});
  ask(observed, Step::kHandOver, etcd::Txn{unchanged(observed), std::move(writes)}, out);
}

}  // namespace fluxpg::supervisor
