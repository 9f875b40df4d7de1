#include "supervisor/core/etcd/membership/planner_input.hpp"

#include <algorithm>
#include <functional>

#include "base/search.hpp"
#include "supervisor/core/observation/eviction_count.hpp"

namespace fluxpg::supervisor {

using gossip::State;

namespace {

bool runs_database(const Observation& observed, const gossip::NodeInfo& node) {
  return !observed.config.runs_patroni ||
         postgres_role_from_text(node.postgres_role) != PostgresRole::kUnknown;
}

}  // namespace

MemberFacts member_facts(const Now& now, const Observation& observed, const etcd::Member& member) {
  MemberFacts facts;
  facts.member = member.id;
  facts.node = observed.node_of(member.id);
  facts.name = observed.name_of(member.id);
  facts.peer_url = member.peer_urls.empty() ? "" : member.peer_urls.front();
  facts.alive = facts.node && observed.alive(facts.node);
  if (const gossip::MemberView* heard = observed.heard(facts.node); heard != nullptr) {
    const TimePoint answered = observed.liveness.last_answer(facts.node);
    if (!facts.alive)
      facts.silent_for = now.boot - std::max(heard->since, answered);
    // A node does not return from its stop if a new one has taken its place.
    facts.stopping =
        heard->info.stopping && observed.node_at_same_address(now, facts.node) == nullptr;
    facts.leaving = heard->info.leaving;
  } else if (const auto since = observed.unclaimed_since.find(member.id);
             since != observed.unclaimed_since.end()) {
    facts.silent_for = now.boot - since->second;
  }
  // A node that was cut off itself has learned nothing about the others. Silence counts only while
  // it hears a majority.
  facts.silent_for =
      std::clamp(now.boot - observed.majority_heard_since, Duration::zero(), facts.silent_for);
  facts.etcd_answers = facts.node && observed.reachable_only_through_etcd(now, facts.node);
  if (facts.alive && facts.node != observed.self()) {
    facts.etcd_silent_for =
        now.boot - observed.liveness.etcd_silent_since(facts.node, observed.started);
  } else if (facts.alive) {
    facts.etcd_silent_for =
        observed.view.own() ? now.boot - observed.view.own_at() : now.boot - observed.started;
  }
  if (facts.alive) {
    const gossip::NodeInfo& info = *observed.info(facts.node);
    facts.standing = standing_of(info);
    facts.steps_down = steps_down(info);
    facts.is_primary = postgres_role_from_text(info.postgres_role) == PostgresRole::kPrimary;
    facts.has_database = runs_database(observed, info);
    facts.running_since = observed.listing.running_since(info.address).value_or(WallPoint::max());
    return facts;
  }
  facts.presence = observed.presence_of_dead(now, facts.node);
  facts.presence_text = observed.describe_presence(now, facts.node);
  return facts;
}

std::uint32_t unreplaced_evictions(const std::vector<record::Record>& history) {
  std::uint32_t open = 0;
  for (auto it = history.rbegin(); it != history.rend(); ++it) {
    if (it->outcome != record::Outcome::kDone)
      continue;
    if (is_eviction(it->change))
      ++open;
    if (it->change.kind == record::Kind::kPromote && open > 0)
      --open;
  }
  return open;
}

namespace {

NewcomerFacts newcomer_facts(const Now& now, const Observation& observed,
                             const gossip::NodeInfo& info, TimePoint since) {
  NewcomerFacts newcomer;
  newcomer.node = info.id;
  newcomer.name = info.name;
  newcomer.peer_url = observed.peer_url(info);
  newcomer.standing = standing_of(info);
  newcomer.has_database = runs_database(observed, info);
  newcomer.alive_for = now.boot - since;
  const auto listed = observed.listing.listed_since(info.address);
  const bool is_listed =
      observed.listing.presence(now, info.address) == discovery::Presence::kListed;
  newcomer.listed_for = is_listed && listed
                            ? std::max<Duration>(now.boot - *listed, milliseconds(1))
                            : Duration::zero();
  // A new node starts only if its own NODES has it. The survivors of a failure could not restart
  // with a new list and keep their majority.
  if (observed.config.listing.from_nodes)
    newcomer.listed_for = std::max<Duration>(newcomer.alive_for, milliseconds(1));
  // It has no data, or only data of this cluster: it was evicted while it was away, or has lost its
  // etcd volume.
  const std::string& system = observed.view.database().empty() ? observed.gossip.self().system_id
                                                               : observed.view.database();
  const bool ours = info.cluster ? info.cluster == observed.view.list().header.cluster
                                 : info.data == gossip::DataState::kOnlyPostgres &&
                                       !system.empty() && info.system_id == system;
  newcomer.fresh = info.data == gossip::DataState::kFresh || ours;
  return newcomer;
}

}  // namespace

PlanInput gather(const Now& now, const Observation& observed, const LearnerProgress& learner,
                 const BallotCollector& ballots) {
  PlanInput input;
  std::vector<NodeId> seated;
  for (const etcd::Member& member : observed.view.list().members) {
    MemberFacts facts = member_facts(now, observed, member);
    if (facts.node)
      seated.push_back(facts.node);
    if (!member.learner) {
      facts.contested = ballots.contested(now, member.id);
      input.voters.push_back(std::move(facts));
      continue;
    }
    const gossip::MemberView* heard = observed.heard(facts.node);
    const bool answers =
        heard != nullptr && now.boot - std::max(heard->last_answer, heard->last_ping) <= seconds(2);
    // Nobody can ask the etcd of an unreachable node, so its daemon has to tell.
    const bool says_so = answers && heard->info.condition && heard->info.condition->etcd_follows;
    facts.in_sync =
        answers && !member.name.empty() && (says_so || learner.has_caught_up(now, member.id));
    facts.stuck_for = learner.stuck_for(now, member.id);
    input.learners.push_back(std::move(facts));
  }
  const auto is_seated = [&seated](const NodeId& id) { return contains(seated, id); };
  for (const auto& [id, member] : observed.gossip.members()) {
    if (!observed.alive(id) || member.info.member || member.info.leaving || member.info.stopping ||
        is_seated(id))
      continue;
    if (standing_of(member.info) == Standing::kUnreachable)
      input.unreachable.push_back(newcomer_facts(now, observed, member.info, member.since));
    // A twin or an unreachable node needs a moment to learn its standing. But it never answers a
    // ping.
    const bool was_reached = std::max(member.last_answer, member.last_indirect) != TimePoint{};
    if (!was_reached || member.state != State::kAlive)
      continue;
    input.newcomers.push_back(newcomer_facts(now, observed, member.info, member.since));
  }
  if (!is_seated(observed.self()) && !observed.gossip.self().member) {
    input.newcomers.push_back(
        newcomer_facts(now, observed, observed.gossip.self(), observed.started));
  }
  // A node that has just lost the learner slot, because it made no progress, lets the others go
  // first.
  const auto failed = [&observed](const NewcomerFacts& newcomer) {
    const auto& history = observed.view.history();
    const auto last = std::ranges::find_if(history, [&newcomer](const record::Record& entry) {
      return entry.change.node == newcomer.node;
    });
    return last != history.end() && last->change.rule == record::Rule::kGhostLearner;
  };
  std::stable_partition(input.newcomers.begin(), input.newcomers.end(), std::not_fn(failed));
  std::ranges::stable_sort(input.newcomers, {}, &NewcomerFacts::standing);
  std::erase_if(input.newcomers, [](const NewcomerFacts& newcomer) {
    return newcomer.standing >= Standing::kUnreachable;
  });
  input.from_nodes = observed.config.listing.from_nodes;
  input.instances = observed.instances;
  input.unreplaced_evictions = unreplaced_evictions(observed.view.history());
  input.paused = observed.view.paused() || observed.view.patroni_paused();
  return input;
}

}  // namespace fluxpg::supervisor
