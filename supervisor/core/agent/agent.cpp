#include "supervisor/core/agent/agent.hpp"

#include <algorithm>
#include <concepts>
#include <utility>

#include "supervisor/core/agent/announcement.hpp"
#include "supervisor/core/agent/peer_cache.hpp"
#include "supervisor/core/agent/status.hpp"
#include "supervisor/core/etcd/member/etcd_maintenance.hpp"
#include "supervisor/core/etcd/member/unreachable_leader.hpp"
#include "supervisor/core/etcd/membership/step_down.hpp"
#include "supervisor/core/observation/eligibility.hpp"
#include "supervisor/core/observation/list_relay.hpp"
#include "supervisor/core/postgres/repair/room_keeper.hpp"
#include "supervisor/core/postgres/repair/way_back.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kHeartbeat = milliseconds(500);
constexpr Duration kCalmHeartbeat = seconds(1);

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

template <class Tag, class... Tags>
concept OneOf = (std::same_as<Tag, Tags> || ...);
}  // namespace

class Agent::Impl {
 public:
  Impl(AgentConfig config, const Signing& signing, NodeState state, const Now& now);

  Actions handle(const Now& now, const Input& input);
  TimePoint next_deadline() const { return std::min(step_due(), observer_.next_tick()); }
  NodeStatus snapshot(const Now& now) const;
  const health::ClusterView& vitals() const { return judge_.view(); }
  bool awaits_list() const { return awaits_list_; }
  bool stopped() const { return announcement_.says_that_it_stops(); }

 private:
  // Records what the input says. True if that is news, so that a step is due.
  bool take(const Now& now, const Tick&) { return observer_.take(now, gossip::Tick{}, out_); }
  bool take(const Now& now, const MessageReceived& input);
  bool take(const Now& now, const ConnectionLost& input) {
    recovery_.take(now, observer_.observed(now), input);
    return observer_.take(now, gossip::ConnectionLost{input.endpoint, input.refused}, out_), true;
  }
  bool take(const Now& now, const ListingAnswered& input);
  bool take_list(const Now& now, const discovery::Answer& answer);
  bool take(const Now& now, const InstancesKnown& input) { return observer_.take(now, input); }
  bool take(const Now& now, const EtcdReplied& input);
  bool take(const Now&, const HostStatus& input) { return observer_.take(input, out_); }
  bool take(const Now&, const PortsSeen& input) { return eligibility_.take(input), true; }
  bool take(const Now&, const PostgresSeen& input) { return observer_.take(input); }
  bool take(const Now& now, const PostgresReplied& input) {
    recovery_.take(input), database_.take(now, input);
    return work_.take(now, observer_.observed(now), input, out_), true;
  }
  bool take(const Now& now, const EtcdRestored& input);
  bool take(const Now& now, const OperatorCommand& input);
  bool take(const Now&, const StopRequested& input) { return observer_.take(input), true; }
  bool take(const Now& now, const PatroniAnswered& input) {
    return work_.take(now, input, out_), true;
  }
  bool take(const Now& now, const OneOf<WorkOrdered, WorkWanted> auto& input) {
    return work_.take(now, input), true;
  }
  bool take(const Now& now, const WalReceiverEnded& input) {
    return database_.take(now, input, out_), true;
  }
  bool take(const Now& now, const VitalsHeard& input) { return judge_.take(input), judge(now); }
  bool take(const Now& now, const OpinionHeard& input) {
    return judge_.take(now, input), judge(now);
  }
  bool take(const Now&, const SetupSeen& input) { return database_.take(input), true; }
  bool take(const Now& now, const SetupStepEnded& input) {
    return database_.take(now, input), true;
  }
  bool take(const Now& now, const ReplicaSeen& input) {
    return work_.repair().take(now, input), true;
  }
  bool take(const Now&, const DataSeen& input) { return work_.repair().take(input); }
  bool take(const Now&, const DatabaseSetAside&);
  bool take(const Now& now, const DiskSeen& input) {
    return room_.take(now, observer_.observed(now).self(), input, out_), false;
  }
  bool take(const Now& now, const WalFreed& input) { return room_.take(now, input), false; }
  bool take(const Now& now, const WaysBackSeen& input) {
    // No write waits for room then, and an attempt that fills the disk frees it again.
    if (upgrade_.pauses_cluster())
      return false;
    for (const WayBack way : ways_back_.take(now.boot, observer_.observed(now).self(), input))
      out_.push(GiveUpWayBack{way});
    return false;
  }
  bool take(const Now&, const OneOf<PlacementHeard, SessionsSeen> auto& input) {
    return work_.placement().take(input), false;
  }
  bool take(const Now&, const PostgresSettingsChecked& input) {
    return observer_.take(input, out_), true;
  }
  bool take(const Now&, const OneOf<UpgradeDiskSeen, UpgradeHeard> auto& input) {
    return upgrade_.take(input);
  }
  bool take(const Now& now, const RepositorySeen& input) {
    return observer_.take(now, input), true;
  }
  bool take(const Now& now, const CopySeen& input) { return recovery_.take(now, input), true; }
  bool take(const Now&, const AppSeen& input) { return observer_.take(input); }
  bool take(const Now&, const UpgradeOrdered& input) { return upgrade_.take(input), true; }
  bool take(const Now& now, const UpgradeStepEnded& input) {
    return upgrade_.take(now, observer_.observed(now), input, out_), true;
  }

