#include "supervisor/core/agent/agent.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/core/agent/parts.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kHeartbeat = milliseconds(500);
constexpr Duration kCalmHeartbeat = seconds(1);
constexpr Duration kUpkeepEvery = seconds(1);
constexpr Duration kUpkeepMayBeEarly = milliseconds(100);  // that spares it a step of its own

constexpr Duration kNewRowAppearsWithin = seconds(30);

// A new node means a new row, and perhaps more instances. The voters should not wait a minute for
// either.
bool has_new_node(const Now& now, const Observation& observed) {
  const auto is_new = [&now](const auto& other) {
    const gossip::MemberView& node = other.second;
    return node.state == gossip::State::kAlive && now.boot - node.since < kNewRowAppearsWithin &&
           !node.info.member && standing_of(node.info) == Standing::kEligible;
  };
  return observed.view.own_is_voter() && std::ranges::any_of(observed.gossip.members(), is_new);
}

}  // namespace

Agent::Impl::Impl(AgentConfig config, const Signing& signing, NodeState state, const Now& now)
    : config_(std::move(config)),
      state_(std::move(state)),
      out_(state_, config_.seed),
      observer_(config_, signing, state_, Announcement::first(config_, signing.id(), state_),
                out_.random().next(), now),
      view_(signing.id()) {}

bool Agent::Impl::only_watches() const {
  return !config_.damage.empty();
}

// True if the failover must hear of it now.
bool Agent::Impl::judge(const Now& now) {
  const auto verdict = judge_.verdict(now.boot, config_.sick_after, out_);
  return verdict && database_.failover().handle(now, *verdict);
}

// Each part may rely on what those before it have concluded in the same step. Their actions keep
// this order, too.
void Agent::Impl::step(const Now& now) {
  next_step_ = now.boot + heartbeat(observer_.observed(now));
  if (!announcement_.was_made())
    observer_.take(now, PeerCache::seeds(now, observer_.observed(now)), out_);
  peers_.tick(now, observer_.observed(now), out_);
  observer_.look(now, out_);
  const Observation observed = observer_.observed(now);

  // 1. The view, and the clients' route. It comes first, because clients wait for it, and a later
  //    action may wait for the disk.
  look_around(now, observed);
  database_.failover().note_route(now, upkeep_.route(now, observed));

  // 2. What this node is fit for. All roles depend on it.
  if (observed.host_known && !only_watches())
    tend_standing(now, observed);
  awaits_list_ = observer_.has_silent_voter() || has_new_node(now, observed) ||
                 eligibility_.awaits_list(now, observed) ||
                 database_.failover().departures().awaits_list() || recovery_.is_stranded() ||
                 database_.standby_wait().awaits_list();
  relay_.tick(now, observed, awaits_list_, out_);
  awaits_list_ = awaits_list_ || relay_.awaits_list();

  // 3. What must go down. The parts that start etcd and Patroni must know that.
  tend_planned_work(now, observed);

  // 4. Which cluster this node belongs to.
  if (!only_watches())
    tend_own_etcd(now, observed);

  // 5. The others hear of all that before this node asks them for anything.
  announce(now, observed);
  observer_.ask_others(now, out_);
  if (only_watches())
    return;

  // 6. The cluster's members. That settles who is the remover, which the rest needs.
  members_.tick(now, observed, out_);
  send_probes(now);
  pause_.tick(now, observed, out_);
  maintenance_.run(now, observed, members_.lease().held(), out_);
  database_.tick(now, observed, members_.lease().held(), out_);
}

void Agent::Impl::look_around(const Now& now, const Observation& observed) {
  const bool has_voters = observed.view.has_list() || !state_.voters().empty();
  const bool is_founding =
      !has_voters &&
      std::ranges::contains(bootstrap_.doing(), Activity::Kind::kFounding, &Activity::kind);
  view_.meet(cluster_of(observed), nodes_of(observed), is_founding);
  view_.note_own_etcd(observed.view.own_answers(now));
  view_.read_leader(database_.failover().ready() ? &database_.cluster() : nullptr,
                    observed.view.list_is_current(now));
  if (now.boot + kUpkeepMayBeEarly < next_upkeep_)
    return;
  next_upkeep_ = now.boot + kUpkeepEvery;
  upkeep_.tick(now, observed);
  for (const NodeView& node : view_.nodes()) {
    if (view_.measures_database() && !node.endpoint.address.empty() &&
        judge_.needs_opinion(now.boot, node))
      out_.push(AskOpinion{node.id, node.name, node.endpoint.address});
  }
}

// Each part that wants a node down asks before work_.tick(), which lets one go at a time.
void Agent::Impl::tend_planned_work(const Now& now, const Observation& observed) {
  if (observed.host_known && !only_watches())
    leave_.tick(now, observed, work_.answer_to_leave(), out_);
  if (!only_watches())
    tend_upgrade(now, observed);
  work_.look_after_node(now, observed, database_.patroni_is_silent(observed), out_);
  work_.placement().tick(now, observed, database_.cluster(), out_);
  work_.tick(now, observed, leave_.asks_maintenance(), out_);
  upkeep_.publish(now, work_.report());
  sound_.tick(now, work_.repair().needs_sound_copy() || upkeep_.needs_sound_copy(), out_);
}

