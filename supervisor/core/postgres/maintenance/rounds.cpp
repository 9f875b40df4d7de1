// One round of Maintenance: read, decide, write the maintenance lock, move.
#include <sstream>
#include <utility>

#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/postgres/maintenance/maintenance.hpp"
#include "supervisor/core/report/work.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kLockAnswer = seconds(3);
// Without a renewal; about the time that a new member needs to join.
constexpr Duration kLockLives = seconds(30);
// Then the maintenance lock still has most of its life before it.
constexpr Duration kRoundIsFresh = seconds(8);
// After a move whose answer this daemon does not get.
constexpr Duration kGoesDownWithin = seconds(10);
constexpr Duration kReturnsWithin = minutes(1);  // then other work may be what that node needs
constexpr Duration kSuccessorComesWithin = seconds(30);

}  // namespace

void Maintenance::ask(const Observation& observed, LockStep step, etcd::Call call, Effects& out) {
  round_.is_under_way = true;
  out.ask(step, observed.view.voter(), std::move(call), kLockAnswer);
}

void Maintenance::read_patroni(const Observation& observed, Effects& out) {
  ask(observed, LockStep::kReadPatroni,
      etcd::Range{record::patroni_prefix(observed.config.app), true}, out);
}

void Maintenance::take(LockStep step, const EtcdReply& reply, Effects& out) {
  const Observation& observed = reply.observed;
  round_.is_under_way = false;
  // After an error, the next round reads what has happened.
  const auto* range = etcd::answer_as<etcd::RangeResult>(reply.result);
  const auto* lease = etcd::answer_as<etcd::Lease>(reply.result);
  const auto* txn = etcd::answer_as<etcd::TxnResult>(reply.result);
  if (step == LockStep::kReadLock && range != nullptr)
    took_lock(reply, *range, out);
  if (step == LockStep::kKeepAlive && lease != nullptr && lease->ttl != Duration::zero())
    read_patroni(observed, out);
  if (step == LockStep::kReadPatroni && range != nullptr)
    took_patroni(reply, *range, out);
  if (step == LockStep::kGrant && lease != nullptr)
    ask(observed, LockStep::kWrite, lock_txn(observed, lease->id, ""), out);
  if (step == LockStep::kWrite && txn != nullptr && txn->succeeded)
    took_write(reply, txn->header.revision, out);
}

void Maintenance::took_write(const EtcdReply& reply, std::int64_t revision, Effects& out) {
  if (!has_lock(phase_)) {
    next_round_ = reply.now.boot;  // that one finds the new lock, and moves
    return;
  }
  make_move(reply.now, reply.observed, out);
  if (round_.choice.work == Work::kPlacement && !unanswered_work(phase_))
    placement_.cooldown().cancel(revision);
}

void Maintenance::took_lock(const EtcdReply& reply, const etcd::RangeResult& range, Effects& out) {
  const Observation& observed = reply.observed;
  Lock& lock = round_.lock;
  lock = {};
  if (!range.kvs.empty()) {
    const etcd::KeyValue& key = range.kvs.front();
    std::istringstream(key.value) >> lock.holder >> lock.work >> lock.name >> lock.down;
    lock.revision = key.mod_revision;
    lock.lease = key.lease;
  }
  if (lock.holder != to_text(observed.self())) {
    phase_ = miss_own_lock(phase_);
    return read_patroni(observed, out);
  }
  if (!has_lock(phase_)) {
    phase_ = find_own_lock(phase_, lock.down);
    moves_from_ = absent_node(phase_) ? reply.now.boot + kGoesDownWithin : round_.began;
    gives_up_at_ = reply.now.boot + kReturnsWithin;
  }
  ask(observed, LockStep::kKeepAlive, etcd::KeepAlive{lock.lease}, out);
}

void Maintenance::took_patroni(const EtcdReply& reply, const etcd::RangeResult& range,
                               Effects& out) {
  const Observation& observed = reply.observed;
  round_.patroni = patroni_keys_in(observed.config.app, range);
  if (!round_.patroni.paused)
    repair_.delete_old_copy(reply.now, observed, round_.patroni, out);
  round_.primary = {};
  const gossip::NodeInfo* primary =
      round_.patroni.primary.empty() ? nullptr : node_called(observed, round_.patroni.primary);
  const bool only_repairs = jobs_.size() == jobs_.count(Work::kRepair) &&
                            !repair_.takes_down_a_standby() &&
                            (!absent_node(phase_) || round_.lock.is_for(Work::kRepair));
  if (primary == nullptr || only_repairs)
    return decide(reply.now, observed, out);
  round_.is_under_way = true;
  round_.primary.id = out.number();
  out.push(AskPostgres{round_.primary.id,
                       primary->id == observed.self(),
                       {primary->address, primary->ports.patroni},
                       kLockAnswer});
}

void Maintenance::take(const Now& now, const Observation& observed, const PostgresReplied& reply,
                       Effects& out) {
  if (!round_.is_under_way || reply.id != round_.primary.id)
    return;
  round_.is_under_way = false;
  round_.primary = reply;
  decide(now, observed, out);
}

