#include "supervisor/core/observation/observer.hpp"

#include <algorithm>

#include "supervisor/core/observation/attestation.hpp"
#include "supervisor/core/observation/gone.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kAskAllEvery = seconds(10);
constexpr Duration kAskRefusingEvery = seconds(2);  // daemons whose etcd did not work
constexpr Duration kAskSilentEvery = seconds(2);    // etcds of silent voters
constexpr Duration kBetweenLooks = seconds(5);      // at the backup repository
constexpr Duration kRepositoryIsAway = minutes(10);
}  // namespace

Observer::Observer(const AgentConfig& config, const Signing& signing, const NodeState& state,
                   gossip::NodeInfo self, std::uint64_t gossip_seed, const Now& now)
    : config_(config),
      signing_(signing),
      state_(state),
      started_(now.boot),
      health_(now),
      gossip_(config.gossip, std::move(self), state.incarnation_limit, gossip_seed, now),
      listing_(config.listing),
      cluster_{EtcdView(config.app, config.rules.history)} {
  gossip_.set_statement_source(&Observer::statement, this);
}

Observation Observer::observed(const Now& now) const {
  return {config_,
          signing_,
          gossip_,
          listing_,
          cluster_.view,
          state_,
          cluster_.liveness,
          cluster_.unclaimed_since,
          started_,
          std::max(instances_, running_),
          health_.unwell(now),
          stopping_,
          cluster_.majority_heard_since,
          cluster_.leaderless_since,
          host_,
          host_known_,
          postgres_,
          settings_,
          past_,
          omissions_,
          instances_are_sure_};
}

// ---- inputs ----

bool Observer::take(const Now& now, const MessageReceived& input, Effects& out) {
  if (const auto* ping = std::get_if<gossip::Ping>(&input.message))
    links_.pinged(now.boot, ping->from);
  return note(now, gossip_.receive(now, input.route, input.message), out);
}

void Observer::take(const Now& now, const ListingAnswered& input) {
  listing_.handle(now, input.answer);
  const auto* good = std::get_if<discovery::Good>(&input.answer);
  if (good == nullptr)
    return;
  const Observation facts = observed(now);
  const auto is_ours = [&facts](const discovery::Row& row) {
    return answers_at(facts, row.address);
  };
  omissions_.take(now.boot, *good, std::ranges::any_of(good->rows, is_ours));
}

void Observer::take(const Now& now, const RepositorySeen& input) {
  past_.repository = input;
  past_.looked_at = now.boot;
  repository_due_ = now.boot + kBetweenLooks;
  if (input.state == RepositorySeen::State::kBackups) {
    past_.backups = input;
    past_.backups_seen_at = now.boot;
  } else if (input.state != RepositorySeen::State::kUnknown ||
             now.boot - past_.backups_seen_at >= kRepositoryIsAway) {
    past_.backups.reset();
  }
}

// A node that has no cluster yet has nothing to lose by a wrong number. Any other waits until the
// backends agree on a new one.
bool Observer::take(const Now& now, const InstancesKnown& input) {
  instances_are_sure_ = input.backend.empty() ||
                        instances_answers_.confirms(now.boot, input.backend, input.instances);
  if (!instances_are_sure_ && instances_ != 0 && cluster_.view.has_list())
    return false;
  return std::exchange(instances_, input.instances) != input.instances;
}

bool Observer::take(const HostStatus& input, Effects& out) {
  if (host_known_ && host_.etcd.state == Process::State::kRunning &&
      input.etcd.state == Process::State::kExited) {
    out.warn("etcd ended with exit code " + std::to_string(input.etcd.exit_code));
  }
  const bool news = !host_known_ || input != host_;
  host_ = input;
  host_known_ = true;
  return news;
}

void Observer::take(const PostgresSettingsChecked& input, Effects& out) {
  settings_ = input;
  if (input.error.empty())
    return;
  settings_->error =
      "POSTGRES_SETTINGS is not used, and PostgreSQL keeps its settings: " + input.error;
  out.warn(settings_->error);
}

void Observer::note_life(const Now& now, const etcd::Status& status) {
  const EtcdView& view = cluster_.view;
  if (!view.has_list() || status.header.cluster != view.list().header.cluster)
    return;
  if (const NodeId node = observed(now).node_of(status.header.member))
    cluster_.liveness.answered(node, now.boot, status.leader);
}

// The signed status of this node's etcd, for another daemon.
std::optional<gossip::Statement> Observer::statement(void* self, const Now& now,
                                                     const Nonce& nonce) {
  const Observer& observer = *static_cast<Observer*>(self);
  const EtcdView& view = observer.cluster_.view;
  if (!view.own())
    return std::nullopt;
  const etcd::Header& header = view.own()->header;
  return make_statement(observer.signing_, nonce, header.member, header.cluster,
                        now.boot - view.own_at());
}