  // Hands an answer of etcd to the part that asked. True if a step is due.
  bool deliver(ViewStep tag, const EtcdReply& reply) {
    return observer_.take(reply.now, tag, reply.result, out_);
  }
  // note_life() has used the answer.
  bool deliver(SilentVoterStatus, const EtcdReply&) { return false; }
  bool deliver(ViewChange, const EtcdReply&) { return observer_.view().refresh_soon(), true; }
  bool deliver(ChangeStep tag, const EtcdReply& reply) {
    return members_.take(tag, reply, observer_.view(), out_), true;
  }
  bool deliver(OneOf<LeaseStep, VoteRequest, RelayRequest, LearnerStatus> auto tag,
               const EtcdReply& reply) {
    return members_.take(tag, reply, out_), true;
  }
  bool deliver(OneOf<SurvivorStatus, RestoreCommit, LookupRead> auto tag, const EtcdReply& reply) {
    if (recovery_.take(tag, reply, out_))
      forget_cluster();
    return true;
  }
  bool deliver(LockStep tag, const EtcdReply& reply) { return work_.take(tag, reply, out_), true; }
  bool deliver(UpgradeWrite tag, const EtcdReply& reply) {
    return upgrade_.take(tag, reply, out_), true;
  }
  bool deliver(CooldownStep tag, const EtcdReply& reply) {
    return work_.placement().cooldown().take(tag, reply), false;
  }
  bool deliver(MaintenanceStep tag, const EtcdReply& reply) {
    return maintenance_.handle(reply.now, reply.observed, tag, reply.result, out_), true;
  }
  bool deliver(OneOf<DefaultsStep, SetupProgressStep, FailoverStep, PrimaryStatus> auto tag,
               const EtcdReply& reply) {
    return database_.take(tag, reply, out_), true;
  }

  // Without its key or its state, a node does not know what it promised. So it starts no program,
  // and takes part in no decision.
  bool only_watches() const { return !config_.damage.empty(); }
  bool judge(const Now& now);
  void step(const Now& now);
  void tend_standing(const Now& now, const Observation& observed);
  void tend_upgrade(const Now& now, const Observation& observed);
  TimePoint step_due() const;
  Duration heartbeat(const Observation& observed) const;
  void announce(const Now& now, const Observation& observed);
  void send_probes(const Now& now);
  void forget_cluster();

  AgentConfig config_;
  NodeState state_;  // changed by Effects::become only
  Effects out_;
  Observer observer_;
  Announcement announcement_;
  Eligibility eligibility_;
  PeerCache peers_;
  ListRelay relay_;
  Bootstrap bootstrap_;
  Recovery recovery_;
  Reconciler members_;
  EvictionPause pause_;
  Leave leave_;
  StepDown step_down_;
  UnreachableLeader unreachable_leader_;
  EtcdMember etcd_;
  EtcdMaintenance maintenance_;
  Judge judge_;
  SoundCopy sound_{judge_.view()};
  RoomKeeper room_{judge_.view(), sound_};
  WayBackKeeper ways_back_{judge_.view()};
  Maintenance work_{judge_, sound_};
  FirstDatabase first_database_;
  Database database_;
  Upgrade upgrade_{config_.upgrade, judge_.view()};
  bool awaits_list_ = false;
  TimePoint next_step_{};
  TimePoint due_ = kNever;  // when the runtime calls at the latest
};

Agent::Impl::Impl(AgentConfig config, const Signing& signing, NodeState state, const Now& now)
    : config_(std::move(config)),
      state_(std::move(state)),
      out_(state_, config_.seed),
      observer_(config_, signing, state_, Announcement::first(config_, signing.id(), state_),
                out_.random().next(), now) {}

