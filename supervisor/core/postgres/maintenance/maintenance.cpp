#include "supervisor/core/postgres/maintenance/maintenance.hpp"

#include <utility>

#include "supervisor/core/report/work.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kOrderBeginsWithin = seconds(30);
constexpr Duration kBusyRounds = milliseconds(500);
constexpr Duration kWaitingRounds = seconds(2);
// Two loops of Patroni, so that its keys show the result.
constexpr Duration kWorkRests = seconds(10);
constexpr Duration kForcedSwitchoverRests = minutes(1);
constexpr int kMostRestartAttempts = 3;

bool has_better_standby(const Observation& observed) {
  return std::ranges::any_of(observed.gossip.members(), [&observed](const auto& other) {
    const gossip::NodeInfo& node = other.second.info;
    const bool is_standby = observed.alive(node.id) &&
                            postgres_role_from_text(node.postgres_role) == PostgresRole::kReplica;
    return is_standby && is_better_primary(observed, node, observed.gossip.self());
  });
}

const char* activity_of(Work work) {
  return name_of(work,
                 {"replacing this node's unusable data", "a switchover away from the full disk",
                  "a switchover away from the damaged pages", "a planned switchover",
                  "handing over before the leave", "a switchover to a node with a better standing",
                  "a planned restart", "a restart for the new cluster secret",
                  "stopping the primary for the upgrade", "moving the primary"});
}

}  // namespace

void Maintenance::take(const Now& now, const WorkOrdered& order) {
  if (std::ranges::any_of(jobs_ | std::views::values, &Job::is_under_way)) {
    if (!order_ || order_->state != OrderView::State::kUnderWay)
      order_ = {order.work, OrderView::State::kFailed, kOtherWorkRuns};
    return;
  }
  jobs_[order.work] = {order.work,         true,  order.successor,
                       order.only_pending, false, now.boot + kOrderBeginsWithin};
  order_ = {order.work};
  next_round_ = now.boot;
}

void Maintenance::take(const Now& now, const WorkWanted& request) {
  if (!request.is_over) {
    requests_[request.work] = {now.boot + kWorkIsWantedFor, request.despite_unwell};
    return;
  }
  // While a node restarts, its pending settings do not show.
  const bool is_calm = !(jobs_.contains(Work::kRestart) && jobs_.at(Work::kRestart).begun()) &&
                       now.boot >= rests_until_[Work::kRestart];
  if (request.work == Work::kRestart && is_calm)
    restart_attempts_ = 0;
}

// Work that has begun goes on, although its cause may seem gone meanwhile.
void Maintenance::want(const Now& now, Work work, bool wanted) {
  const auto job = jobs_.find(work);
  if (job != jobs_.end() && !wanted && !job->second.is_under_way())
    jobs_.erase(job);
  // Patroni does not notice a change that comes during PostgreSQL's start, so a second attempt
  // restarts every node.
  if (wanted && now.boot >= rests_until_[work])
    jobs_.try_emplace(work, Job{.work = work, .only_pending = restart_attempts_ == 0});
}

// A server without the module restarts alone, because settings that are pending elsewhere may wait
// for an operator.
void Maintenance::want_restart(const Now& now, const health::Report* own) {
  const bool lacks_module = own != nullptr && own->lacks_module;
  if (own != nullptr && own->fit && !lacks_module && !jobs_.contains(Work::kRestart))
    restarted_for_module_ = false;
  const bool for_module = lacks_module && !restarted_for_module_;
  want(now, Work::kRestart,
       for_module ||
           (requests_.contains(Work::kRestart) && now.boot < requests_.at(Work::kRestart).until));
  const auto job = jobs_.find(Work::kRestart);
  if (job != jobs_.end() && !job->second.is_under_way())
    job->second.only_here = for_module;
}

void Maintenance::want_move(const Now& now) {
  want(now, Work::kPlacement, !placement_.target().empty());
  const auto job = jobs_.find(Work::kPlacement);
  if (job != jobs_.end() && !job->second.begun())
    job->second.successor = placement_.target();
}

void Maintenance::end(const Now& now, Work work, const JobEnd& result, Effects& out) {
  const Job job = std::move(jobs_.extract(work).mapped());
  const bool done = result.is_done;
  const std::string name = work == Work::kRestart ? "restart" : "switchover";
  const std::string text =
      (done ? "" : "The " + name + (job.begun() ? " did not finish: " : " did not begin: ")) +
      result.text + ".";
  out.say(done ? Say::Level::kInfo : Say::Level::kWarning, text);
  if (job.ordered)
    order_ = {work, done ? OrderView::State::kDone : OrderView::State::kFailed, text};
  if (job.only_here)
    restarted_for_module_ = job.begun();
  if (work == Work::kRestart && !job.ordered && !job.only_here && (job.has_restarted || !done))
    ++restart_attempts_;
  if (work == Work::kLeave && !job.begun())
    leave_.refusal = "this node is PostgreSQL's primary, and no healthy replica could take over";
  // A forced switchover often fails for the very reason that it has: a full disk also ends this
  // node's etcd once. So it gets a second attempt soon, unless it has only just rested.
  const bool tries_again = !done && now.boot >= rests_until_[work] + kForcedSwitchoverRests;
  if (!done || work == Work::kRestart || is_forced_switchover(work))
    rests_until_[work] =
        now.boot +
        (is_forced_switchover(work) && !tries_again ? kForcedSwitchoverRests : kWorkRests);
}

