#include "supervisor/core/postgres/failover/failover.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "base/search.hpp"
#include "supervisor/core/report/failover.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kCalm = seconds(5);   // between two reads of Patroni's keys
constexpr Duration kAlert = seconds(1);  // the same, while a fence stands or there is no primary
constexpr Duration kUrgent = milliseconds(200);  // while the primary is in doubt
constexpr Duration kHurried = milliseconds(50);  // from the fence to the next leader
constexpr Duration kHurryLasts = seconds(10);
constexpr Duration kRequestTakes = seconds(1);
// etcd loses a write that it sends to a dead leader. A write that is only slow still arrives, and
// the next read shows it.
constexpr Duration kPromiseAgain = milliseconds(200);
// A live standby has this time to join the others against a sick primary. If it is left out, it may
// need a rewind.
constexpr Duration kLatePromise = seconds(2);
constexpr Duration kFenceAgain = seconds(3);
}  // namespace

void Failover::tick(const Now& now, const Observation& observed, Effects& out) {
  // A twin would write the promises of the node whose name it has.
  if (observed.config.runs_patroni && observed.view.has_list() &&
      observed.standing(observed.self()) != Standing::kTwin) {
    look(now, observed, out);
  } else {
    read_at_ = observed.config.runs_patroni ? now.boot + kUrgent : kNever;
  }
  hosts_.tick(observed, ready(), fenced_, departures_.nodes(), out);
}

void Failover::note_route(const Now& now, LeaderWatch watch) {
  if (watch > leader_watch_) {
    read_at_ = now.boot;
    hurry_until_ = now.boot + kHurryLasts;
  }
  leader_watch_ = watch;
}

void Failover::look(const Now& now, const Observation& observed, Effects& out) {
  const bool doubted = doubts();
  judge(now, observed, out);
  if (phase::is_attempt(phase_) && !doubts())
    phase_ = phase::end_attempt(phase_);
  const bool news = keys_.cluster().quorum_commit && watch_.gossip_has_news(observed, primary());
  if (news || (!doubted && doubts())) {
    read_at_ = now.boot;
    hurry_until_ = now.boot + kHurryLasts;
  }
  if (waits())
    return;
  if (now.boot >= read_at_)
    return read(now, observed, Step::kCluster, out);
  if (ready())
    decide(now, observed, out);
  if (!waits() && stopwatch_.awaits_result(now.boot))
    record_times(observed, out);
}

// A primary behind a closed router still gossips, so it is never dead. While old connections serve
// its standbys, it hands over by itself.
std::optional<Sickness> Failover::sickness(const Now& now, const Observation& observed) const {
  const bool is_out_of_reach = !streams_ && PrimaryWatch::is_unreachable(observed, primary());
  if (is_out_of_reach)
    return Sickness{Sickness::Kind::kUnreachable};
  return watch_.sickness(now, observed, primary());
}

bool Failover::is_synchronous_standby(const Observation& observed) const {
  return contains(keys_.cluster().standbys, observed.config.name);
}

void Failover::judge(const Now& now, const Observation& observed, Effects& out) {
  watch_.tick(now, observed, primary(), out);
  sickness_ = sickness(now, observed);
  brake_.tick(now.boot, observed.view.replaced(), sickness_.has_value());
  if (!sickness_)
    return;
  // A fence that leads to no failover would only keep the primary from getting well.
  const bool has_a_say = is_synchronous_standby(observed) && observed.unwell.empty();
  if (!has_a_say || obstacle_if_sick(now, observed))
    sickness_.reset();
}

// Only the synchronous standbys take part, because only they can confirm a commit.
void Failover::decide(const Now& now, const Observation& observed, Effects& out) {
  for (const std::string& node : fenced_) {
    if (may_end_fence(now, observed, node))
      return end_fence(now, observed, node, out);
  }
  const bool must_go = watch_.is_dead(now) || sickness_;
  if (!must_go || obstacle(observed) || !is_synchronous_standby(observed))
    return;
  if (phase::is<phase::Promised, phase::Agreed>(phase_) &&
      !keys_.has_promised(observed.config.name))
    phase_ = phase::end_attempt(phase_);
  // One step passes all phases that have nothing to wait for.
  if (phase::is<phase::Watching>(phase_))
    fence(now, observed, out);
  if (phase::is<phase::Fenced>(phase_))
    promise(now, observed, out);
  if (phase::is<phase::Promised, phase::Agreed>(phase_) && keys_.enough_have_promised())
    hand_over(now, observed, out);
}

