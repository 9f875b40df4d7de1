#include "supervisor/core/postgres/maintenance/maintenance.hpp"

#include <utility>

#include "supervisor/core/report/repair.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kOrderBeginsWithin = seconds(30);
constexpr Duration kBusyRounds = milliseconds(500);
constexpr Duration kWaitingRounds = seconds(2);
// Two loops of Patroni, so that its keys show the result.
constexpr Duration kWorkRests = seconds(10);
constexpr Duration kFlightRests = minutes(1);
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
  const auto is_under_way = [](const auto& job) {
    return job.second.ordered || job.second.begun();
  };
  if (std::ranges::any_of(jobs_, is_under_way)) {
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
  if (!request.is_over)
    return void(requests_[request.work] = {now.boot + kWorkIsWantedFor, request.despite_unwell});
  // While a node restarts, its pending settings do not show.
  const bool is_calm = !(jobs_.contains(Work::kRestart) && jobs_.at(Work::kRestart).begun()) &&
                       now.boot >= rests_until_[Work::kRestart];
  if (request.work == Work::kRestart && is_calm)
    restart_attempts_ = 0;
}

// Work that has begun goes on, although its cause may seem gone meanwhile.
void Maintenance::want(const Now& now, Work work, bool wanted) {
  const auto job = jobs_.find(work);
  if (job != jobs_.end() && !wanted && !job->second.ordered && !job->second.begun())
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
  if (job != jobs_.end() && !job->second.ordered && !job->second.begun())
    job->second.only_here = for_module;
}

void Maintenance::want_move(const Now& now) {
  want(now, Work::kPlacement, !placement_.target().empty());
  const auto job = jobs_.find(Work::kPlacement);
  if (job != jobs_.end() && !job->second.begun())
    job->second.successor = placement_.target();
}

void Maintenance::end(const Now& now, Work work, const Move& result, Effects& out) {
  const Job job = std::move(jobs_.extract(work).mapped());
  const bool done = result.kind == Move::Kind::kDone;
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
  // A flight often fails for the very reason that it has: a full disk also ends this node's etcd
  // once. So it gets a second attempt soon, unless it has only just rested.
  const bool tries_again = !done && now.boot >= rests_until_[work] + kFlightRests;
  if (!done || work == Work::kRestart || flees(work))
    rests_until_[work] = now.boot + (flees(work) && !tries_again ? kFlightRests : kWorkRests);
}

// What holds this work up, as far as that is known without a round.
std::string Maintenance::standing_obstacle(const Now& now, const Observation& observed,
                                           Work work) const {
  if (std::string why = work == Work::kRepair ? repair_.obstacle(now, observed) : ""; !why.empty())
    return why;
  if (!observed.view.has_list() || (!observed.view.list_is_current(now) && work != Work::kRepair))
    return "etcd to answer";
  if (observed.stopping && work != Work::kRepair)
    return "the end of this node's stop";
  if (observed.view.patroni_paused())
    return "the end of Patroni's pause";
  if (observed.view.paused())
    return "evictions to be resumed";
  if (const auto old = observed.too_old(); !old.empty())
    return "the update of " + old.front()->name;
  if (work == Work::kRestart && !jobs_.at(work).ordered && !jobs_.at(work).only_here &&
      restart_attempts_ >= kMostRestartAttempts)
    return "`fluxpgctl restart`, because " + std::to_string(kMostRestartAttempts) +
           " attempts have not helped";
  return work == Work::kPlacement ? placement_.obstacle(now) : "";
}

bool Maintenance::hurries() const {
  return (has_lock_ && (down_.empty() || !lock_.is_for(Work::kRepair))) ||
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
    end(now, late->first, {Move::Kind::kFail, "it waited in vain for " + late->second.waits_for},
        out);

  bool has_work = has_lock_ || repair_.old_copy_must_go() || (!knows_lock_ && judge_->has_heard());
  std::optional<Work> runs;
  for (auto& [work, job] : jobs_) {
    const std::string obstacle = job.begun() ? "" : standing_obstacle(now, observed, work);
    if (!obstacle.empty())
      job.waits_for = obstacle;
    has_work = has_work || obstacle.empty();
    if (work != Work::kRepair && (job.begun() || (has_lock_ && lock_.is_for(work))))
      runs = work;
  }
  if (std::exchange(announced_, runs) != runs)
    out.push(AnnounceWork{runs});
  if (in_round_ || now.boot < next_round_ || (!has_work && !hurries()))
    return;
  next_round_ = now.boot + (hurries() ? kBusyRounds : kWaitingRounds);
  round_began_ = now.boot;
  if (has_work && observed.view.has_list())
    ask(observed, LockStep::kReadLock,
        etcd::Range{record::maintenance_lock_key(observed.config.app)}, out);
}

LeaveAnswer Maintenance::answer_to_leave() {
  leave_.waits_for =
      jobs_.contains(Work::kLeave) ? jobs_.at(Work::kLeave).waits_for : "the maintenance lock";
  return std::exchange(leave_, {});
}

void Maintenance::describe(NodeStatus& out) const {
  out.order = order_;
  if (!repair_.needs_operator().empty())
    out.add(remedy_failed(out.self_name, repair_.needs_operator()));
  if (const auto& standstill = repair_.ladder().standstill())
    out.add(standby_stuck(out.self_name, report::trouble_of(*standstill)));
  const bool repairs = has_lock_ && lock_.is_for(Work::kRepair) && !down_.empty();
  const auto tell_repair = [&](const std::string& waits_for) {
    out.doing.push_back(
        repair_.only_restarts()
            ? Activity{"restarting this node's frozen PostgreSQL", waits_for}
            : Activity{activity_of(Work::kRepair), waits_for, {}, Activity::Kind::kRepair});
  };
  if (repairs || jobs_.contains(Work::kRepair))
    tell_repair(repairs ? "" : jobs_.at(Work::kRepair).waits_for);
  for (const auto& [work, job] : jobs_) {
    const auto kind =
        work == Work::kRestart && job.begun() ? Activity::Kind::kRestart : Activity::Kind::kOther;
    if (work != Work::kRepair && work != Work::kPlacement)
      out.doing.push_back({activity_of(work), job.waits_for, {}, kind});
    if (job.ordered)
      out.order->text = "Waiting for " + job.waits_for + ".";
  }
  // A move shows until the old primary is back, so that the journal, which looks once a second,
  // cannot miss it.
  const auto move = jobs_.find(Work::kPlacement);
  if (has_lock_ && lock_.is_for(Work::kPlacement) && !down_.empty() && !move_reason_.empty()) {
    out.doing.push_back({move_reason_, "", {}, Activity::Kind::kMove, "", move_reason_});
  } else if (move != jobs_.end()) {
    out.doing.push_back({activity_of(Work::kPlacement) + (" to " + move->second.successor),
                         move->second.waits_for});
  }
  placement_.describe(out);
}

}  // namespace fluxpg::supervisor