bool Observer::note(const Now& now, gossip::Effects effects, Effects& out) {
  bool news = false;
  for (gossip::Effect& effect : effects) {
    if (auto* send = std::get_if<gossip::SendTo>(&effect)) {
      out.push(std::move(*send));
    } else if (auto* reserve = std::get_if<gossip::ReserveIncarnations>(&effect)) {
      NodeState next = state_;
      next.incarnation_limit = reserve->limit;
      out.become(std::move(next));
    } else if (auto* changed = std::get_if<gossip::StateChanged>(&effect)) {
      news = true;
      // An unreachable node answers no ping, and refutes the suspicion each time. That would be
      // three lines a second.
      const bool stays_live = !gossip::is_gone(changed->from) && !gossip::is_gone(changed->to);
      const bool is_expected =
          stays_live && observed(now).standing(changed->id) == Standing::kUnreachable;
      if (!is_expected)
        out.info(observed(now).name_of(changed->id) + " is " + to_text(changed->to) + ": " +
                 changed->why);
      if (changed->to == gossip::State::kAlive)
        omissions_.withdraw(observed(now).address_of(changed->id));
      if (gossip::is_gone(changed->to))
        cluster_.liveness.died(changed->id, now.boot);
      if (!gossip::is_gone(changed->to) &&
          (gossip::is_gone(changed->from) || changed->from == changed->to))
        cluster_.liveness.returned(changed->id, now.boot);
    } else if (auto* conflict = std::get_if<gossip::IdentityConflict>(&effect)) {
      const bool own = conflict->id == signing_.id();
      const gossip::NodeInfo* known = observed(now).info(conflict->id);
      if (!own)
        cluster_.liveness.has_copy(conflict->id, now.boot);
      if (duplicate_ids_.heard(now.boot, conflict->id, conflict->other, own,
                               known == nullptr ? Endpoint{} : known->gossip_endpoint())) {
        out.say(Say::Level::kError, to_text(conflict->other) + " speaks with the identity of " +
                                        (own ? "this node" : observed(now).name_of(conflict->id)));
      }
    } else if (auto* answered = std::get_if<gossip::Answered>(&effect)) {
      note(now, *answered);
      answers_.push_back(*answered);
    }
  }
  return news;
}

void Observer::note(const Now& now, const gossip::Answered& answered) {
  const gossip::NodeInfo* info = observed(now).info(answered.id);
  const bool confirms = answered.statement && info != nullptr && info->member &&
                        vouches(*answered.statement, answered.nonce, answered.id, info->member,
                                info->cluster, config_.rules.statement_age, signing_);
  if (confirms) {
    cluster_.liveness.note(answered.id, now.boot);
  } else if (answered.asked_for_statement) {
    cluster_.liveness.refused(answered.id, now.boot);
  }
}

// ---- looking around ----

void Observer::look(const Now& now, Effects& out) {
  EtcdView& view = cluster_.view;
  links_.look(now.boot, gossip_);
  const bool reads = now.boot >= view.next_deadline();
  view.tick(now, reads ? remotes(now) : std::vector<EtcdTarget>{}, state_.cluster(), out);
  if (view.own_has_leader(now)) {
    cluster_.leaderless_since = kNever;
  } else if (cluster_.leaderless_since == kNever) {
    cluster_.leaderless_since = now.boot;
  }
  track_members(now);
  count_running(now);
  if (view.has_list() && !observed(now).hears_majority(now)) {
    cluster_.majority_heard_since = kNever;
  } else if (view.has_list() && cluster_.majority_heard_since == kNever) {
    cluster_.majority_heard_since = now.boot;
  }
  if (view.own_answers(now))
    duplicate_ids_.serves();
}

// The etcds that this node reads beside its own. A member reads only its own cluster. A node that
// archived its data for a recovered cluster prefers that one. If no node of it is left, it may have
// been replaced in turn, so the node reads any cluster.
std::vector<EtcdTarget> Observer::remotes(const Now& now) const {
  if (state_.restore_order() != nullptr)
    return {};
  const auto* unattached = state_.as<life::Unattached>();
  const ClusterId wanted = unattached == nullptr ? state_.cluster() : unattached->preferred;
  std::vector<EtcdTarget> preferred, others;
  for (const gossip::NodeInfo* info : observed(now).with_etcd()) {
    const bool same = !wanted || info->cluster == wanted;
    (same ? preferred : others).push_back(Observation::etcd_of(*info));
  }
  return preferred.empty() && !state_.cluster() ? others : preferred;
}