// A fence takes the primary's name out of /etc/hosts. It holds only if all nodes connect by that
// name.
bool Failover::can_be_fenced() const {
  if (fenced_.contains(primary()))
    return true;
  const auto& members = keys_.cluster().members;
  const auto member = members.find(primary());
  const bool is_named = member != members.end() && member->second.host == primary();
  return is_named && keys_.all_use_names();
}

// The argument at the top of failover.hpp needs a primary that cannot commit alone, and fences
// that hold. An operator can also forbid the fast way.
std::optional<FailoverObstacle> Failover::obstacle(const Observation& observed) const {
  using Kind = FailoverObstacle::Kind;
  const record::PatroniCluster& cluster = keys_.cluster();
  if (!observed.config.fast_failover)
    return FailoverObstacle{Kind::kTurnedOff};
  if (!ready())
    return FailoverObstacle{Kind::kKeysAreUnread};
  if (cluster.primary.empty())
    return FailoverObstacle{Kind::kNoPrimary};
  if (!cluster.quorum_commit)
    return FailoverObstacle{Kind::kAsynchronous};
  if (cluster.paused)
    return FailoverObstacle{Kind::kPatroniIsPaused};
  if (observed.view.paused())
    return FailoverObstacle{Kind::kEvictionsArePaused};
  if (cluster.sync_primary != cluster.primary || cluster.standbys.empty())
    return FailoverObstacle{Kind::kNoSynchronousStandby};
  if (!can_be_fenced())
    return FailoverObstacle{Kind::kNamesAreNotUsed};
  return std::nullopt;
}

// If each new primary falls sick, too, the cause is not the node, and more failovers only add
// outages.
std::optional<FailoverObstacle> Failover::obstacle_if_sick(const Now& now,
                                                           const Observation& observed) const {
  if (const auto general = obstacle(observed))
    return general;
  if (now.boot >= brake_.holds_until())
    return std::nullopt;
  return FailoverObstacle{FailoverObstacle::Kind::kSickInARow, brake_.holds_until() - now.boot};
}

std::optional<FailoverObstacle> Failover::why_sick_primary_stays(
    const Now& now, const Observation& observed) const {
  return sickness(now, observed) ? obstacle_if_sick(now, observed) : std::nullopt;
}

// ---- requests to etcd ----

// In a hurry one member answers alone, which needs no round trip and no leader. Each write compares
// what was read.
void Failover::read(const Now& now, const Observation& observed, Step step, Effects& out) {
  const std::string& app = observed.config.app;
  const std::string prefix =
      step == Step::kCluster ? record::patroni_prefix(app) : record::promises_prefix(app);
  may_be_stale_ = ready() && now.boot < hurry_until_;
  ask(observed, step, etcd::Range{prefix, true, may_be_stale_}, out);
}

Duration Failover::pause_between_reads(const Now& now) const {
  const bool elects = primary().empty() && !keys_.cluster().sync.empty();
  const bool hurries = now.boot < hurry_until_;
  const bool awaits_leader =
      (elects && stopwatch_.awaits_result(now.boot)) || leader_watch_ == LeaderWatch::kOutdated;
  if (hurries && (phase::is_attempt(phase_) || awaits_leader))
    return kHurried;
  const bool clients_wait = leader_watch_ != LeaderWatch::kCalm;
  if (!ready() || doubts() || (hurries && clients_wait))
    return kUrgent;
  return elects || clients_wait || !fenced_.empty() || stopwatch_.awaits_result(now.boot) ? kAlert
                                                                                          : kCalm;
}

