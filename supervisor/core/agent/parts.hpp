// The parts of an agent, and which of them gets each input. inputs.cpp records an input,
// agent.cpp lets the parts decide, and status.cpp and problems.cpp describe them.
#pragma once

#include <algorithm>

#include "base/search.hpp"
#include "supervisor/core/agent/agent.hpp"
#include "supervisor/core/agent/announcement.hpp"
#include "supervisor/core/agent/peer_cache.hpp"
#include "supervisor/core/agent/upkeep.hpp"
#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"
#include "supervisor/core/etcd/member/etcd_maintenance.hpp"
#include "supervisor/core/etcd/member/etcd_member.hpp"
#include "supervisor/core/etcd/member/leave.hpp"
#include "supervisor/core/etcd/member/unreachable_leader.hpp"
#include "supervisor/core/etcd/membership/eviction_pause.hpp"
#include "supervisor/core/etcd/membership/reconciler.hpp"
#include "supervisor/core/etcd/membership/step_down.hpp"
#include "supervisor/core/etcd/recovery/recovery.hpp"
#include "supervisor/core/observation/eligibility.hpp"
#include "supervisor/core/observation/list_relay.hpp"
#include "supervisor/core/observation/observer.hpp"
#include "supervisor/core/postgres/database/database.hpp"
#include "supervisor/core/postgres/database/first_database.hpp"
#include "supervisor/core/postgres/maintenance/maintenance.hpp"
#include "supervisor/core/postgres/upgrade/upgrade.hpp"

namespace fluxpg::supervisor {

// Both a member's row in `status` and the problems say these about a node.
bool alive_and_leaving(const NodeId& node, const Observation& facts);
// Empty if the node's etcd works, or if its daemon does not answer either.
std::string silent_etcd(const Now& now, const Observation& facts, const NodeId& node);

template <class Each>
concept ForUpkeep = requires(Upkeep& upkeep, const Now& now, const Each& input) {
  upkeep.take(now, input);
};

class Agent::Impl {
 public:
  Impl(AgentConfig config, const Signing& signing, NodeState state, const Now& now);

  Actions handle(const Now& now, const Input& input);
  TimePoint next_deadline() const { return std::min(step_due(), observer_.next_tick()); }
  NodeStatus snapshot(const Now& now) const;
  const ClusterView& view() const { return view_; }
  bool awaits_list() const { return awaits_list_; }
  bool stopped() const { return announcement_.says_that_it_stops(); }

 private:
  // These record what an input says. A step follows, unless one returns false.
  bool take(const Now& now, const Tick&) { return observer_.take(now, gossip::Tick{}, out_); }
  bool take(const Now& now, const MessageReceived& input);
  void take(const Now& now, const ConnectionLost& input) {
    recovery_.take(now, observer_.observed(now), input);
    observer_.take(now, gossip::ConnectionLost{input.endpoint, input.refused}, out_);
  }
  bool take(const Now& now, const ReportHeard& input);
  void take(const Now& now, const ListingAnswered& input);
  void take_list(const Now& now, const discovery::Answer& answer);
  bool take(const Now& now, const InstancesKnown& input) { return observer_.take(now, input); }
  bool take(const Now& now, const EtcdReplied& input);
  bool take(const Now&, const HostStatus& input) { return observer_.take(input, out_); }
  void take(const Now&, const PortsSeen& input) { eligibility_.take(input); }
  bool take(const Now&, const OneOf<PostgresSeen, AppSeen> auto& input) {
    return observer_.take(input);
  }
  void take(const Now& now, const PostgresReplied& input) {
    recovery_.take(input);
    database_.failover().handle(now, input);
    work_.take(now, observer_.observed(now), input, out_);
  }
  void take(const Now& now, const EtcdRestored& input);
  void take(const Now& now, const OperatorCommand& input);
  void take(const Now&, const StopRequested& input) { observer_.take(input); }
  void take(const Now& now, const PatroniAnswered& input) { work_.take(now, input, out_); }
  void take(const Now& now, const WorkOrdered& input) { work_.take(now, input); }
  void take(const Now& now, const WalReceiverEnded& input) {
    database_.failover().handle(now, input, out_);
  }
  bool take(const Now& now, const OpinionHeard& input) {
    judge_.take(now.boot, input);
    return judge(now);
  }
  void take(const Now&, const SetupSeen& input) { database_.setup().handle(input); }
  void take(const Now& now, const SetupStepEnded& input) { database_.setup().handle(now, input); }
  void take(const Now& now, const ReplicaSeen& input) { work_.repair().take(now, input); }
  bool take(const Now&, const DataSeen& input) { return work_.repair().take(input); }
  void take(const Now&, const DatabaseSetAside&);
  void take(const Now&, const MoveObstacleSeen& input) { work_.placement().take(input); }
  void take(const Now&, const PostgresSettingsChecked& input) { observer_.take(input, out_); }
  void take(const Now& now, const RepositorySeen& input) { observer_.take(now, input); }
  void take(const Now& now, const CopySeen& input) { recovery_.take(now, input); }
  bool take(const Now&, const UpgradeDiskSeen& input) { return upgrade_.take(input); }
  void take(const Now&, const UpgradeOrdered& input) { upgrade_.take(input); }
  void take(const Now& now, const UpgradeStepEnded& input) {
    upgrade_.take(now, observer_.observed(now), input, out_);
  }
  bool take(const Now& now, const ServerExamined& input) {
    upkeep_.take(now, input);
    return judge(now);
  }
  template <ForUpkeep Each>
  bool take(const Now& now, const Each& input) {
    upkeep_.take(now, input);
    return OneOf<Each, ServerSeen, PrimaryWillStop, PoolDrained>;  // the clients' route may change
  }

