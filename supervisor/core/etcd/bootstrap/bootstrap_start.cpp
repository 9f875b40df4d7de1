// A bootstrap plan from the start of its etcd until it is committed or abandoned.
#include <algorithm>

#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"
#include "supervisor/core/etcd/bootstrap/postgres_copies.hpp"
#include "supervisor/core/interface/life_cycle.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"
#include "supervisor/core/report/bootstrap.hpp"

namespace fluxpg::supervisor {

using verdict::Founder;
using verdict::FoundingPlan;
using verdict::FoundingStart;

namespace {
constexpr Duration kResendStart = seconds(1);
constexpr Duration kFoundersHeardWithin = seconds(6);  // after the start of this daemon

// True if a running cluster was created by this node's plan.
bool is_committed(const Observation& observed) {
  const auto others = observed.with_etcd();
  const auto is_ours = [&](const gossip::NodeInfo* info) {
    return info->founding_token == observed.state.plan()->token;
  };
  return std::ranges::any_of(others, is_ours);
}
}  // namespace

// This node may have been cut off while its plan was replaced, or while an operator recovered
// another founder.
bool Bootstrap::plan_is_replaced(const Observation& observed) {
  const auto others = observed.with_etcd();
  const auto knows = [](const gossip::NodeInfo* info) { return !info->founding_token.empty(); };
  return std::ranges::any_of(others, knows) && !is_committed(observed);
}

// Another cluster runs, and nobody but this node could commit the plan.
bool Bootstrap::gives_way(const Observation& observed) {
  return observed.state.plan()->founders.size() == 1 && plan_is_replaced(observed);
}

bool Bootstrap::was_evicted(const Now& now, const Observation& observed) {
  const EtcdView& view = observed.view;
  if (!view.list_is_current(now) || !view.founded() ||
      view.founded()->token != observed.state.plan()->token)
    return false;
  const etcd::Member* seat = view.find_by_peer_url(observed.own_etcd().peer_url);
  return seat == nullptr || seat->learner;
}

void Bootstrap::take(const Now& now, const Observation& observed, const FoundingStart& start,
                     Effects& out) {
  const auto* promised = observed.state.as<life::Promised>();
  if (!observed.has_no_etcd_data() || promised == nullptr ||
      promised->plan.round != start.plan.round || promised->plan.token != start.plan.token)
    return;
  if (start.plan.token == observed.state.abandoned_token)
    return;
  const auto mine = [&observed](const Founder& founder) { return founder.node == observed.self(); };
  if (std::ranges::none_of(start.plan.founders, mine))
    return;
  const gossip::NodeInfo* leader =
      promised->plan.database ? observed.info(promised->plan.database->node) : nullptr;
  if (!agrees(observed.gossip.self(), promised->plan, leader)) {
    return out.warn(
        "bootstrap round " + std::to_string(start.plan.round) +
        " is not started here: the PostgreSQL data on this node's disk is not as it was promised");
  }
  promised_at_ = now.boot;
  out.become(start_bootstrap(observed.state));
  out.info("starting etcd as a founder of round " + std::to_string(start.plan.round));
}

void Bootstrap::commit(const Now& now, const Observation& observed, Effects& out) {
  const EtcdView& view = observed.view;
  const auto* bootstrapping = observed.state.as<life::Bootstrapping>();
  if (bootstrapping == nullptr || now.boot < commit_at_ || gives_way(observed))
    return;
  if (!view.own_has_leader(now) || view.own()->leader != view.own()->header.member)
    return;
  if (!view.list_is_current(now) || !view.founded_read() || view.founded())
    return;
  const FoundingPlan& plan = bootstrapping->plan;
  const std::string& app = observed.config.app;
  const record::Founded founded{plan.token,    view.list().header.cluster, plan.round,
                                plan.founders, unix_ms(now.wall),          plan.database};
  etcd::Txn txn{{{etcd::Compare::What::kCreateRevision, record::founded_key(app), 0}},
                {etcd::Put{record::founded_key(app), record::to_json(founded), {}}}};
  for (const Founder& founder : plan.founders) {
    const etcd::Member* member = view.find_by_peer_url(founder.peer_url);
    if (member == nullptr)
      return;
    const record::Binding binding{member->id, founder.node, founder.name,
                                  observed.address_of(founder.node)};
    txn.writes.push_back(
        etcd::Put{record::node_key(app, member->id), record::to_json(binding), {}});
  }
  // This key must exist before any Patroni starts. Without it Patroni would write its own, or
  // create a new database.
  if (plan.database) {
    txn.writes.push_back(
        etcd::Put{record::patroni_initialize_key(app), plan.database->system_id, {}});
  }
  // A kept database is not set up again. It still gets the key, because a missing key would mean
  // that an operator has ended the set-up.
  const record::SetupProgress setup{plan.database.has_value(), {}};
  txn.writes.push_back(etcd::Put{record::setup_key(app), record::to_json(setup), {}});
  commit_at_ = now.boot + seconds(3);
  out.ask_own(ViewChange{}, std::move(txn), seconds(3));
}

// A founder may have missed the start and still wait with an empty disk. etcd counts it as a voter
// from the beginning. If another voter is lost meanwhile, only this founder can complete the
// majority.
void Bootstrap::start_late_founders(const Now& now, const Observation& observed, Effects& out) {
  const FoundingPlan* const plan = observed.state.plan();
  if (plan == nullptr || now.boot < resend_at_ || !observed.view.own_answers(now))
    return;
  resend_at_ = now.boot + kResendStart;
  for (const KnownVoter& voter : known_voters(observed)) {
    const gossip::NodeInfo* info = observed.info(voter.node);
    const bool late =
        observed.alive(voter.node) && info->founding_token == plan->token && !info->cluster &&
        (info->data == gossip::DataState::kFresh || info->data == gossip::DataState::kOnlyPostgres);
    if (late)
      out.push(Send{info->gossip_endpoint(), FoundingStart{*plan}});
  }
}

// True if another founder came back recently. Its etcd may complete the quorum and commit the plan.
bool Bootstrap::founder_is_back(const Now& now, const Observation& observed) {
  if (observed.state.plan() == nullptr)
    return false;
  return std::ranges::any_of(observed.state.plan()->founders, [&](const Founder& founder) {
    const gossip::MemberView* heard = observed.heard(founder.node);
    return heard != nullptr && observed.alive(founder.node) &&
           now.boot - heard->since < observed.config.rules.founding_patience;
  });
}

// True if the plan had its time and its etcd has no leader. With a leader, another founder may
// commit the plan at any moment.
bool Bootstrap::may_abandon(const Now& now, const Observation& observed) const {
  const bool awake = now.boot - last_tick_ <= kSlept;
  return awake && promised_at_ != TimePoint{} &&
         now.boot - promised_at_ >= observed.config.rules.founding_patience &&
         (!observed.view.own_has_leader(now) || gives_way(observed)) &&
         !founder_is_back(now, observed);
}

// Saves the decision before etcd is stopped. If that etcd started again with an empty disk, it
// would have forgotten its votes.
void Bootstrap::give_up(const Now& now, const Observation& observed, const std::string& why,
                        Effects& out) {
  set_aside_at_ = now.boot + kSetAsideTakes;
  out.become(abandon_bootstrap(observed.state));
  out.push(StopEtcd{why});
}

void Bootstrap::set_aside(const Now& now, const Observation& observed, Effects& out) {
  doing_.push_back(report::activity_of(*observed.state.plan(), {RoundWait::Kind::kEtcdToStop}));
  // The other founders may have committed the plan after all. Then this node keeps its part of the
  // cluster.
  if (observed.host.etcd_data && is_committed(observed) && !was_evicted(now, observed)) {
    out.become(resume_bootstrap(observed.state));
    return out.info("bootstrap round " + std::to_string(observed.state.plan()->round) +
                    " was committed after all: this node keeps its part of it");
  }
  const bool down = observed.host.etcd.is_down();
  const bool others_unheard = now.boot - observed.started < kFoundersHeardWithin;
  if (now.boot < set_aside_at_ || (down && observed.host.etcd_data && others_unheard))
    return;
  set_aside_at_ = now.boot + kSetAsideTakes;
  if (!down) {
    out.push(StopEtcd{"its bootstrap plan was abandoned"});
  } else if (observed.host.etcd_data) {
    out.push(ArchiveEtcdData{ArchiveEtcdData::Why::kFoundingPlanGivenUp});
  } else {
    out.become(finish_abandoning(observed.state));
  }
}

}  // namespace fluxpg::supervisor