void Failover::ask(const Observation& observed, Step step, etcd::Call call, Effects& out) {
  CHECK(!waits());
  asked_ = step;
  const bool repeats =
      step == Step::kPromise && observed.view.own_is_voter() && read_at_ < hurry_until_;
  const Duration patience =
      std::holds_alternative<etcd::Txn>(call) ? kRequestTakes * 2 : kRequestTakes;
  out.ask(step, observed.view.voter(), std::move(call), repeats ? kPromiseAgain : patience);
}

void Failover::handle(FailoverStep step, const EtcdReply& reply, Effects& out) {
  CHECK(asked_ == step);
  asked_.reset();
  read_at_ = reply.now.boot + pause_between_reads(reply.now);
  const etcd::Answer* answer = reply.result ? &*reply.result : nullptr;
  if (step == Step::kCluster || step == Step::kPromises) {
    if (const auto* range = std::get_if<etcd::RangeResult>(answer))
      took_keys(step, reply, *range, out);
  } else if (const auto* txn = std::get_if<etcd::TxnResult>(answer)) {
    read_at_ = reply.now.boot;
    if (txn->succeeded)
      wrote(step, out);
  }
  if (step == Step::kPromise && !reply.result &&
      reply.result.error().kind == etcd::ErrorKind::kTimeout)
    read_at_ = reply.now.boot;
  if (step == Step::kEndFence)
    phase_ = phase::finish_unfence(phase_);
}

void Failover::took_keys(Step step, const EtcdReply& reply, const etcd::RangeResult& range,
                         Effects& out) {
  const std::string& app = reply.observed.config.app;
  if (may_be_stale_ && keys_.is_outdated(range))
    return;
  if (step == Step::kCluster) {
    const bool other_leader = keys_.take_cluster(app, range);
    if (other_leader && phase::is_attempt(phase_))
      phase_ = phase::end_attempt(phase_);
    if (other_leader)
      stopwatch_.key_changed(reply.now.boot);
    return read(reply.now, reply.observed, Step::kPromises, out);
  }
  keys_.take_promises(app, range);
  departures_.take_keys(reply.now, reply.observed, keys_);
  // The key is missing if this node was taken for departed.
  if (!ready() || !keys_.has_key(reply.observed.config.name))
    renew(reply.now, reply.observed, out);
}

