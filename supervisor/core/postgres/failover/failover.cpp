#include "supervisor/core/postgres/failover/failover.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "base/guard.hpp"
#include "base/search.hpp"

namespace fluxpg::supervisor {

using namespace phase;

namespace {
constexpr Duration kCalm = seconds(5);           // between two reads of Patroni's keys
constexpr Duration kUrgent = milliseconds(200);  // the same, while the primary is silent
constexpr Duration kRequestTakes = seconds(1);
// The next standby hands over after this time, if the one before it died.
constexpr Duration kNextInRank = seconds(1);
constexpr Duration kPatroniForgets = milliseconds(300);
constexpr Duration kFenceAgain = seconds(10);
}  // namespace

void Failover::tick(const Now& now, const Observation& observed, Effects& out) {
  if (observed.config.runs_patroni && observed.view.has_list()) {
    look(now, observed, out);
  } else {
    read_at_ = observed.config.runs_patroni ? now.boot + kUrgent : kNever;
  }
  hosts_.tick(observed, ready(), fenced_, out);
}

void Failover::look(const Now& now, const Observation& observed, Effects& out) {
  const bool suspected = watch_.suspects();
  watch_.tick(now, observed, primary(), out);
  if (is_attempt(phase_) && !watch_.suspects()) phase_ = end_attempt(phase_);
  if (waits()) return;
  if (!suspected && watch_.suspects()) read_at_ = now.boot;
  if (now.boot >= read_at_) return ask(observed, Step::kCluster, etcd::Range{record::patroni_prefix(observed.config.app), true}, out);
  if (ready()) decide(now, observed, out);
}

void Failover::decide(const Now& now, const Observation& observed, Effects& out) {
  for (const std::string& node : fenced_) {
    if (may_end_fence(now, observed, node)) return end_fence(now, observed, node, out);
  }
  const std::string& self = observed.config.name;
  if (!watch_.is_dead(now) || !obstacle(now, observed).empty() || !contains(keys_.cluster().standbys, self)) return;
  if (is<Promised, Agreed, HandingOver>(phase_) && !keys_.has_promised(self)) phase_ = end_attempt(phase_);
  // One step passes all phases that have nothing to wait for.
  if (is<Watching>(phase_)) fence(now, observed, out);
  if (is<Fenced>(phase_)) promise(now, observed, out);
  if (is<Promised, Agreed, HandingOver>(phase_) && keys_.all_have_promised()) hand_over(now, observed, out);
}

std::string Failover::obstacle(const Now& now, const Observation& observed) const {
  if (!observed.config.fast_failover) return "FAILOVER=expiry";
  if (!ready()) return "Patroni's keys in etcd were not read yet";
  const record::PatroniCluster& c = keys_.cluster();
  if (c.primary.empty()) return "there is no primary";
  if (!c.quorum_commit) return "commits do not wait for a standby";
  if (c.paused) return "Patroni is paused";
  if (observed.view.paused()) return "evictions are paused";
  if (c.sync_primary != c.primary || c.standbys.empty()) return "no standby confirms commits";
  const Duration rest = observed.config.rules.primary_rest;
  if (now.boot - keys_.primary_since() < rest && holds(Guard::kNewPrimaryRests))
    return "the primary has changed in the last " + whole_seconds(rest);
  if (PrimaryWatch::announced_stop(observed, c.primary)) return "the primary announced a planned stop";
  const auto member = c.members.find(c.primary);
  const bool named = member != c.members.end() && member->second.host == c.primary;
  if (fenced_.count(c.primary) == 0 && !(named && keys_.all_use_names()))
    return "not every node reaches PostgreSQL by the names of the nodes yet";
  return "";
}

// ---- requests to etcd ----

void Failover::ask(const Observation& observed, Step step, etcd::Call call, Effects& out) {
  CHECK(!waits());
  asked_ = step;
  out.ask(step, observed.view.voter(), std::move(call), kRequestTakes);
}

void Failover::handle(FailoverStep step, const EtcdReply& reply, Effects& out) {
  CHECK(asked_ == step);
  asked_.reset();
  const bool calm = ready() && !watch_.suspects() && fenced_.empty();
  read_at_ = reply.now.boot + (calm ? kCalm : kUrgent);
  const etcd::Answer* answer = reply.result ? &*reply.result : nullptr;
  if (step == Step::kCluster || step == Step::kPromises) {
    if (const auto* range = std::get_if<etcd::RangeResult>(answer)) took_keys(step, reply, *range, out);
  } else if (const auto* txn = std::get_if<etcd::TxnResult>(answer)) {
    read_at_ = reply.now.boot;
    if (txn->succeeded) wrote(reply.now, step, out);
  }
  if (step == Step::kEndFence) phase_ = finish_unfence(phase_);
}

void Failover::took_keys(Step step, const EtcdReply& reply, const etcd::RangeResult& range, Effects& out) {
  const std::string& app = reply.observed.config.app;
  if (step == Step::kCluster) {
    const bool other_leader = keys_.take_cluster(reply.now, app, range);
    if (other_leader && is_attempt(phase_)) phase_ = end_attempt(phase_);
    return ask(reply.observed, Step::kPromises, etcd::Range{record::promises_prefix(app), true}, out);
  }
  keys_.take_promises(app, range);
  if (!ready()) renew(reply.now, reply.observed, out);
}

void Failover::wrote(const Now& now, Step step, Effects& out) {
  switch (step) {
    case Step::kRenew:
      phase_ = finish_start(phase_);
      return;
    case Step::kPromise:
      return out.info("the primary " + primary() + " is dead for this node, so PostgreSQL receives nothing from it any more");
    case Step::kWake:
      if (is<Agreed>(phase_)) phase_ = begin_hand_over(phase_, now.boot);  // the attempt may have ended meanwhile
      return;
    case Step::kHandOver:
      return out.warn("the primary " + primary() + " is dead for all synchronous standbys, so Patroni elects the next one");
    case Step::kEndFence:
      CHECK(is<Unfencing>(phase_));
      fenced_.erase(std::get<Unfencing>(phase_).node);
      return out.info("PostgreSQL may receive from " + std::get<Unfencing>(phase_).node + " again");
    case Step::kCluster:
    case Step::kPromises:
      CHECK(false);
  }
}

// Which nodes are fenced, and for which revision of the leader key.
record::Promise Failover::own_key(const Now& now, std::int64_t leader_revision) const {
  return {{fenced_.begin(), fenced_.end()}, leader_revision, unix_ms(now.wall)};
}

// ---- the phases ----

// Fences from before a restart still count. The promise is taken back, because this process has not seen that the fence holds. An older
// write that is still on its way to etcd then finds another revision and changes nothing.
void Failover::renew(const Now& now, const Observation& observed, Effects& out) {
  const record::Promise own = keys_.promise_of(observed.config.name);
  if (holds(Guard::kFenceSurvivesRestart)) fenced_ = {own.fenced.begin(), own.fenced.end()};
  ask(observed, Step::kRenew, keys_.put_promise(observed.config, own_key(now, 0), false), out);
}

// Each attempt checks its fence, also one that stands already: PostgreSQL may have found another way to the primary since.
void Failover::fence(const Now& now, const Observation& observed, Effects& out) {
  if (now.boot < fence_again_) return;
  phase_ = begin_fence(phase_, fenced_.count(primary()) == 0);
  if (!holds(Guard::kFenceComesFirst)) {
    phase_ = confirm_fence(phase_);
    return;
  }
  fenced_.insert(primary());
  // The name goes first, so that the next WAL receiver cannot reach the primary.
  hosts_.tick(observed, ready(), fenced_, out);
  out.push(EndWalReceiver{primary()});
}

void Failover::handle(const Now& now, const WalReceiverEnded& ended, Effects& out) {
  if (!is<Fencing>(phase_)) return;  // this node has changed its cluster since it asked
  if (ended.error.empty()) {
    phase_ = confirm_fence(phase_);
    return;
  }
  out.warn("PostgreSQL may still receive from " + primary() + ", so this node makes no promise: " + ended.error);
  if (std::get<Fencing>(phase_).is_new) fenced_.erase(primary());
  fence_again_ = now.boot + kFenceAgain;
  phase_ = fail_fence(phase_);
}

void Failover::promise(const Now& now, const Observation& observed, Effects& out) {
  CHECK(fenced_.count(primary()) > 0 || !holds(Guard::kFenceComesFirst));
  if (keys_.has_promised(observed.config.name)) {
    phase_ = confirm_promise(phase_);
    return;
  }
  ask(observed, Step::kPromise, keys_.put_promise(observed.config, own_key(now, keys_.cluster().leader_revision), true), out);
}

void Failover::hand_over(const Now& now, const Observation& observed, Effects& out) {
  if (is<Promised>(phase_)) phase_ = agree(phase_, now.boot);
  if (const auto* agreed = std::get_if<Agreed>(&phase_)) {
    const auto& standbys = keys_.cluster().standbys;
    const auto rank = std::ranges::find(standbys, observed.config.name) - standbys.begin();
    if (now.boot - agreed->since >= kNextInRank * rank) ask(observed, Step::kWake, keys_.remove_member(observed.config.app), out);
  } else if (now.boot - std::get<HandingOver>(phase_).since >= kPatroniForgets) {
    ask(observed, Step::kHandOver, keys_.delete_leader(now, observed.config.app), out);
  }
}

// The old primary may still run. It acknowledges a commit as soon as this node confirms it, and the
// new primary would lack that commit.
bool Failover::may_end_fence(const Now& now, const Observation& observed, const std::string& node) const {
  if (primary().empty()) return false;
  if (primary() == node) return watch_.answers(now, observed, node);
  const auto& members = keys_.cluster().members;
  const auto old = members.find(node);
  return (old != members.end() && old->second.replica) || !holds(Guard::kFenceIsKept);
}

void Failover::end_fence(const Now& now, const Observation& observed, const std::string& node, Effects& out) {
  phase_ = begin_unfence(phase_, node);
  record::Promise without = own_key(now, 0);
  std::erase(without.fenced, node);
  // If the old primary still leads, its fence may only end while that is still true.
  ask(observed, Step::kEndFence, keys_.put_promise(observed.config, without, node == primary()), out);
}

}  // namespace fluxpg::supervisor