  // These hand an answer of etcd to the part that asked. A step follows, unless one returns false.
  bool deliver(ViewStep tag, const EtcdReply& reply) {
    return observer_.take(reply.now, tag, reply.result, out_);
  }
  // note_life() has used the answer.
  bool deliver(SilentVoterStatus, const EtcdReply&) { return false; }
  void deliver(ViewChange, const EtcdReply&) { observer_.view().refresh_soon(); }
  void deliver(ChangeStep tag, const EtcdReply& reply) {
    members_.take(tag, reply, observer_.view(), out_);
  }
  void deliver(OneOf<LeaseStep, VoteRequest, RelayRequest, LearnerStatus> auto tag,
               const EtcdReply& reply) {
    members_.take(tag, reply, out_);
  }
  void deliver(OneOf<SurvivorStatus, RestoreCommit, LookupRead> auto tag, const EtcdReply& reply) {
    if (recovery_.take(tag, reply, out_))
      forget_cluster();
  }
  void deliver(LockStep tag, const EtcdReply& reply) { work_.take(tag, reply, out_); }
  void deliver(UpgradeWrite tag, const EtcdReply& reply) { upgrade_.take(tag, reply, out_); }
  void deliver(CooldownStep tag, const EtcdReply& reply) {
    work_.placement().cooldown().take(tag, reply);
  }
  void deliver(MaintenanceStep tag, const EtcdReply& reply) {
    maintenance_.handle(reply.now, reply.observed, tag, reply.result, out_);
  }
  void deliver(DefaultsStep tag, const EtcdReply& reply) {
    database_.defaults().handle(reply.observed, tag, reply.result, out_);
  }
  void deliver(SetupProgressStep tag, const EtcdReply& reply) {
    database_.setup().handle(reply.observed, tag, reply.result, out_);
  }
  void deliver(FailoverStep tag, const EtcdReply& reply) {
    database_.failover().handle(tag, reply, out_);
  }
  void deliver(PrimaryStatus tag, const EtcdReply& reply) {
    database_.failover().handle(tag, reply);
  }

  // Without its key or its state, a node does not know what it promised. So it starts no program,
  // and takes part in no decision.
  bool only_watches() const;
  bool judge(const Now& now);
  void step(const Now& now);
  void look_around(const Now& now, const Observation& observed);
  void tend_planned_work(const Now& now, const Observation& observed);
  void tend_own_etcd(const Now& now, const Observation& observed);
  void tend_standing(const Now& now, const Observation& observed);
  void tend_upgrade(const Now& now, const Observation& observed);
  TimePoint step_due() const;
  Duration heartbeat(const Observation& observed) const;
  void announce(const Now& now, const Observation& observed);
  void send_probes(const Now& now);
  void forget_cluster();

  // `out` already has its members and its numbers.
  void tell_doing(const Now& now, const Observation& facts, NodeStatus& out) const;
  void tell_problems(const Now& now, const Observation& facts, NodeStatus& out) const;
  void tell_own_membership(const Now& now, const Observation& facts, NodeStatus& out) const;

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
  ClusterView view_;
  Judge judge_{view_};
  SoundCopy sound_{view_};
  Maintenance work_{judge_, sound_};
  FirstDatabase first_database_;
  Database database_;
  Upgrade upgrade_{config_.upgrade, view_};
  Upkeep upkeep_{{observer_, config_, view_, sound_, work_, database_, upgrade_, out_}};
  bool awaits_list_ = false;
  TimePoint next_step_{};
  TimePoint next_upkeep_{};
  TimePoint due_ = kNever;  // when the runtime calls at the latest
};

}  // namespace fluxpg::supervisor
