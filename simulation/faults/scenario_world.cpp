#include "simulation/faults/scenario_world.hpp"

#include <algorithm>

#include "simulation/faults/scenario_faults.hpp"
#include "simulation/scenario/events.hpp"
#include "simulation/sim/patroni_keys.hpp"
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {

using Event = supervisor::Say::Event;

// Events as scenarios name them, and as agents report them.
const std::map<std::string, std::vector<Event>>& events() {
  static const std::map<std::string, std::vector<Event>> kEvents = {
      {"decided", {Event::kRemovalDecided, Event::kAdditionDecided, Event::kPromotionDecided}},
      {"member_remove_called", {Event::kRemovalCalled}},
      {"learner_add_called", {Event::kAdditionCalled}},
      {"promote_called", {Event::kPromotionCalled}},
      {"done", {Event::kClosedAsDone}},
      {"refuted", {Event::kClosedAsRefuted}},
      {"voided", {Event::kClosedAsVoid}},
      {"remover_elected", {Event::kRemoverElected}},
      {"remover_resigned", {Event::kRemoverKeyLost, Event::kRemoverKeyGivenUp}},
      {"founding_proposed", {Event::kFoundingProposed}},
      {"founding_promised", {Event::kFoundingPromised}},
  };
  return kEvents;
}

}  // namespace

ScenarioWorld::ScenarioWorld(Simulation& sim)
    : sim_(sim), began_(sim.now()), was_voter_(sim.hosts()) {
  for (Node node = 0; node < sim.hosts(); ++node) {
    data_.push_back(sim.etcd().identity(node));
    databases_.push_back(sim.host(node).system_id);
  }
  for (const auto& [name, told] : events()) {
    for (const Event event : told)
      listen_for(event);
  }
  observe();
}

// Without simulated replication there is no failover. If the last primary stops working, this
// chooses another node.
void ScenarioWorld::choose_primary() {
  if (sim_.replication() != nullptr) {
    primary_ = sim_.replication()->primary();
    return;
  }
  const auto can_lead = [this](Node node) {
    return sim_.works(node) && sim_.host(node).patroni && !sim_.host(node).system_id.empty();
  };
  if (!primary_)
    primary_ = sim_.postgres_leader();
  if (primary_ && can_lead(*primary_))
    return;
  primary_.reset();
  for (Node node = 0; node < sim_.hosts() && !primary_; ++node) {
    if (can_lead(node))
      primary_ = node;
  }
}

void ScenarioWorld::observe() {
  choose_primary();
  if (sim_.etcd().commits() == commits_)
    return;
  commits_ = sim_.etcd().commits();
  const std::string& app = sim_.host(0).persistent.app;
  clusters_ = static_cast<std::size_t>(std::count_if(
      sim_.etcd().clusters().begin(), sim_.etcd().clusters().end(),
      [&app](const auto& entry) { return entry.second.keys.count(record::founded_key(app)) > 0; }));
  remover_.reset(), victim_.reset(), open_ = false;
  const etcd_model::Cluster* cluster = sim_.cluster();
  if (cluster == nullptr)
    return;
  if (const auto key = cluster->keys.find(record::remover_key(app)); key != cluster->keys.end()) {
    const auto holder = record::remover_from_json(key->second.value);
    for (Node node = 0; holder && node < sim_.hosts(); ++node) {
      if (sim_.host(node).signing->id() == holder->node)
        remover_ = node;
    }
  }
  if (const auto key = cluster->keys.find(record::record_key(app)); key != cluster->keys.end()) {
    const auto decision = record::record_from_json(key->second.value);
    open_ = decision && decision->open();
    if (open_ && decision->change.kind == record::Kind::kRemove)
      victim_ = sim_.etcd().host_of(cluster->id, decision->change.member);
  }
  for (Node node = 0; node < sim_.hosts(); ++node) {
    if (sim_.is_voter(node))
      was_voter_[node] = sim_.etcd().identity(node)->second;
  }
}

bool ScenarioWorld::evicted(Node node) const {
  return was_voter_[node] && sim_.cluster() != nullptr &&
         sim_.cluster()->find(*was_voter_[node]) == nullptr;
}

bool ScenarioWorld::confirms(Node node) const {
  return sim_.cluster() != nullptr && PatroniStore(sim_).read().sync.standbys.contains(node);
}

std::optional<scenario::Node> ScenarioWorld::leader() const {
  const std::size_t host = sim_.leader_host();
  return host == sim_.hosts() ? std::nullopt : std::optional(host);
}

std::string ScenarioWorld::last_rule() const {
  std::string rule;
  for (const record::Record& entry : sim_.history()) {
    if (entry.change.kind == record::Kind::kRemove && entry.outcome == record::Outcome::kDone)
      rule = to_text(entry.change.rule);
  }
  return rule;
}

scenario::Status ScenarioWorld::status(Node node) const {
  const supervisor::NodeStatus seen = sim_.snapshot(node);
  scenario::Status out;
  out.health = to_text(seen.health());
  out.evictions = to_text(seen.evictions);
  out.voters_live = seen.voters_live;
  out.failures_survivable = static_cast<std::size_t>(seen.failures_survivable);
  for (const supervisor::Problem& problem : seen.problems)
    out.sentences.push_back(with_code(problem));
  for (const supervisor::Activity& doing : seen.doing)
    out.sentences.push_back(doing.what +
                            (doing.waits_for.empty() ? "" : " waits for: " + doing.waits_for));
  return out;
}

void ScenarioWorld::listen_for(Event event) {
  sim_.when_said({event}, std::chrono::hours(100'000), [this, event](std::size_t) {
    ++told_[event];
    listen_for(event);
  });
}

std::uint64_t ScenarioWorld::counted(const std::string& states) const {
  std::uint64_t sum = 0;
  const auto& reached = sim_.states().reached();
  for (auto state = reached.lower_bound(states);
       state != reached.end() && state->first.rfind(states, 0) == 0; ++state)
    sum += state->second;
  return sum;
}

std::uint64_t ScenarioWorld::happened(const std::string& event) const {
  if (event == "veto_sent")
    return counted("veto: ");
  if (event == "vote_sent")
    return counted("veto: ") + counted("dead ") + counted("abstention: ");
  std::uint64_t sum = 0;
  for (const Event each : events().at(event)) {
    const auto told = told_.find(each);
    sum += told == told_.end() ? 0 : told->second;
  }
  return sum;
}

void ScenarioWorld::carry_out(const scenario::ResolvedFault& deed) {
  simulation::carry_out(sim_, deed);
}

}  // namespace fluxpg::simulation