// A bootstrap or a recovery may give this node another cluster, so etcd runs after both.
void Agent::Impl::tend_own_etcd(const Now& now, const Observation& observed) {
  recovery_.remember_voters(now, observed, out_);
  announcement_.set_remains(recovery_.remains());
  if (!observed.host_known || state_.left())
    return;
  announce(now, observed);  // a bootstrap relies on what this node says about its own disk
  bootstrap_.tick(now, observed, out_);
  bootstrap_.commit(now, observed, out_);
  first_database_.tick(now, observed, bootstrap_.lacks_database(), out_);
  observer_.look_at_repository(now, first_database_.needs_look() || recovery_.is_stranded(), out_);
  announcement_.set_order_for_new_database(first_database_.has_order());
  if (observer_.starts_new_cluster())
    forget_cluster();
  if (recovery_.tick(now, observed, database_.cluster(), out_))
    forget_cluster();
  const bool stays_down = recovery_.keeps_etcd_down(state_) || work_.repair().keeps_etcd_down(now);
  etcd_.run(now, observed, stays_down, observer_.is_copy(), out_);
}

void Agent::Impl::tend_standing(const Now& now, const Observation& observed) {
  eligibility_.tick(now, observed);
  const Standing standing = eligibility_.standing();
  if (standing != observed.standing(observed.self()))
    out_.info(std::string("this node's standing is now: ") + to_text(standing));
  unreachable_leader_.tick(now, observed, out_);
  step_down_.tick(now, observed, members_, eligibility_.must_hand_over(now), out_);
  announcement_.set_roles(
      {static_cast<std::uint32_t>(standing), step_down_.consents(), eligibility_.unreached()});
  work_.follow_standing(eligibility_.must_hand_over(now));
  const health::Report* own = view_.report_of(observed.self());
  database_.note_streaming(now, observed, own != nullptr && own->streams, out_);
}

// Comes before the other parts that care for PostgreSQL, because it tells them what is down on
// purpose.
void Agent::Impl::tend_upgrade(const Now& now, const Observation& observed) {
  if (auto lock = work_.lock_for_upgrade())
    upgrade_.take(now, observed, std::move(*lock), out_);
  upgrade_.tick(now, observed, database_.cluster(), out_);
  if (upgrade_.report())  // a restarted daemon must not withdraw its last one before it knows more
    upkeep_.publish(now, upgrade_.report());
  const bool database_has_changed =
      database_.cluster().database_revision > observed.view.database_revision();
  if (upgrade_.doubts_database() || database_has_changed)
    observer_.view().doubt_database();
  work_.follow_upgrade(upgrade_.own_stage());
  judge_.excuse_primary(upgrade_.pauses_cluster());
  database_.hold_patroni(upgrade_.holds_patroni(observed));
  if (upgrade_.pauses_cluster() || upgrade_.holds_patroni(observed))
    work_.repair().rest(now);
}

TimePoint Agent::Impl::step_due() const {
  const TimePoint due = std::min({next_step_, next_upkeep_, observer_.next_look(),
                                  work_.next_deadline(), upkeep_.next_deadline()});
  if (only_watches())
    return due;
  return std::min({due, members_.next_deadline(), database_.failover().next_deadline()});
}

// While all voters live and nothing is under way, a step mostly finds that nothing has changed.
Duration Agent::Impl::heartbeat(const Observation& observed) const {
  const EtcdView& view = observed.view;
  const bool decided = view.record() && view.record()->open();
  const bool calm = state_.cluster() && !observer_.has_silent_voter() && view.remover() && !decided;
  return calm && observed.host.etcd.state == Process::State::kRunning ? kCalmHeartbeat : kHeartbeat;
}

void Agent::Impl::announce(const Now& now, const Observation& observed) {
  const bool must_ask = only_watches() || recovery_.must_ask_before_start(now, observed);
  if (const gossip::NodeInfo* news = announcement_.update(now, observed, must_ask))
    observer_.take(now, *news, out_);
}

void Agent::Impl::send_probes(const Now& now) {
  for (const gossip::ProbeNow& probe : out_.take_probes())
    observer_.take(now, probe, out_);
}

// Everything that was known, held or under way in the old cluster is dropped at once.
void Agent::Impl::forget_cluster() {
  observer_.forget_cluster();
  members_ = {};
  maintenance_ = {};
  work_.forget_cluster();
  database_.forget_cluster();
  upgrade_.forget_cluster();
  out_.forget();
}

Agent::Agent(AgentConfig config, const Signing& signing, NodeState state, const Now& now)
    : impl_(std::make_unique<Impl>(std::move(config), signing, std::move(state), now)) {}
Agent::~Agent() = default;
Agent::Agent(Agent&&) noexcept = default;
Agent& Agent::operator=(Agent&&) noexcept = default;
Actions Agent::handle(const Now& now, const Input& input) {
  return impl_->handle(now, input);
}
TimePoint Agent::next_deadline() const {
  return impl_->next_deadline();
}
NodeStatus Agent::snapshot(const Now& now) const {
  return impl_->snapshot(now);
}
const ClusterView& Agent::view() const {
  return impl_->view();
}
bool Agent::awaits_list() const {
  return impl_->awaits_list();
}
bool Agent::stopped() const {
  return impl_->stopped();
}

}  // namespace fluxpg::supervisor
