// One round of Maintenance: read, decide, write the maintenance lock, move.
#include <utility>

#include "supervisor/core/postgres/maintenance/maintenance.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kLockAnswer = seconds(3);
// Without a renewal; about the time that a new member needs to join.
constexpr Duration kLockLives = seconds(30);
// Then the maintenance lock still has most of its life before it.
constexpr Duration kRoundIsFresh = seconds(8);
// Of this node's work, and this node of theirs.
constexpr Duration kOlderNodesHear = milliseconds(400);
// After a move whose answer this daemon does not get.
constexpr Duration kGoesDownWithin = seconds(10);
constexpr Duration kReturnsWithin = minutes(1);  // then other work may be what that node needs
constexpr Duration kSuccessorComesWithin = seconds(30);

}  // namespace

void Maintenance::ask(const Observation& observed, LockStep step, etcd::Call call, Effects& out) {
  in_round_ = true;
  out.ask(step, observed.view.voter(), std::move(call), kLockAnswer);
}

void Maintenance::take(LockStep step, const EtcdReply& reply, Effects& out) {
  const Observation& observed = reply.observed;
  in_round_ = false;
  if (!reply.result)
    return;  // the next round reads what has happened
  if (const auto* range = std::get_if<etcd::RangeResult>(&*reply.result)) {
    step == LockStep::kReadLock ? took_lock(reply, *range, out) : took_patroni(reply, *range, out);
  } else if (const auto* lease = std::get_if<etcd::Lease>(&*reply.result);
             lease != nullptr && step == LockStep::kGrant) {
    ask(observed, LockStep::kWrite, lock_.write(observed, patroni_, lease->id, choice_.work, ""),
        out);
  } else if (lease != nullptr && lease->ttl != Duration::zero()) {
    ask(observed, LockStep::kReadPatroni,
        etcd::Range{record::patroni_prefix(observed.config.app), true}, out);
  } else if (const auto* txn = std::get_if<etcd::TxnResult>(&*reply.result);
             txn != nullptr && txn->succeeded) {
    choice_.moves ? make_move(reply.now, observed, out) : void(next_round_ = reply.now.boot);
    if (choice_.moves && choice_.work == Work::kPlacement && !told_)
      placement_.cooldown().cancel(txn->header.revision);
  }
}

void Maintenance::took_lock(const EtcdReply& reply, const etcd::RangeResult& range, Effects& out) {
  const Observation& observed = reply.observed;
  knows_lock_ = true;
  lock_.take(range);
  if (lock_.is_own(observed) && !has_lock_) {
    down_ = lock_.down();
    moves_from_ = reply.now.boot + (down_.empty() ? kOlderNodesHear : kGoesDownWithin);
    gives_up_at_ = reply.now.boot + kReturnsWithin;
    next_round_ = std::min(next_round_, reply.now.boot + kOlderNodesHear);
  }
  has_lock_ = lock_.is_own(observed);
  if (has_lock_)
    return ask(observed, LockStep::kKeepAlive, etcd::KeepAlive{lock_.lease()}, out);
  down_.clear();
  ask(observed, LockStep::kReadPatroni,
      etcd::Range{record::patroni_prefix(observed.config.app), true}, out);
}

void Maintenance::took_patroni(const EtcdReply& reply, const etcd::RangeResult& range,
                               Effects& out) {
  const Observation& observed = reply.observed;
  patroni_ = {};
  const std::size_t prefix = record::patroni_prefix(observed.config.app).size();
  for (const etcd::KeyValue& kv : range.kvs)
    patroni_.take(std::string_view(kv.key).substr(prefix), kv.value, kv.mod_revision);
  if (!patroni_.paused)
    repair_.delete_old_copy(reply.now, observed, patroni_, out);
  primary_ = {};
  const gossip::NodeInfo* primary =
      patroni_.primary.empty() ? nullptr : node_called(observed, patroni_.primary);
  const bool only_repairs = jobs_.size() == jobs_.count(Work::kRepair) &&
                            !repair_.takes_down_a_standby() &&
                            (down_.empty() || lock_.is_for(Work::kRepair));
  if (primary == nullptr || only_repairs)
    return decide(reply.now, observed, out);
  in_round_ = true;
  primary_.id = out.number();
  out.push(AskPostgres{primary_.id,
                       primary->id == observed.self(),
                       {primary->address, primary->ports.patroni},
                       kLockAnswer});
}

