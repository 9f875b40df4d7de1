#include "supervisor/core/postgres/maintenance/placement.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

#include "supervisor/core/observation/gone.hpp"
#include "supervisor/core/view/describe.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kPlacementLooksEvery = seconds(1);
constexpr Duration kSessionsAreFresh = seconds(3);
constexpr Duration kObstacleOfAJob = seconds(30);
constexpr double kCostStepMs = 5;  // between successors whose costs differ less, the lag decides

std::string in_ms(double ms) {
  return std::to_string(std::llround(ms)) + " ms";
}

bool runs_undisturbed(const Observation& observed, const NodeId& node) {
  const gossip::MemberView* heard = observed.heard(node);
  return heard != nullptr ? heard->state == gossip::State::kAlive && !heard->info.stopping
                          : node == observed.self();
}

}  // namespace

bool Placement::has_long_local_transaction() const {
  return std::ranges::any_of(view_->parts<LocalReads>(), [](const auto& each) {
    return each.second->oldest_local_transaction > kLongTransaction;
  });
}

void Placement::take(MoveObstacleSeen seen) {
  if (seen.obstacle.empty() &&
      std::ranges::contains(slot_problems(*view_), Code("slot-not-copied"), &Problem::code))
    seen.obstacle = "the standbys to have a copy of each slot";
  // The primary does not see a transaction that is still on a standby, but a switchover would end
  // that transaction too.
  if (seen.obstacle.empty() && has_long_local_transaction())
    seen.obstacle = "a moment without a long transaction on a standby";
  if (seen.obstacle.empty() && obstructed_.length(seen.asked_at) >= kObstacleOfAJob)
    job_ended_at_ = seen.asked_at;
  obstructed_.set(!seen.obstacle.empty(), seen.asked_at);
  sessions_ = std::move(seen);
}

void Placement::tick(const Now& now, const Observation& observed,
                     const record::PatroniCluster& patroni, Effects& out) {
  if (now.boot < next_look_ || (nodes_.empty() && view_->parts<PlacementReport>().empty()))
    return;
  next_look_ = now.boot + kPlacementLooksEvery;
  if (job_ended_at_ && now.boot - *job_ended_at_ > observed.config.placement.traffic_window())
    job_ended_at_.reset();
  follow_primary(observed);
  survey(now, observed, patroni);
  rank(observed);
  choose(now, observed, patroni);
  if (leads_)
    cooldown_.tick(now, observed, out);
  if (!target().empty() && !disagreement_ && cooldown_.is_over())
    out.push(FindMoveObstacle{node_slots(patroni)});
}

PlacementReport Placement::report(const AgentConfig& config, const TrafficSeen& seen) const {
  const auto* reads = view_->part_of<LocalReads>(view_->self());
  PlacementReport report{
      {}, seen.traffic, config.placement.primary_on, reads != nullptr && reads->share};
  for (const NodeView& node : view_->nodes()) {
    if (node.lives() && node.link.state == gossip::LinkState::kOk)
      report.round_trips_ms[node.name] = node.link.rtt_ms;
  }
  return report;
}

void Placement::follow_primary(const Observation& observed) {
  const NodeId primary = view_->primary();
  primary_ = primary ? observed.name_of(primary) : "";
  leads_ = primary == observed.self();
  if (!primary || primary == last_primary_)
    return;
  cooldown_.forget();
  // A node that still runs has lost the role to `patronictl switchover`, or because it was sick.
  // Neither is to be undone soon.
  if (leads_ && last_primary_ && runs_undisturbed(observed, last_primary_))
    cooldown_.begin();
  last_primary_ = primary;
}

void Placement::survey(const Now& now, const Observation& observed,
                       const record::PatroniCluster& patroni) {
  std::map<NodeId, std::string> live;
  for (const NodeView& node : view_->nodes()) {
    if (node.lives())
      live[node.id] = node.name;
  }
  nodes_.clear();
  for (const auto& [id, name] : live)
    nodes_.insert(name);
  traffic_.reset();
  disagreement_.reset();
  bool all_are_linked = true;
  std::set<std::string> confirming;
  for (const auto& [id, name] : live) {
    if (patroni.members.contains(name) && patroni.member(name).may_confirm &&
        !patroni.is_in_reserve(name))
      confirming.insert(name);
    const auto* heard = view_->part_of<PlacementReport>(id);
    if (heard == nullptr) {
      disagreement_ = WorkWait{Awaited::kRoundTrips, name};
      continue;
    }
    const PlacementReport& report = *heard;
    distances_.take(now.boot, name, report.round_trips_ms);
    for (const std::string& other : nodes_)
      all_are_linked = all_are_linked && (other == name || report.round_trips_ms.contains(other));
    if (name == primary_)
      traffic_ = report.traffic;
    if (report.primary_on != observed.config.placement.primary_on)
      disagreement_ = WorkWait{Awaited::kSamePrimaryOn, name};
  }
  const bool is_known = traffic_ && all_are_linked;
  costs_ = is_known ? costs_of(*traffic_, distances_, nodes_, confirming) : Costs{};
}