// 1. Record the input. 2. Observe. 3. Decide. 4. Hand the actions to the host, in their order.
Actions Agent::Impl::handle(const Now& now, const Input& input) {
  observer_.woke_up(now, due_);
  const bool news = std::visit([&](const auto& what) { return take(now, what); }, input);
  if (news || now.boot >= step_due())
    step(now);
  due_ = std::max(next_deadline(), now.boot);
  return out_.take();
}

// ---- 1. record ----

bool Agent::Impl::take(const Now& now, const MessageReceived& input) {
  const Observation observed = observer_.observed(now);
  if (const auto* ballot = std::get_if<verdict::Ballot>(&input.message)) {
    if (!only_watches())
      members_.take(now, observed, *ballot, input.route, out_);
    send_probes(now);
  } else if (const auto* vote = std::get_if<verdict::Vote>(&input.message)) {
    members_.take(now, observed, *vote);
  } else if (const auto* plan = std::get_if<verdict::FoundingPlan>(&input.message)) {
    if (!only_watches())
      bootstrap_.take(now, observed, *plan, input.route, out_);
  } else if (const auto* promise = std::get_if<verdict::FoundingPromise>(&input.message)) {
    bootstrap_.take(*promise, state_);
  } else if (const auto* start = std::get_if<verdict::FoundingStart>(&input.message)) {
    bootstrap_.take(now, observed, *start, out_);
  } else if (const auto* request = std::get_if<gossip::ListRequest>(&input.message)) {
    relay_.take(*request, input.route);
  } else if (const auto* copy = std::get_if<gossip::ListCopy>(&input.message)) {
    if (copy->instances != 0 && observed.instances == 0)
      observer_.take(now, InstancesKnown{copy->instances, copy->backend});
    return take_list(now, answer_from(*copy));
  } else {
    bool news = observer_.take(now, input, out_);
    for (const gossip::Answered& answered : observer_.take_answers())
      news = members_.take(now, observed, answered) || news;
    return news;
  }
  return true;
}

bool Agent::Impl::take(const Now& now, const ListingAnswered& input) {
  relay_.take(now, observer_.observed(now), input.answer, out_);
  return take_list(now, input.answer);
}

bool Agent::Impl::take_list(const Now& now, const discovery::Answer& answer) {
  observer_.take(now, ListingAnswered{answer});
  eligibility_.take(now, observer_.observed(now), answer);
  recovery_.take(observer_.observed(now), answer);
  observer_.take(now, PeerCache::seeds(now, observer_.observed(now)), out_);
  return true;
}

bool Agent::Impl::take(const Now& now, const EtcdReplied& input) {
  const auto purpose = out_.answered(input.id);
  if (!purpose)
    return true;
  if (const auto* status = input.result ? std::get_if<etcd::Status>(&*input.result) : nullptr) {
    members_.note_life(status->header);
    observer_.note_life(now, *status);
  }
  const Observation observed = observer_.observed(now);
  return std::visit(
      [&](const auto& tag) {
        return deliver(tag, {now, observed, input.result});
      },
      *purpose);
}

bool Agent::Impl::take(const Now&, const DatabaseSetAside&) {
  if (!state_.clones_postgres)
    return false;
  NodeState next = state_;
  next.clones_postgres = false;
  out_.become(std::move(next));
  return true;
}

bool Agent::Impl::take(const Now& now, const EtcdRestored& input) {
  if (recovery_.take(observer_.observed(now), input, out_))
    forget_cluster();
  return true;
}

bool Agent::Impl::take(const Now& now, const OperatorCommand& input) {
  using What = OperatorCommand::What;
  if (only_watches())
    return out_.warn("an operator's command is ignored, because " + config_.damage), false;
  const Observation observed = observer_.observed(now);
  switch (input.what) {
    case What::kPauseEvictions:
    case What::kResumeEvictions:
      pause_.request(now, observed, input.what == What::kPauseEvictions);
      break;
    case What::kFoundWithout:
      out_.warn("an operator says that the node at " + input.address + " is gone for good");
      observer_.declare_gone(now, input.address);
      bootstrap_.without(input.address);
      break;
    case What::kNewDatabase:
      first_database_.take_order(out_);
      break;
    case What::kLeave:
      leave_.begin(now, observed, out_);
      break;
    case What::kCancelLeave:
      leave_.cancel(state_, out_);
      break;
    case What::kRecover:
      recovery_.recover(now, observed, input.recover, out_);
      break;
    case What::kRejoin:
      recovery_.rejoin();
      break;
  }
  return true;
}

