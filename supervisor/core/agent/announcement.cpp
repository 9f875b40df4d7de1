#include "supervisor/core/agent/announcement.hpp"

#include <algorithm>
#include <string>

#include "supervisor/core/postgres/database/patroni_defaults.hpp"
#include "supervisor/core/postgres/database/standby_wait.hpp"

namespace fluxpg::supervisor {

namespace {

// etcd exits with 0 after it learned that it was removed. It is started again at most this much
// later, and then exits again.
constexpr Duration kTriedAgainWithin = seconds(40);

// Zero if this node has left, or was removed before etcd lost its majority. Its data then stays
// until an etcd list confirms the removal, but the other nodes must not count it as a live voter:
// they would refuse an operator's `recover`.
MemberId announced_member(const NodeState& state, bool list_is_current, bool etcd_says_removed) {
  if (state.left() || (etcd_says_removed && !list_is_current))
    return MemberId{};
  const auto is_own = [&state](const auto& known) { return known.member == state.member(); };
  const bool listed = state.voters().empty() || std::ranges::any_of(state.voters(), is_own) ||
                      std::ranges::any_of(state.learners(), is_own);
  return listed || list_is_current ? state.member() : MemberId{};
}

// A founder that must ask first does not say that it has no etcd data. Otherwise the remover would
// add it as a learner.
gossip::DataState announced_data(const Observation& observed, bool must_ask) {
  using gossip::DataState;
  const HostStatus& host = observed.host;
  if (must_ask)
    return DataState::kUnknown;
  if (observed.has_no_etcd_data() && !host.postgres_data)
    return DataState::kFresh;
  if (!host.unreadable.empty())
    return DataState::kUnknown;
  return observed.has_no_etcd_data() ? DataState::kOnlyPostgres : DataState::kHasEtcd;
}

gossip::Condition announced_condition(const Now& now, const Observation& observed) {
  const bool is_unreachable = observed.standing(observed.self()) == Standing::kUnreachable;
  const bool etcd_follows =
      is_unreachable && observed.view.own_has_caught_up(now) && observed.view.own()->learner;
  return {observed.config.runs_patroni && Resignation::holds(observed), etcd_follows};
}

}  // namespace

gossip::NodeInfo Announcement::first(const AgentConfig& config, const NodeId& self,
                                     const NodeState& state) {
  gossip::NodeInfo info;
  info.id = self;
  info.name = config.name;
  info.address = config.address;
  info.ports = config.ports;
  info.version = config.version;
  info.shadow = config.shadow;
  info.cluster = state.cluster();
  info.member = announced_member(state, false, false);
  info.postgres_role = to_text(PostgresRole::kUnknown);
  info.leaving = state.consents();
  info.roles = gossip::Roles{};
  info.protocol = kProtocol;
  return info;
}

const gossip::NodeInfo* Announcement::update(const Now& now, const Observation& observed,
                                             bool must_ask) {
  const NodeState& state = observed.state;
  const verdict::FoundingPlan* const plan = state.plan();
  bool news = !said_;
  if (news)
    said_ = observed.gossip.self();
  const auto tell = [&news](auto& field, const auto& value) {
    if (field == value)
      return;
    field = value;
    news = true;
  };
  if (observed.host_known)
    tell(said_->data, announced_data(observed, must_ask));
  // etcd data without a cluster tells voters that return that this node recovers.
  tell(said_->cluster, state.is<life::Restoring>() ? ClusterId{} : state.cluster());
  const Process& etcd = observed.host.etcd;
  const bool ended =
      observed.host_known && etcd.state == Process::State::kExited && etcd.exit_code == 0;
  // After this node has joined again, that was the end of its old member.
  if (ended && (!ended_ || removed_ == state.member())) {
    removed_ = state.member();
    removal_seen_at_ = now.boot;
  }
  ended_ = ended;
  const bool etcd_says_removed =
      removed_ == state.member() && now.boot - removal_seen_at_ < kTriedAgainWithin;
  tell(said_->member,
       announced_member(state, observed.view.list_is_current(now), etcd_says_removed));
  tell(said_->system_id, observed.postgres.system_id);
  tell(said_->predecessor, observed.postgres.predecessor);
  tell(said_->timeline, observed.postgres.timeline);
  tell(said_->lsn, observed.postgres.lsn);
  tell(said_->postgres_role, to_text(observed.postgres.role));
  tell(said_->stopping, observed.stopping);
  if (observed.settings && observed.settings->error.empty())
    tell(said_->postgres_settings, std::optional(fingerprint(observed.config.postgres_settings)));
  tell(said_->leaving, state.consents());
  tell(said_->roles, roles_);
  tell(said_->orders_new_database, orders_new_database_ ? std::optional(true) : std::nullopt);
  tell(said_->condition, announced_condition(now, observed));
  tell(said_->remains, remains_);
  tell(said_->founding_round, plan == nullptr ? 0 : plan->round);
  const auto& founded = observed.view.founded();
  tell(said_->founding_token, state.cluster() && founded ? founded->token
                              : plan == nullptr          ? std::string()
                                                         : plan->token);
  return news ? &*said_ : nullptr;
}

}  // namespace fluxpg::supervisor