// A cluster grows as soon as new machines run. An operator changes NODES on the old ones later, and
// needs a healthy cluster for that.
void Observer::count_running(const Now& now) {
  running_ = 0;
  if (!config_.listing.from_nodes || !state_.cluster() || instances_ == 0)
    return;
  const Observation facts = observed(now);
  std::set<std::string> addresses{config_.address};
  for (const auto& [id, member] : gossip_.members()) {
    const bool foreign = member.info.cluster && member.info.cluster != state_.cluster();
    if (facts.alive(id) && !member.info.leaving && !foreign)
      addresses.insert(member.info.address);
  }
  running_ = static_cast<std::uint32_t>(addresses.size());
}

// Remembers since when an etcd member has no known node, and whether a voter is silent.
void Observer::track_members(const Now& now) {
  const EtcdView& view = cluster_.view;
  cluster_.has_silent_voter = false;
  if (!view.has_list())
    return;
  const Observation facts = observed(now);
  std::map<MemberId, TimePoint> still;
  for (const etcd::Member& member : view.list().members) {
    const NodeId node = facts.node_of(member.id);
    if (!member.learner && !facts.alive(node))
      cluster_.has_silent_voter = true;
    if (const std::string address = facts.address_of(node); !address.empty())
      listing_.expect(now, address);
    if (node && facts.info(node) != nullptr)
      continue;
    const auto known = cluster_.unclaimed_since.find(member.id);
    still[member.id] = known == cluster_.unclaimed_since.end() ? now.boot : known->second;
  }
  cluster_.unclaimed_since = std::move(still);
}

void Observer::ask_others(const Now& now, Effects& out) {
  const Observation facts = observed(now);
  const bool everybody = now.boot >= ask_all_at_;
  if ((everybody || now.boot >= ask_refusing_at_) &&
      (facts.view.has_list() || !facts.members_of_other_clusters().empty())) {
    if (everybody)
      ask_all_at_ = now.boot + kAskAllEvery;
    ask_refusing_at_ = now.boot + kAskRefusingEvery;
    std::vector<NodeId> targets;
    for (const auto& [id, member] : gossip_.members()) {
      if (member.state != gossip::State::kAlive || !member.info.member)
        continue;
      if (everybody || facts.liveness.refuses(id, now.boot))
        targets.push_back(id);
    }
    for (const NodeId& id : targets)
      take(now, gossip::ProbeNow{id, true}, out);
  }
  if (now.boot < ask_silent_at_ || !cluster_.has_silent_voter || !facts.view.has_list())
    return;
  ask_silent_at_ = now.boot + kAskSilentEvery;
  for (const MemberId voter : facts.view.electorate().voters) {
    const NodeId node = facts.node_of(voter);
    if (!node || facts.alive(node))
      continue;
    // After a restart of this daemon, gossip may not know the node yet.
    if (auto etcd = facts.etcd_of(voter, node))
      out.ask(SilentVoterStatus{}, std::move(*etcd), etcd::GetStatus{}, seconds(2));
  }
}

// A primary renews the claim, so what was seen before it says nothing about the next loss.
void Observer::look_at_repository(const Now& now, bool is_needed, Effects& out) {
  if (!config_.first_database.has_repository)
    return;
  if (!is_needed && observed(now).cluster_has_primary()) {
    past_.repository.reset();
    past_.backups.reset();
    next_look_is_first_ = true;
  }
  if (!is_needed || now.boot < repository_due_)
    return;
  repository_due_ = kNever;
  out.push(LookAtRepository{std::exchange(next_look_is_first_, false)});
}

void Observer::tell_problems(const Now& now, NodeStatus& out) const {
  for (std::string& text : duplicate_ids_.problems(now.boot))
    out.add({"duplicate-identity", "", std::move(text)});
  for (std::string& text : links_.problems(now.boot, gossip_))
    out.add({"gossip-port-closed", "", std::move(text)});
}

bool Observer::starts_new_cluster() {
  const std::string plan = state_.is<life::Bootstrapping>() ? state_.plan()->token : "";
  const bool starts = std::exchange(started_plan_, plan) != plan && !plan.empty();
  const EtcdView& view = cluster_.view;
  return starts && view.has_list() && (!view.founded() || view.founded()->token != plan);
}

// The version goes on, so that no part takes the facts about the new cluster for those that it has
// seen.
void Observer::forget_cluster() {
  cluster_ = Cluster{EtcdView(config_.app, config_.rules.history, cluster_.view.version() + 1)};
}

}  // namespace fluxpg::supervisor