// ---- 2. observe, 3. decide ----

// True if the failover must hear of it now.
bool Agent::Impl::judge(const Now& now) {
  const auto verdict = judge_.verdict(now, observer_.observed(now).self(), config_, out_);
  return verdict && database_.take(now, *verdict);
}

void Agent::Impl::step(const Now& now) {
  next_step_ = now.boot + heartbeat(observer_.observed(now));
  if (!announcement_.was_made())
    observer_.take(now, PeerCache::seeds(now, observer_.observed(now)), out_);
  peers_.tick(now, observer_.observed(now), out_);
  observer_.look(now, out_);

  const Observation observed = observer_.observed(now);
  if (observed.host_known && !only_watches())
    tend_standing(now, observed);
  awaits_list_ = observer_.has_silent_voter() || has_new_node(now, observed) ||
                 eligibility_.awaits_list(now, observed) ||
                 database_.failover().departures().awaits_list() || recovery_.is_stranded() ||
                 database_.standby_wait().awaits_list();
  relay_.tick(now, observed, awaits_list_, out_);
  awaits_list_ = awaits_list_ || relay_.awaits_list();
  if (observed.host_known && !only_watches())
    leave_.tick(now, observed, work_.answer_to_leave(), out_);
  if (!only_watches())
    tend_upgrade(now, observed);
  work_.look_after_node(now, observed, database_.patroni_is_silent(observed), out_);
  work_.placement().tick(now, observed, database_.cluster(), out_);
  work_.tick(now, observed, leave_.asks_maintenance(), out_);
  sound_.tick(now, work_.repair().needs_sound_copy() || room_.needs_sound_copy(), out_);
  if (only_watches())
    return announce(now, observed), observer_.ask_others(now, out_);
  recovery_.remember_voters(now, observed, out_);
  announcement_.set_remains(recovery_.remains());
  if (observed.host_known && !state_.left()) {
    announce(now, observed);  // a bootstrap relies on what this node says about its own disk
    bootstrap_.tick(now, observed, out_);
    bootstrap_.commit(now, observed, out_);
    first_database_.tick(now, observed, bootstrap_.lacks_database(), out_);
    observer_.look_at_repository(now, first_database_.needs_look() || recovery_.is_stranded(),
                                 out_);
    announcement_.set_order_for_new_database(first_database_.has_order());
    if (observer_.starts_new_cluster())
      forget_cluster();
    if (recovery_.tick(now, observed, database_.cluster(), out_))
      forget_cluster();
    etcd_.run(now, observed,
              recovery_.keeps_etcd_down(state_) || work_.repair().keeps_etcd_down(now),
              observer_.is_copy(), out_);
  }
  announce(now, observed);
  observer_.ask_others(now, out_);
  members_.tick(now, observed, out_);
  send_probes(now);
  pause_.tick(now, observed, out_);
  maintenance_.run(now, observed, members_.lease().held(), out_);
  database_.tick(now, observed, members_.lease().held(), out_);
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
  const health::Report* own = judge_.view().report_of(observed.self());
  database_.note_streaming(now, observed, own != nullptr && own->streams, out_);
}

// Comes before the other parts that care for PostgreSQL, because it tells them what is down on
// purpose.
void Agent::Impl::tend_upgrade(const Now& now, const Observation& observed) {
  if (auto lock = work_.lock_for_upgrade())
    upgrade_.take(now, observed, std::move(*lock), out_);
  upgrade_.tick(now, observed, database_.cluster(), out_);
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
  if (only_watches())
    return std::min({next_step_, observer_.next_look(), work_.next_deadline()});
  return std::min({next_step_, observer_.next_look(), members_.next_deadline(),
                   database_.next_deadline(), work_.next_deadline()});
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
  work_.forget_cluster(out_);
  database_.forget_cluster();
  upgrade_.forget_cluster();
  out_.forget();
}

NodeStatus Agent::Impl::snapshot(const Now& now) const {
  return describe(now, observer_.observed(now),
                  {observer_, bootstrap_, recovery_, members_, pause_, leave_, etcd_, judge_, work_,
                   first_database_, database_, upgrade_});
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
const health::ClusterView& Agent::vitals() const {
  return impl_->vitals();
}
bool Agent::awaits_list() const {
  return impl_->awaits_list();
}
bool Agent::stopped() const {
  return impl_->stopped();
}

}  // namespace fluxpg::supervisor