// What holds this work up, as far as that is known without a round.
Obstacle Maintenance::standing_obstacle(const Now& now, const Observation& observed,
                                        Work work) const {
  if (Obstacle own = work == Work::kRepair ? repair_.obstacle(now, observed) : std::nullopt)
    return own;
  if (!observed.view.has_list() || (!observed.view.list_is_current(now) && work != Work::kRepair))
    return WorkWait{Awaited::kEtcd};
  if (observed.stopping && work != Work::kRepair)
    return WorkWait{Awaited::kEndOfStop};
  if (observed.view.patroni_paused())
    return WorkWait{Awaited::kEndOfPatronisPause};
  if (observed.view.paused())
    return WorkWait{Awaited::kEndOfEvictionPause};
  if (work == Work::kRestart && !jobs_.at(work).ordered && !jobs_.at(work).only_here &&
      restart_attempts_ >= kMostRestartAttempts)
    return WorkWait{Awaited::kOrderedRestart, "", std::to_string(kMostRestartAttempts)};
  return work == Work::kPlacement ? placement_.obstacle(now) : std::nullopt;
}

bool Maintenance::hurries() const {
  const bool awaits_clone = absent_node(phase_) && has_lock_for(Work::kRepair);
  return (has_lock(phase_) && !awaits_clone) ||
         (order_ && order_->state == OrderView::State::kUnderWay);
}

void Maintenance::tick(const Now& now, const Observation& observed, bool leaves, Effects& out) {
  want(now, Work::kRepair, repair_.is_due(now, observed));
  want(now, Work::kFullDisk, judge_->is_full(now));
  const health::Report* own = judge_->view().report_of(observed.self());
  want(now, Work::kDamagedPages, own != nullptr && own->primary && own->damage_id != 0);
  want(now, Work::kLeave, leaves);
  const bool leads_against_rule = must_hand_over_ &&
                                  observed.postgres.role == PostgresRole::kPrimary &&
                                  has_better_standby(observed);
  want(now, Work::kIneligible, leads_against_rule);
  want(now, Work::kUpgrade, upgrade_ == UpgradeStage::kChecked);
  want_restart(now, own);
  want_move(now);
  for (const auto& [work, request] : requests_) {
    if (work != Work::kRestart)
      want(now, work, now.boot < request.until);
    if (jobs_.contains(work))
      jobs_.at(work).despite_unwell = request.despite_unwell;
  }
  const auto late = std::ranges::find_if(
      jobs_, [&now](const auto& job) { return now.boot > job.second.deadline; });
  if (late != jobs_.end())
    end(now, late->first,
        {false, "it waited in vain for " + report::awaited(late->second.waits_for)}, out);

  bool has_work =
      has_lock(phase_) || repair_.old_copy_must_go() ||
      (lock_phase::is<lock_phase::Starting>(phase_) && judge_->view().measures_database());
  running_.reset();
  for (auto& [work, job] : jobs_) {
    const Obstacle obstacle = job.begun() ? std::nullopt : standing_obstacle(now, observed, work);
    if (obstacle)
      job.waits_for = *obstacle;
    has_work = has_work || !obstacle;
    if (work != Work::kRepair && (job.begun() || has_lock_for(work)))
      running_ = {work};
  }
  if (round_.is_under_way || now.boot < next_round_ || (!has_work && !hurries()))
    return;
  next_round_ = now.boot + (hurries() ? kBusyRounds : kWaitingRounds);
  round_.began = now.boot;
  if (has_work && observed.view.has_list())
    ask(observed, LockStep::kReadLock,
        etcd::Range{record::maintenance_lock_key(observed.config.app)}, out);
}

LeaveAnswer Maintenance::answer_to_leave() {
  leave_.waits_for =
      report::awaited(jobs_.contains(Work::kLeave) ? jobs_.at(Work::kLeave).waits_for : WorkWait{});
  return std::exchange(leave_, {});
}

std::optional<std::string> Maintenance::repair_wait() const {
  if (has_lock_for(Work::kRepair) && absent_node(phase_))
    return "";
  if (!jobs_.contains(Work::kRepair))
    return std::nullopt;
  return report::awaited(jobs_.at(Work::kRepair).waits_for);
}

std::optional<std::string> Maintenance::replacement_wait() const {
  return repair_.only_restarts() ? std::nullopt : repair_wait();
}

void Maintenance::describe(NodeStatus& out) const {
  out.order = order_;
  if (!repair_.needs_operator().empty())
    out.add(remedy_failed(out.self_name, repair_.needs_operator()));
  if (const auto& standstill = repair_.ladder().standstill())
    out.add(standby_stuck(out.self_name, report::trouble_of(*standstill)));
  if (const auto wait = replacement_wait()) {
    out.doing.push_back({activity_of(Work::kRepair), *wait, {}, Activity::Kind::kRepair});
  } else if (const auto restart_wait = repair_wait()) {
    out.doing.push_back({"restarting this node's frozen PostgreSQL", *restart_wait});
  }
  for (const auto& [work, job] : jobs_) {
    const auto kind =
        work == Work::kRestart && job.begun() ? Activity::Kind::kRestart : Activity::Kind::kOther;
    if (work != Work::kRepair && work != Work::kPlacement)
      out.doing.push_back({activity_of(work), report::awaited(job.waits_for), {}, kind});
    if (job.ordered)
      out.order->text = "Waiting for " + report::awaited(job.waits_for) + ".";
  }
  // A move shows until the old primary is back, so that the journal, which looks once a second,
  // cannot miss it.
  const auto move = jobs_.find(Work::kPlacement);
  if (has_lock_for(Work::kPlacement) && absent_node(phase_) && !move_reason_.empty()) {
    out.doing.push_back({move_reason_, "", {}, Activity::Kind::kMove, "", move_reason_});
  } else if (move != jobs_.end()) {
    out.doing.push_back({activity_of(Work::kPlacement) + (" to " + move->second.successor),
                         report::awaited(move->second.waits_for)});
  }
  placement_.describe(out);
}

}  // namespace fluxpg::supervisor