void Placement::rank(const Observation& observed) {
  const std::string& primary_on = observed.config.placement.primary_on;
  by_name_ = !primary_on.empty() && primary_on != kOnClients && primary_on != kOnAnyNode;
  moves_ = !primary_on.empty() || (traffic_ && traffic_->moves_by_default);
  preferences_.clear();
  if (primary_on == kOnAnyNode)
    return;
  if (!by_name_) {
    for (const auto& [name, ms] : costs_)
      preferences_[name] = static_cast<std::size_t>(ms / kCostStepMs);
    return;
  }
  std::istringstream entries(primary_on);
  for (std::string entry; std::getline(entries, entry, ',');) {
    for (const std::string& name : nodes_) {
      if (entry == name || entry == bearer_of(observed, name).address)
        preferences_.try_emplace(name, preferences_.size());
    }
  }
}

// Stricter than successor(), because nothing forces this move.
bool Placement::is_fit(const Observation& observed, const record::PatroniCluster& patroni,
                       const std::string& name) const {
  const gossip::NodeInfo* node = node_called(observed, name);
  if (node == nullptr || node->leaving || standing_of(*node) != Standing::kEligible)
    return false;
  const health::Report* report = view_->report_of(node->id);
  if (report == nullptr || !patroni.members.contains(name) || !runs_undisturbed(observed, node->id))
    return false;
  const bool serves = report->fit && report->streams && report->roomy && report->damage_id == 0 &&
                      !report->lacks_module;
  return serves && patroni.member(name).may_lead && patroni.member(name).may_confirm &&
         !is_late(view_->vitals_of(node->id).value_or(Vitals{}));
}

// True if a primary on `present` should move to `name`.
bool Placement::is_better(const std::string& name, const std::string& present) const {
  if (!nodes_.contains(present) || !preferences_.contains(name))
    return false;
  if (by_name_)
    return preference_of(preferences_, name) < preference_of(preferences_, present);
  return is_worth_a_move(costs_.at(present), costs_.at(name));
}

// Each node has its own time, so two that are about equally good do not keep each other from
// lasting. A second choice, from which the primary would soon move on, needs twice as long.
void Placement::choose(const Now& now, const Observation& observed,
                       const record::PatroniCluster& patroni) {
  const auto order = [this](const std::string& name) {
    return by_name_ ? static_cast<double>(preferences_.at(name)) : costs_.at(name);
  };
  std::map<std::string, ConditionTimer> since;
  for (const std::string& name : nodes_) {
    if (is_better(name, primary_) && is_fit(observed, patroni, name))
      since[name] = better_since_[name];
  }
  better_since_ = std::move(since);
  better_.clear();
  for (auto& [name, timer] : better_since_) {
    const bool is_outdone = std::ranges::any_of(
        better_since_, [&](const auto& other) { return is_better(other.first, name); });
    const Duration needed = observed.config.placement.move_after * (is_outdone ? 2 : 1);
    const bool lasts = timer.holds_for(true, now.boot, needed);
    if (lasts && (better_.empty() || order(name) < order(better_)))
      better_ = name;
  }
}

Obstacle Placement::obstacle(const Now& now) const {
  if (disagreement_)
    return disagreement_;
  if (!cooldown_.is_over())
    return WorkWait{Awaited::kEndOfCooldown};
  const bool is_fresh = sessions_ && now.boot - sessions_->asked_at <= kSessionsAreFresh;
  if (sessions_ && !sessions_->obstacle.empty())
    return WorkWait{Awaited::kEndOfObstacle, "", sessions_->obstacle};
  // The job that held the move up may also have made the traffic that asks for it.
  if (job_ended_at_)
    return WorkWait{Awaited::kNewCount};
  if (!is_fresh)
    return WorkWait{Awaited::kLookAtSessions};
  return std::nullopt;
}

std::string Placement::saving() const {
  return "an average statement waits " + in_ms(costs_.at(better_)) +
         " for the network instead of " + in_ms(costs_.at(primary_));
}

std::string Placement::reason() const {
  return "the primary moves from " + primary_ + " to " + better_ +
         (by_name_ ? ", which PRIMARY_ON prefers" : ", where " + saving());
}

void Placement::suggest(NodeStatus& out) const {
  if (by_name_ && preferences_.empty())
    out.suggestions.push_back(
        {"unknown-primary-on", "",
         "PRIMARY_ON names no running node. `fluxpgctl members` shows the names"});
  if (!moves_ && !better_.empty()) {
    out.suggestions.push_back({"move-primary", better_,
                               "with the primary on " + better_ + ", " + saving() +
                                   ". Run `fluxpgctl switchover " + better_ +
                                   "`, or set PRIMARY_ON=clients on all nodes"});
  }
  for (const MemberRow& row : out.members) {
    const auto* heard = view_->part_of<PlacementReport>(row.node);
    if (!traffic_ || !traffic_->loads.contains(row.name) || !row.round_trip_ms || heard == nullptr)
      continue;
    if (heard->reads_locally || (moves_ && better_since_.contains(row.name) && better_.empty()))
      continue;
    if (!is_worth_local_reads(traffic_->loads.at(row.name), *row.round_trip_ms))
      continue;
    out.suggestions.push_back({"local-reads", row.name,
                               "the clients of " + row.name +
                                   " mostly read, and each statement waits " +
                                   in_ms(*row.round_trip_ms) +
                                   " for the primary. With LOCAL_READS=on and port 6432, that node "
                                   "answers their reads itself"});
  }
}

void Placement::describe(NodeStatus& out) const {
  for (MemberRow& row : out.members) {
    const bool lives = row.gossip && !gossip::is_gone(*row.gossip);
    if (lives && !primary_.empty())
      row.round_trip_ms = distances_.ms(row.name, primary_);
  }
  suggest(out);
}

}  // namespace fluxpg::supervisor