void Maintenance::await_return(const Now& now, const Situation& situation) {
  // The primary's answer must be younger than the end of the move.
  const auto* down = std::get_if<lock_phase::NodeIsDown>(&phase_);
  if (down == nullptr || round_.began < moves_from_)
    return;
  // Patroni's leader key has the maintenance lock's lease meanwhile.
  if (upgrade_ >= UpgradeStage::kNotes)
    return;
  const bool gone_for_good = round_.lock.is_for(Work::kLeave) && situation.observed.state.left();
  const bool over =
      round_.lock.is_for(Work::kRepair)
          ? !repair_.goes_on(now, situation.observed)
          : situation.is_ready(down->node) || gone_for_good || now.boot >= gives_up_at_;
  if (over)
    phase_ = end_absence(phase_);
}

Obstacle Maintenance::obstacle_to_repair(const Observation& observed) const {
  if (Obstacle missing = repair_.missing_source(observed, round_.patroni))
    return missing;
  if (!repair_.takes_down_a_standby())
    return std::nullopt;
  return missing_for_repair(situation(observed), repair_.is_for_pages());
}

Obstacle Maintenance::obstacle_to_move(Work work) const {
  if (unanswered_work(phase_))
    return WorkWait{Awaited::kPatronisAnswer};
  if (const auto node = absent_node(phase_))
    return WorkWait{Awaited::kReturn, *node};
  if (has_lock_for(work) || round_.lock.revision == 0)
    return std::nullopt;
  return WorkWait{Awaited::kLockOfOther, round_.lock.name, round_.lock.work};
}

// With all that can hold a move up.
NextStep Maintenance::step_of(const Now& now, const Observation& observed, Job& job) {
  if (unanswered_work(phase_) == job.work || (job.begun() && round_.began < moves_from_))
    return job.waits_for;
  const bool repairs = job.work == Work::kRepair;
  NextStep step = repairs ? Move{Move::Kind::kRepair, observed.config.name}
                          : next_step(job, situation(observed));
  const bool moves = std::holds_alternative<Move>(step);
  if (!moves && job.begun())
    return step;
  Obstacle obstacle = standing_obstacle(now, observed, job.work);
  if (!obstacle && repairs)
    obstacle = obstacle_to_repair(observed);
  if (!obstacle && round_.patroni.paused)
    obstacle = WorkWait{Awaited::kEndOfPatronisPause};
  if (!obstacle && moves)
    obstacle = obstacle_to_move(job.work);
  return obstacle ? *obstacle : step;
}

void Maintenance::decide(const Now& now, const Observation& observed, Effects& out) {
  await_return(now, situation(observed));
  std::optional<Choice> chosen;
  bool keeps_lock = !lock_phase::is<lock_phase::Locked>(phase_);
  for (auto next = jobs_.begin(); next != jobs_.end();) {
    Job& job = next->second;
    ++next;  // the job may end
    const NextStep step = step_of(now, observed, job);
    const auto* wait = std::get_if<WorkWait>(&step);
    if (job.work == Work::kLeave && !job.begun()) {
      const bool lacks_successor = wait != nullptr && wait->what == Awaited::kSuccessor;
      job.deadline =
          lacks_successor ? std::min(job.deadline, now.boot + kSuccessorComesWithin) : kNever;
    }
    if (const auto* result = std::get_if<JobEnd>(&step)) {
      end(now, job.work, *result, out);
    } else if (wait != nullptr) {
      job.waits_for = *wait;
      keeps_lock = keeps_lock || (job.begun() && now.boot < gives_up_at_);
    } else if (!chosen) {
      job.waits_for = {Awaited::kLock};
      chosen = {job.work, std::get<Move>(step)};
    }
  }
  if (chosen)
    round_.choice = *chosen;
  if (chosen && !has_lock(phase_)) {
    // The daemon cannot renew the maintenance lock while it restarts with all programs.
    ask(observed, LockStep::kGrant,
        etcd::GrantLease{chosen->work == Work::kSecret ? kStepTakes : kLockLives}, out);
  } else if (chosen && round_.began >= moves_from_) {
    write_move(observed, out);
  } else if (!chosen && !keeps_lock) {
    phase_ = give_lock_back(phase_);
    ask(observed, LockStep::kRevoke, etcd::RevokeLease{round_.lock.lease}, out);
  }
}

// Takes or continues the maintenance lock for the chosen work, unless it, the primary, its standbys
// or a pause has changed since they were read.
etcd::Txn Maintenance::lock_txn(const Observation& observed, etcd::LeaseId lease,
                                const std::string& down) const {
  const std::string& app = observed.config.app;
  const record::PatroniCluster& patroni = round_.patroni;
  const std::string value = to_text(observed.self()) + " " + to_text(round_.choice.work) + " " +
                            observed.config.name + " " + down;
  etcd::Txn txn{{etcd::unchanged(record::maintenance_lock_key(app), round_.lock.revision)},
                {etcd::Put{record::maintenance_lock_key(app), value, lease}}};
  txn.compares.push_back(etcd::unchanged(record::patroni_leader_key(app), patroni.leader_revision));
  txn.compares.push_back(etcd::unchanged(record::patroni_sync_key(app), patroni.sync_revision));
  txn.compares.push_back(etcd::unchanged(record::patroni_config_key(app), patroni.config_revision));
  txn.compares.push_back(etcd::unchanged(record::paused_key(app), 0));
  return txn;
}