void Maintenance::take(const Now& now, const Observation& observed, const PostgresReplied& reply,
                       Effects& out) {
  if (!in_round_ || reply.id != primary_.id)
    return;
  in_round_ = false;
  primary_ = reply;
  decide(now, observed, out);
}

void Maintenance::await_return(const Now& now, const Situation& situation) {
  // The primary's answer must be younger than the end of the move.
  if (told_ || round_began_ < moves_from_)
    return;
  // Patroni's leader key has the maintenance lock's lease meanwhile.
  if (upgrade_ >= UpgradeStage::kNotes)
    return;
  const bool gone_for_good = lock_.is_for(Work::kLeave) && situation.observed.state.left();
  const bool over = lock_.is_for(Work::kRepair)
                        ? !repair_.goes_on(now, situation.observed)
                        : situation.is_ready(down_) || gone_for_good || now.boot >= gives_up_at_;
  if (over)
    down_.clear();
}

// With all that can hold a move up.
Move Maintenance::move_of(const Now& now, const Observation& observed, Job& job) {
  if (told_ == job.work || (job.begun() && round_began_ < moves_from_))
    return {Move::Kind::kWait, job.waits_for};
  Move move{Move::Kind::kRepair, "", observed.config.name};
  if (job.work != Work::kRepair)
    move = next_move(job, situation(observed));
  if (move.kind < Move::Kind::kSwitchOver && job.begun())
    return move;
  std::string obstacle = standing_obstacle(now, observed, job.work);
  if (obstacle.empty() && job.work == Work::kRepair)
    obstacle = repair_.missing_source(observed, patroni_);
  if (obstacle.empty() && job.work == Work::kRepair && repair_.takes_down_a_standby())
    obstacle = missing_for_repair(situation(observed), repair_.is_for_pages());
  if (obstacle.empty() && patroni_.paused)
    obstacle = "the end of Patroni's pause";
  if (obstacle.empty() && move.kind >= Move::Kind::kSwitchOver) {
    if (!has_lock_ || !lock_.is_for(job.work))
      obstacle = lock_.obstacle();
    if (!down_.empty())
      obstacle = down_ + " to come back";
    if (told_)
      obstacle = "Patroni's answer";
  }
  return obstacle.empty() ? move : Move{Move::Kind::kWait, obstacle};
}

void Maintenance::decide(const Now& now, const Observation& observed, Effects& out) {
  await_return(now, situation(observed));
  std::optional<Choice> chosen;
  bool keeps_lock = told_ || !down_.empty();
  for (auto next = jobs_.begin(); next != jobs_.end();) {
    Job& job = (next++)->second;
    const Move move = move_of(now, observed, job);
    if (job.work == Work::kLeave && !job.begun())
      job.deadline = move.kind == Move::Kind::kWaitForSuccessor
                         ? std::min(job.deadline, now.boot + kSuccessorComesWithin)
                         : kNever;
    if (move.kind == Move::Kind::kDone || move.kind == Move::Kind::kFail) {
      end(now, job.work, move, out);
    } else if (move.kind < Move::Kind::kSwitchOver) {
      job.waits_for = move.text;
      keeps_lock = keeps_lock || (job.begun() && now.boot < gives_up_at_);
    } else if (!chosen) {
      job.waits_for = "the maintenance lock";
      chosen = {job.work, move, has_lock_};
    }
  }
  if (chosen)
    choice_ = *chosen;
  if (chosen && !has_lock_) {
    // The daemon cannot renew the maintenance lock while it restarts with all programs.
    ask(observed, LockStep::kGrant,
        etcd::GrantLease{choice_.work == Work::kSecret ? kStepTakes : kLockLives}, out);
  } else if (chosen && round_began_ >= moves_from_) {
    write_move(observed, out);
  } else if (!chosen && has_lock_ && !keeps_lock) {
    has_lock_ = false;
    ask(observed, LockStep::kRevoke, etcd::RevokeLease{lock_.lease()}, out);
  }
}

