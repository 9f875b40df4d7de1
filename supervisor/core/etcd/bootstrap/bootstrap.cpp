#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "supervisor/core/etcd/bootstrap/postgres_copies.hpp"
#include "supervisor/core/interface/life_cycle.hpp"
#include "supervisor/core/interface/quorum.hpp"
#include "supervisor/core/report/bootstrap.hpp"

namespace fluxpg::supervisor {

using gossip::DataState;
using verdict::Founder;
using verdict::FoundingPlan;
using verdict::FoundingPromise;
using verdict::FoundingStart;

namespace {

constexpr Duration kResendPlan = seconds(1);
constexpr Duration kStopAgain = seconds(30);

bool has_promised(const NodeState& state, std::uint64_t round, const std::string& token) {
  return state.plan() != nullptr && state.plan()->round == round && state.plan()->token == token;
}

}  // namespace

void Bootstrap::tick(const Now& now, const Observation& observed, Effects& out) {
  const NodeState& state = observed.state;
  doing_.clear();
  lacks_database_ = false;
  if (state.cluster())
    return start_late_founders(now, observed, out);
  if (!observed.has_no_etcd_data())
    return;
  // The timer of the plan starts again after a restart, and after a time in which this process was
  // stopped, perhaps together with its etcd.
  const bool slept = now.boot - std::exchange(last_tick_, now.boot) > kSlept;
  if (state.plan() != nullptr && (promised_at_ == TimePoint{} || slept))
    promised_at_ = now.boot;
  if (state.is<life::Abandoning>())
    return set_aside(now, observed, out);
  if (state.is<life::Bootstrapping>()) {
    repeat_start(now, observed, out);
    if (!may_abandon(now, observed))
      return;
    if (plan_is_replaced(observed))
      return give_up(now, observed, "a cluster was founded by another plan, or recovered", out);
  }
  // A node without a vote comes here for as long as it runs, and the cluster that it reads is doubt
  // enough.
  const bool reads_a_cluster = observed.view.founded() && observed.view.list_is_current(now) &&
                               !observed.with_etcd().empty();
  if (reads_a_cluster) {
    ready_since_ = kNever;
    return;
  }
  const std::vector<Doubt> doubts = bootstrap_doubts(now, observed, without_);
  doing_ = report::activities_of(doubts);
  lacks_database_ = founders_lack_database(now, observed, without_);
  if (!doubts.empty()) {
    ready_since_ = kNever;
    return stop_postgres(now, observed, out);
  }
  ready_since_ = std::min(ready_since_, now.boot);
  advance(now, observed, out);
}

void Bootstrap::repeat_start(const Now& now, const Observation& observed, Effects& out) {
  doing_.push_back(report::activity_of(*observed.state.plan(), {RoundWait::Kind::kCommit}));
  if (!proposing_)
    return;
  if (now.boot >= resend_at_)
    send_plan(observed, out);
  resend_at_ = std::max(resend_at_, now.boot + kResendPlan);
}

// A promised plan gets its time. Without one, or after that time, the best node proposes another.
void Bootstrap::advance(const Now& now, const Observation& observed, Effects& out) {
  const Candidates candidates = bootstrap_candidates(observed, without_);
  if (plan_has_time(now, observed, candidates)) {
    if (proposing_)
      return collect_promises(now, observed, out);
    return doing_.push_back(report::activity_of(*observed.state.plan(), {RoundWait::Kind::kStart}));
  }
  if (const auto other = earlier_proposer(now, observed, candidates))
    return doing_.push_back(report::activity_of(*other));
  propose(now, observed, out);
}

bool Bootstrap::plan_has_time(const Now& now, const Observation& observed,
                              const Candidates& candidates) const {
  const FoundingPlan* const plan = observed.state.plan();
  if (plan == nullptr || promised_at_ == TimePoint{})
    return false;
  // A node's data has changed since this node proposed, so the others would refuse the plan.
  const bool is_outdated = proposing_ && plan->database != copies_among(candidates).furthest;
  return now.boot - promised_at_ < observed.config.rules.founding_patience && !is_outdated;
}

void Bootstrap::collect_promises(const Now& now, const Observation& observed, Effects& out) {
  CHECK(proposing_ && promises_.contains(observed.self()));
  const FoundingPlan& plan = *observed.state.plan();
  if (enough_promises(observed))
    return take(now, observed, FoundingStart{plan}, out);
  if (now.boot >= resend_at_) {
    send_plan(observed, out);
    resend_at_ = now.boot + kResendPlan;
  }
  doing_.push_back(report::activity_of(plan, {RoundWait::Kind::kPromises, promises_.size()}));
  for (const auto& [node, why] : refusals_)
    doing_.push_back({"promise of " + observed.name_of(node), why});
}

// The proposer becomes a founder. So it is the node whose database is kept, or else one that Flux
// will not remove. Equal nodes wait in the order of their ids, so that their rounds do not collide.
std::optional<EarlierProposer> Bootstrap::earlier_proposer(const Now& now,
                                                           const Observation& observed,
                                                           const Candidates& candidates) const {
  using Kind = EarlierProposer::Kind;
  if (const auto furthest = copies_among(candidates).furthest) {
    if (furthest->node == observed.self())
      return std::nullopt;
    return EarlierProposer{Kind::kHasFurthestCopy, observed.name_of(furthest->node)};
  }
  if (observed.standing(observed.self()) > standing_of(*candidates.front()))
    return EarlierProposer{Kind::kIsNotSurplus};
  const auto rank =
      std::ranges::find(candidates, observed.self(), &gossip::NodeInfo::id) - candidates.begin();
  if (now.boot < ready_since_ + observed.config.rules.founding_step * rank)
    return EarlierProposer{Kind::kHasLowerId};
  return std::nullopt;
}

// Stops PostgreSQL, because the end of its log is only known and stable while it is stopped.
// Without etcd it accepts no writes anyway.
void Bootstrap::stop_postgres(const Now& now, const Observation& observed, Effects& out) {
  if (!observed.host.patroni.is_up() || observed.gossip.self().data != DataState::kOnlyPostgres ||
      now.boot < stop_at_)
    return;
  if (!doubts_about_nodes(now, observed, without_).empty())
    return;
  stop_at_ = now.boot + kStopAgain;
  out.push(
      StopPatroni{"etcd's data is gone everywhere, and a cluster is founded over that of "
                  "PostgreSQL: how far it goes is looked at"});
}

void Bootstrap::propose(const Now& now, const Observation& observed, Effects& out) {
  if (observed.state.is<life::Bootstrapping>()) {
    return give_up(now, observed, "its bootstrap plan was not committed", out);
  }
  const auto candidates = bootstrap_candidates(observed, without_);
  FoundingPlan plan;
  plan.round = std::max(highest_round_,
                        observed.state.plan() == nullptr ? 0 : observed.state.plan()->round) +
               1;
  plan.proposer = observed.self();
  plan.token = to_text(out.random().nonce());
  plan.counted = count_nodes(now, observed, without_);
  plan.database = copies_among(candidates).furthest;
  const bool all_stay = observed.config.listing.from_nodes;
  const std::size_t wanted = wanted_voters(observed.config.rules.target_voters,
                                           all_stay ? plan.counted : observed.instances);
  std::size_t founders = std::min(wanted, candidates.size());
  if (founders % 2 == 0)
    --founders;
  // The proposer is always a founder of its own plan.
  plan.founders.push_back(
      {observed.self(), observed.config.name, observed.peer_url(observed.gossip.self())});
  for (const gossip::NodeInfo* info : candidates) {
    if (plan.founders.size() < founders && info->id != observed.self())
      plan.founders.push_back({info->id, info->name, observed.peer_url(*info)});
  }
  std::ranges::sort(plan.founders,
                    [](const Founder& a, const Founder& b) { return a.node < b.node; });
  highest_round_ = plan.round;
  proposing_ = true;
  promises_ = {observed.self()};
  refusals_.clear();
  promised_at_ = now.boot;
  out.become(promise_bootstrap(observed.state, plan));
  out.info("proposing to bootstrap a cluster: round " + std::to_string(plan.round) + ", " +
               std::to_string(plan.founders.size()) + " founders" +
               (plan.database ? ", keeping database " + plan.database->system_id : ""),
           Say::Event::kFoundingProposed);
  resend_at_ = now.boot + kResendPlan;
  send_plan(observed, out);
}

// The founders may be fewer than half of the nodes. So each node that could create another cluster
// must promise, founder or not.
bool Bootstrap::enough_promises(const Observation& observed) const {
  const FoundingPlan& plan = *observed.state.plan();
  const auto promised = [this](const NodeId& node) { return promises_.count(node) > 0; };
  const auto candidates = bootstrap_candidates(observed, without_);
  const bool most_have = promises_.size() * 2 > plan.counted;
  const bool founders_have = std::ranges::all_of(plan.founders, promised, &Founder::node);
  const bool candidates_have = std::ranges::all_of(candidates, promised, &gossip::NodeInfo::id);
  return most_have && founders_have && candidates_have;
}

// Sends the plan until all nodes have promised it. Then sends the start until the plan is
// committed.
void Bootstrap::send_plan(const Observation& observed, Effects& out) const {
  const FoundingPlan& plan = *observed.state.plan();
  if (observed.state.started_plan() != nullptr) {
    for (const Founder& founder : plan.founders) {
      const gossip::NodeInfo* info = observed.info(founder.node);
      if (founder.node != observed.self() && info != nullptr)
        out.push(Send{info->gossip_endpoint(), FoundingStart{plan}});
    }
    return;
  }
  for (const gossip::NodeInfo* info : bootstrap_candidates(observed, without_)) {
    if (promises_.count(info->id) == 0)
      out.push(Send{info->gossip_endpoint(), plan});
  }
}

// Each node checks for itself all that the proposer has checked, because their views can differ.
std::optional<PlanRefusal> Bootstrap::refusal(const Now& now, const Observation& observed,
                                              const FoundingPlan& plan) const {
  const NodeState& state = observed.state;
  if (!observed.has_no_etcd_data() || state.cluster())
    return plan_refusal::HoldsData{};
  const PostgresCopies copies = copies_among(bootstrap_candidates(observed, without_));
  if (copies.furthest != plan.database) {
    if (!copies.doubts.empty())
      return plan_refusal::HasDoubt{copies.doubts.front()};
    if (!copies.furthest)
      return plan_refusal::KnowsNoCopy{plan.database->system_id};
    return plan_refusal::KnowsOtherCopy{observed.name_of(copies.furthest->node),
                                        copies.furthest->system_id};
  }
  // Its etcd would start again with an empty disk, and could vote twice.
  if (plan.token == state.abandoned_token)
    return plan_refusal::HasGivenItUp{};
  if (has_promised(state, plan.round, plan.token))
    return std::nullopt;
  if (state.plan() != nullptr && state.plan()->round >= plan.round)
    return plan_refusal::HasPromised{state.plan()->round};
  // More than half of the plan's nodes might not be more than half of all.
  const std::uint32_t counted = count_nodes(now, observed, without_);
  if (counted > plan.counted)
    return plan_refusal::CountsMore{counted, plan.counted};
  if (const std::vector<Doubt> doubts = bootstrap_doubts(now, observed, without_); !doubts.empty())
    return plan_refusal::HasDoubt{doubts.front()};
  // That etcd could still commit the earlier plan.
  if (state.started_plan() != nullptr)
    return plan_refusal::EarlierPlanRuns{};
  return std::nullopt;
}

void Bootstrap::take(const Now& now, const Observation& observed, const FoundingPlan& plan,
                     gossip::Route route, Effects& out) {
  highest_round_ = std::max(highest_round_, plan.round);
  if (const std::optional<PlanRefusal> why = refusal(now, observed, plan)) {
    const bool blocks_it = std::holds_alternative<plan_refusal::EarlierPlanRuns>(*why);
    if (blocks_it && observed.state.is<life::Bootstrapping>() && may_abandon(now, observed))
      give_up(now, observed, "a higher bootstrap round replaces its plan, which was not committed",
              out);
    return out.push(Send{route, FoundingPromise{plan.round, plan.token, observed.self(), false,
                                                report::words(*why)}});
  }
  if (!has_promised(observed.state, plan.round, plan.token)) {
    proposing_ = false;
    promised_at_ = now.boot;
    out.become(promise_bootstrap(observed.state, plan));
    out.info("promised bootstrap round " + std::to_string(plan.round) + " of " +
                 observed.name_of(plan.proposer),
             Say::Event::kFoundingPromised);
  }
  out.push(Send{route, FoundingPromise{plan.round, plan.token, observed.self(), true, ""}});
}

// Only a new promise makes this node send the plan again at once. If repeated promises did so too,
// the exchange would never end.
void Bootstrap::take(const FoundingPromise& promise, const NodeState& state) {
  if (!proposing_ || !has_promised(state, promise.round, promise.token))
    return;
  if (promise.promised) {
    if (promises_.insert(promise.node).second)
      resend_at_ = TimePoint{};
    refusals_.erase(promise.node);
  } else {
    refusals_[promise.node] = promise.reason;
  }
}

}  // namespace fluxpg::supervisor