void Maintenance::write_move(const Observation& observed, Effects& out) {
  const Choice& choice = round_.choice;
  etcd::Txn txn = lock_txn(observed, round_.lock.lease, choice.move.node);
  if (choice.move.kind == Move::Kind::kSwitchOver)
    MoveCooldown::add_to(txn, observed, choice.work);
  ask(observed, LockStep::kWrite, std::move(txn), out);
}

// The lock names the move now. It is made only if all is still as it was chosen.
void Maintenance::make_move(const Now& now, const Observation& observed, Effects& out) {
  const auto& [work, move] = round_.choice;
  if (now.boot - round_.began > kRoundIsFresh)
    return;
  if (!jobs_.contains(work) || (work == Work::kRepair && !repair_.is_due(now, observed)))
    return;
  Job& job = jobs_.at(work);
  const NextStep step = step_of(now, observed, job);
  if (const auto* again = std::get_if<Move>(&step); again == nullptr || *again != move)
    return;
  gives_up_at_ = now.boot + kReturnsWithin;
  if (move.kind == Move::Kind::kSwitchOver) {
    switch_over(move, job, out);
  } else if (move.kind != Move::Kind::kRestart) {
    return go_down(now, observed, out);
  } else if (const gossip::NodeInfo* node = node_called(observed, move.node)) {
    restart(*node, observed, job, out);
  } else {
    return end(now, work, {false, "this node has not heard of " + move.node}, out);
  }
  out.info(std::string("planned work (") + to_text(work) + ") asks " +
           report::awaited(job.waits_for));
  if (!job.begun())
    job.first_primary = round_.patroni.primary;
  job.deadline = now.boot + kStepTakes;
  phase_ = ask_patroni(phase_, work, move.node);
}

void Maintenance::switch_over(const Move& move, Job& job, Effects& out) {
  job.waits_for = {Awaited::kTakeOver, move.standby, move.node};
  out.push(SwitchOver{move.node, move.standby});
  placement_.cooldown().forget();
  if (job.work != Work::kPlacement)
    return;
  move_reason_ = placement_.reason();
  out.info(move_reason_);
}

void Maintenance::restart(const gossip::NodeInfo& node, const Observation& observed, Job& job,
                          Effects& out) {
  const Job::Restart next = job.restarts.front();
  job.restarts.pop_front();
  job.waits_for = {next.if_pending ? Awaited::kRestartIfPending : Awaited::kRestart, next.node};
  const Endpoint patroni{node.address, node.ports.patroni};
  out.push(RestartPostgres{next.node,
                           node.id == observed.self() ? std::nullopt : std::optional(patroni),
                           next.if_pending});
}

// This node does that by itself, so no answer of Patroni follows.
void Maintenance::go_down(const Now& now, const Observation& observed, Effects& out) {
  const auto& [work, move] = round_.choice;
  const bool only_consents = move.kind == Move::Kind::kLetGo && !observed.state.left();
  moves_from_ = now.boot + (only_consents ? Duration{} : kGoesDownWithin);
  if (!only_consents)
    phase_ = take_down(phase_, move.node);
  leave_.granted = move.kind == Move::Kind::kLetGo;
  if (move.kind == Move::Kind::kRepair)
    repair_.act(now, observed, out);
  if (move.kind == Move::Kind::kRestartPrograms)
    out.push(RestartPrograms{});
  if (move.kind == Move::Kind::kUpgrade)
    upgrade_lock_ = {round_.lock.lease, round_.patroni, move.standby};
  requests_.erase(work);
  jobs_.erase(work);
}

void Maintenance::take(const Now& now, const PatroniAnswered& answer, Effects& out) {
  using Outcome = PatroniAnswered::Outcome;
  const std::optional<Work> work = unanswered_work(phase_);
  if (!work)
    return;
  phase_ = take_answer(phase_);
  // A request without an answer may still take effect.
  next_round_ = now.boot;
  moves_from_ = now.boot + (answer.outcome == Outcome::kFailed ? kGoesDownWithin : Duration{});
  gives_up_at_ = now.boot + kReturnsWithin;
  if (!jobs_.contains(*work) || !jobs_.at(*work).begun())
    return;
  if (answer.outcome == Outcome::kFailed)
    return end(now, *work, {false, answer.error}, out);
  Job& job = jobs_.at(*work);
  job.has_restarted = job.has_restarted || answer.outcome == Outcome::kAgreed;
  job.deadline = now.boot + kStepTakes;
}

}  // namespace fluxpg::supervisor