void Maintenance::write_move(const Observation& observed, Effects& out) {
  etcd::Txn txn = lock_.write(observed, patroni_, lock_.lease(), choice_.work, choice_.move.node);
  if (choice_.move.kind == Move::Kind::kSwitchOver)
    MoveCooldown::add_to(txn, observed, choice_.work);
  ask(observed, LockStep::kWrite, std::move(txn), out);
}

void Maintenance::make_move(const Now& now, const Observation& observed, Effects& out) {
  const Move& move = choice_.move;
  if (now.boot - round_began_ > kRoundIsFresh)
    return;
  if (!jobs_.contains(choice_.work) ||
      (choice_.work == Work::kRepair && !repair_.is_due(now, observed)))
    return;
  Job& job = jobs_.at(choice_.work);
  if (move_of(now, observed, job) != move)
    return;
  down_ = move.node;
  gives_up_at_ = now.boot + kReturnsWithin;
  if (move.kind == Move::Kind::kSwitchOver) {
    job.waits_for = move.text + " to take over from " + move.node;
    out.push(SwitchOver{move.node, move.text});
    placement_.cooldown().forget();
    if (job.work == Work::kPlacement)
      out.info(move_reason_ = placement_.reason());
  } else if (move.kind == Move::Kind::kRestart) {
    const gossip::NodeInfo* node = node_called(observed, move.node);
    if (node == nullptr)
      return end(now, job.work, {Move::Kind::kFail, "this node has not heard of " + move.node},
                 out);
    const bool if_pending = job.restarts.front().if_pending;
    job.restarts.pop_front();
    job.waits_for =
        move.node + (if_pending ? " to restart, if a setting needs that" : " to restart");
    const Endpoint patroni{node->address, node->ports.patroni};
    out.push(RestartPostgres{move.node,
                             node->id == observed.self() ? std::nullopt : std::optional(patroni),
                             if_pending});
  } else {  // this node goes down by itself
    const bool only_consents = move.kind == Move::Kind::kLetGo && !observed.state.left();
    moves_from_ = now.boot + (only_consents ? Duration{} : kGoesDownWithin);
    if (only_consents)
      down_.clear();
    leave_.granted = move.kind == Move::Kind::kLetGo;
    if (move.kind == Move::Kind::kRepair)
      repair_.act(now, observed, out);
    if (move.kind == Move::Kind::kRestartPrograms)
      out.push(RestartPrograms{});
    if (move.kind == Move::Kind::kUpgrade)
      upgrade_lock_ = {lock_.lease(), patroni_, move.text};
    requests_.erase(job.work);
    jobs_.erase(choice_.work);
    return;
  }
  out.info(std::string("planned work (") + to_text(job.work) + ") asks " + job.waits_for);
  if (!job.begun())
    job.first_primary = patroni_.primary;
  job.deadline = now.boot + kStepTakes;
  told_ = job.work;
}

void Maintenance::take(const Now& now, const PatroniAnswered& answer, Effects& out) {
  using Outcome = PatroniAnswered::Outcome;
  const std::optional<Work> work = std::exchange(told_, std::nullopt);
  if (!work)
    return;
  // A request without an answer may still take effect.
  next_round_ = now.boot;
  moves_from_ = now.boot + (answer.outcome == Outcome::kFailed ? kGoesDownWithin : Duration{});
  gives_up_at_ = now.boot + kReturnsWithin;
  if (!jobs_.contains(*work) || !jobs_.at(*work).begun())
    return;
  if (answer.outcome == Outcome::kFailed)
    return end(now, *work, {Move::Kind::kFail, answer.error}, out);
  Job& job = jobs_.at(*work);
  job.has_restarted = job.has_restarted || answer.outcome == Outcome::kAgreed;
  job.deadline = now.boot + kStepTakes;
}

}  // namespace fluxpg::supervisor