void Failover::wrote(Step step, Effects& out) {
  switch (step) {
    case Step::kRenew:
      if (!ready())
        phase_ = phase::finish_start(phase_);
      return;
    case Step::kPromise:
    case Step::kTimes:
      return;
    case Step::kHandOver:
      return out.warn(verdict() + " for " + (keys_.without_promise().empty() ? "all" : "enough") +
                      " synchronous standbys, so Patroni elects the next one");
    case Step::kEndFence:
      CHECK(phase::is<phase::Unfencing>(phase_));
      fenced_.erase(std::get<phase::Unfencing>(phase_).node);
      return out.info("PostgreSQL may receive from " + std::get<phase::Unfencing>(phase_).node +
                      " again");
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

// Fences from before a restart still count. The promise is taken back, because this process has not
// seen that the fence holds. An older write that is still on its way to etcd then finds another
// revision and changes nothing.
void Failover::renew(const Now& now, const Observation& observed, Effects& out) {
  const record::Promise own = keys_.promise_of(observed.config.name);
  fenced_.insert(own.fenced.begin(), own.fenced.end());
  ask(observed, Step::kRenew, keys_.put_promise(observed.config, own_key(now, 0), false), out);
}

// Each attempt checks its fence, also one that stands already: PostgreSQL may have found another
// way to the primary since.
void Failover::fence(const Now& now, const Observation& observed, Effects& out) {
  if (now.boot < fence_again_)
    return;
  stopwatch_.start(now.boot, keys_.cluster().leader_revision,
                   sickness_ ? std::nullopt : watch_.silence(now));
  hurry_until_ = now.boot + kHurryLasts;
  phase_ = phase::begin_fence(phase_, fenced_.count(primary()) == 0);
  fenced_.insert(primary());
  // The name goes first, so that the next WAL receiver cannot reach the primary.
  hosts_.tick(observed, ready(), fenced_, departures_.nodes(), out);
  out.push(EndWalReceiver{primary()});
}

void Failover::handle(const Now& now, const WalReceiverEnded& ended, Effects& out) {
  if (!phase::is<phase::Fencing>(phase_))
    return;  // this node has changed its cluster since it asked
  if (ended.error.empty()) {
    out.info(verdict() + " for this node, so PostgreSQL receives nothing from it any more");
    phase_ = phase::confirm_fence(phase_);
    return;
  }
  out.warn("PostgreSQL may still receive from " + primary() +
           ", so this node makes no promise: " + ended.error);
  if (std::get<phase::Fencing>(phase_).is_new)
    fenced_.erase(primary());
  fence_again_ = now.boot + kFenceAgain;
  phase_ = phase::fail_fence(phase_);
}

// The promise names the revision of the leader key, so it says nothing about a later primary.
void Failover::promise(const Now& now, const Observation& observed, Effects& out) {
  CHECK(fenced_.count(primary()) > 0);
  if (keys_.has_promised(observed.config.name)) {
    phase_ = phase::confirm_promise(phase_);
    return;
  }
  ask(observed, Step::kPromise,
      keys_.put_promise(observed.config, own_key(now, keys_.cluster().leader_revision), true), out);
}

// Any standby that has promised may delete the leader key. The transaction compares all that the
// agreement rests on, so only one succeeds.
void Failover::hand_over(const Now& now, const Observation& observed, Effects& out) {
  if (phase::is<phase::Promised>(phase_))
    phase_ = phase::agree(phase_, now.boot);
  const auto lives = [&observed](const std::string& standby) {
    return PrimaryWatch::is_heard(observed, standby);
  };
  // A live standby that does not call the primary dead may still hear it.
  const bool is_patient =
      !sickness_ || now.boot - std::get<phase::Agreed>(phase_).since < kLatePromise;
  if (is_patient && std::ranges::any_of(keys_.without_promise(), lives))
    return;
  const std::int64_t sick_in_a_row = sickness_ ? brake_.in_a_row() + 1 : 0;
  ask(observed, Step::kHandOver,
      keys_.delete_leader(now, observed.config.app, report::words(sickness_), sick_in_a_row), out);
}

void Failover::record_times(const Observation& observed, Effects& out) {
  if (!primary().empty() && !holds_leader_key(observed))
    return stopwatch_.stop();
  const auto replaced =
      stopwatch_.result(keys_.cluster(), observed.view.replaced(), observed.config.name);
  if (!replaced)
    return;
  stopwatch_.stop();
  out.info("failover took " + record::to_text(replaced->parts));
  ask(observed, Step::kTimes, keys_.put_replaced(observed.config.app, *replaced), out);
}

// The old primary may still run. It acknowledges a commit as soon as this node confirms it, and the
// new primary would lack that commit.
bool Failover::may_end_fence(const Now& now, const Observation& observed,
                             const std::string& node) const {
  if (primary().empty())
    return false;
  if (primary() == node)
    return !sickness_ && watch_.answers(now, observed, node);
  // Behind its fence, PostgreSQL can only stream from another primary. Once it does, it no longer
  // looks for the old one.
  const bool has_moved_on =
      streams_ || (holds_leader_key(observed) && observed.postgres.role == PostgresRole::kPrimary);
  if (keys_.has_departed(node) && has_moved_on)
    return true;
  const auto& members = keys_.cluster().members;
  const auto old = members.find(node);
  return old != members.end() && old->second.replica;
}

void Failover::end_fence(const Now& now, const Observation& observed, const std::string& node,
                         Effects& out) {
  phase_ = phase::begin_unfence(phase_, node);
  record::Promise without = own_key(now, 0);
  std::erase(without.fenced, node);
  // If the old primary still leads, its fence may only end while that is still true.
  ask(observed, Step::kEndFence, keys_.put_promise(observed.config, without, node == primary()),
      out);
}

}  // namespace fluxpg::supervisor
