#include "supervisor/core/postgres/maintenance/moves.hpp"

#include <limits>
#include <tuple>

#include "base/search.hpp"
#include "supervisor/core/observation/gone.hpp"

namespace fluxpg::supervisor {

namespace {

using MoveKind = Move::Kind;

// Clients wait while the next primary replays the rest. A standby that a long read holds up is
// late, but may have little to replay.
constexpr double kSuccessorLagSeconds = 5;
constexpr std::uint64_t kReplayedAtOnce = 64 << 20;
// A standby that lags more may still fill its disk.
constexpr std::uint64_t kHasUsedItsRoom = 16 << 20;
constexpr std::uint64_t kUnknownLag = std::numeric_limits<std::uint64_t>::max();

Standing standing_called(const Situation& s, const std::string& name) {
  const gossip::NodeInfo* node = node_called(s.observed, name);
  return node == nullptr ? Standing::kEligible : standing_of(*node);
}

// A surplus node may follow a better primary only if that one cannot stay.
bool may_follow(const Situation& s, const std::string& name, Work work) {
  const Standing next = standing_called(s, name);
  const Standing present = standing_called(s, s.patroni.primary);
  if (work == Work::kIneligible) {
    const gossip::NodeInfo* node = node_called(s.observed, name);
    return node != nullptr && is_better_primary(s.observed, *node, s.observed.gossip.self());
  }
  return next < Standing::kUnreachable &&
         (next <= present || is_forced_switchover(work) || work == Work::kLeave);
}

// A WAL sender outlives a vanished standby by seconds, so gossip and the standby's own report must
// agree.
bool is_dependable(const Situation& s, const std::string& name) {
  const gossip::NodeInfo* node = node_called(s.observed, name);
  if (node == nullptr || !s.is_ready(name) || !s.patroni.member(name).may_confirm)
    return false;
  const gossip::MemberView* heard = s.observed.heard(node->id);
  const auto vitals = s.view.vitals_of(node->id);
  return (heard == nullptr || heard->state == gossip::State::kAlive) && !node->stopping &&
         (!vitals || vitals->answers);
}

// What must happen before this standby may stop. A cluster of two has no other
// standby to wait for.
Obstacle missing_standby(const Situation& s, const std::string& name) {
  const record::PatroniCluster& c = s.patroni;
  const bool of_two = s.observed.instances != 0 && s.observed.instances <= 2;
  if (!c.quorum_commit || name == c.primary)
    return std::nullopt;
  if (!s.primary_runs() && (name == c.sync_primary || contains(c.standbys, name)))
    return WorkWait{Awaited::kPrimary};
  if (!s.primary_runs() || of_two || !s.primary.standbys.contains(name) || c.is_in_reserve(name))
    return std::nullopt;
  const auto others = std::ranges::count_if(s.primary.standbys, [&](const auto& each) {
    return each.first != name && !c.is_in_reserve(each.first) && is_dependable(s, each.first);
  });
  if (others >= std::max<std::int64_t>(1, std::ssize(c.standbys) - c.quorum))
    return std::nullopt;
  return WorkWait{Awaited::kAnotherStandby, name};
}

// Nothing depends on such a node yet. It may itself wait for a restart, which brings more
// replication slots.
bool awaits_first_clone(const record::PatroniCluster& cluster, const std::string& name) {
  return name != cluster.primary && cluster.is_in_reserve(name) &&
         !cluster.members.at(name).replica;
}

// What a restart waits for. Unlike a switchover it is never urgent.
Obstacle late_node(const Situation& s) {
  for (const auto& [name, member] : s.patroni.members) {
    if (awaits_first_clone(s.patroni, name))
      continue;
    if (!s.is_ready(name))
      return WorkWait{Awaited::kCatchUp, name};
  }
  return std::nullopt;
}

// For work that nothing forces.
Obstacle flaw_of_cluster(const Situation& s) {
  for (const MemberId voter : s.observed.view.electorate().voters) {
    if (!s.observed.alive(s.observed.node_of(voter)))
      return WorkWait{Awaited::kReturn, s.observed.name_of(voter)};
  }
  return late_node(s);
}

NextStep hand_over(const Job& job, const Situation& s) {
  const std::string& primary = s.patroni.primary;
  if (primary == job.first_primary)
    return WorkWait{Awaited::kHandOver, primary};
  if (primary == job.successor || (job.successor.empty() && job.begun()))
    return JobEnd{true, primary + " is the primary"};
  if (job.begun())
    return JobEnd{false, primary + " became the primary instead of " + job.successor};
  if (job.ordered && s.patroni.members.size() == 1)
    return JobEnd{false, "there is no standby"};
  if (!job.successor.empty() && !may_follow(s, job.successor, job.work))
    return JobEnd{false, job.successor + " is " + to_text(standing_called(s, job.successor)) +
                             ", so it must not become the primary"};
  if (std::string next = successor(s, job.successor, job.work); !next.empty())
    return Move{MoveKind::kSwitchOver, primary, std::move(next)};
  if (job.work == Work::kFullDisk)
    return WorkWait{Awaited::kSuccessorWithRoom, job.successor};
  return WorkWait{
      job.work == Work::kDamagedPages ? Awaited::kVerifiedSuccessor : Awaited::kSuccessor,
      job.successor};
}

// A standby needs a higher limit, such as max_connections, before the primary, and can take a lower
// one only after it.
std::deque<Job::Restart> all_restarts(const record::PatroniCluster& cluster, bool only_pending) {
  std::deque<Job::Restart> all;
  for (const auto& [leads, if_pending] :
       {std::pair(false, only_pending), std::pair(true, only_pending), std::pair(false, true)}) {
    for (const auto& [name, member] : cluster.members) {
      if ((name == cluster.primary) == leads && !awaits_first_clone(cluster, name))
        all.push_back({name, if_pending});
    }
  }
  return all;
}

// The primary restarts in its place. That needs no election, and only so can it take a lower limit.
NextStep restart_next(Job& job, const Situation& s) {
  if (const Obstacle late = late_node(s))
    return *late;
  if (!job.begun())
    job.restarts = all_restarts(s.patroni, job.only_pending);
  if (!job.begun() && job.only_here)
    job.restarts = {{s.observed.config.name, false}};
  // Settings that a node has refused are tried on no other one. An operator's restart tries them
  // there again.
  const auto* refusing = find_where(
      s.patroni.members, [](const auto& member) { return member.second.refuses_settings; });
  if (!job.begun() && !job.only_here && refusing != nullptr) {
    if (!job.ordered)
      return WorkWait{Awaited::kOtherSettings, refusing->first};
    if (!job.only_pending)
      job.restarts.erase(std::ranges::find(job.restarts, refusing->first, &Job::Restart::node));
    job.restarts.push_front({refusing->first, false});
  }
  for (const Job::Restart& each : job.restarts) {
    if (!s.patroni.members.contains(each.node))
      return WorkWait{Awaited::kReturn, each.node};
  }
  for (; !job.restarts.empty(); job.restarts.pop_front()) {
    const Job::Restart& next = job.restarts.front();
    const Obstacle missing = missing_standby(s, next.node);
    if (!missing)
      return Move{MoveKind::kRestart, next.node};
    if (!next.if_pending || s.patroni.member(next.node).needs_restart)
      return *missing;
  }
  return JobEnd{true, job.has_restarted ? "PostgreSQL has restarted, and all standbys stream"
                                        : "No node needs a restart"};
}

NextStep change_secret(const Job& job, const Situation& s) {
  const std::string& self = s.observed.config.name;
  const std::string next = s.patroni.primary == self ? successor(s, "", job.work) : "";
  if (!job.despite_unwell) {
    // etcd restarts, too. A primary hands over only if it may stop afterwards. It then has the
    // successor's place.
    if (const Obstacle flaw = flaw_of_cluster(s))
      return *flaw;
    if (const Obstacle missing = missing_standby(s, next.empty() ? self : next))
      return *missing;
  }
  return next.empty() ? Move{MoveKind::kRestartPrograms, self} : hand_over(job, s);
}

NextStep stop_for_upgrade(const Situation& s) {
  std::string second = successor(s, "", Work::kUpgrade);
  const bool is_single = s.observed.instances == 1 && s.patroni.members.size() == 1;
  if (second.empty() && !is_single)
    return WorkWait{Awaited::kStandbyThatMayLead};
  return Move{MoveKind::kUpgrade, s.patroni.primary, std::move(second)};
}

NextStep let_go(const Situation& s) {
  const std::string& self = s.observed.config.name;
  if (s.observed.postgres.role == PostgresRole::kPrimary)
    return WorkWait{Awaited::kDemotion};
  // Whoever tells the second of two nodes to leave wants a cluster of one.
  const std::size_t other_voters =
      s.observed.view.electorate().voters.size() - (s.observed.votes(s.observed.self()) ? 1 : 0);
  // The key of a node that has just left outlives it.
  const auto staying = std::ranges::count_if(s.patroni.members, [&](const auto& member) {
    const gossip::NodeInfo* node = node_called(s.observed, member.first);
    return member.first != self && (node == nullptr || !node->leaving);
  });
  const bool leaves_one =
      other_voters == 1 && staying <= 1 && s.primary_runs() && !s.patroni.strict_commit;
  if (const Obstacle missing = missing_standby(s, self); missing && !leaves_one)
    return *missing;
  return Move{MoveKind::kLetGo, self};
}

}  // namespace

std::size_t preference_of(const Preferences& preferences, const std::string& name) {
  const auto found = preferences.find(name);
  return found == preferences.end() ? std::numeric_limits<std::size_t>::max() : found->second;
}

bool is_late(const Vitals& standby) {
  return standby.lag_seconds.value_or(0) > kSuccessorLagSeconds &&
         standby.lag_bytes.value_or(kUnknownLag) > kReplayedAtOnce;
}

bool Situation::is_ready(const std::string& name) const {
  if (!primary_runs() || name == patroni.primary)
    return primary_runs();
  const auto found = primary.standbys.find(name);
  if (found == primary.standbys.end())
    return false;
  if (patroni.is_in_reserve(name))
    return true;
  return !patroni.quorum_commit || !patroni.member(name).may_confirm ||
         (found->second && contains(patroni.standbys, name));
}

const gossip::NodeInfo* node_called(const Observation& observed, const std::string& name) {
  return observed.info(bearer_of(observed, name).id);
}

bool is_better_primary(const Observation& observed, const gossip::NodeInfo& node,
                       const gossip::NodeInfo& other) {
  if (standing_of(node) != Standing::kSurplus || standing_of(other) != Standing::kSurplus)
    return standing_of(node) < standing_of(other);
  const auto since = observed.listing.running_since(node.address);
  const auto other_since = observed.listing.running_since(other.address);
  return since && other_since && *since < *other_since;
}

std::string successor(const Situation& s, const std::string& wanted, Work work) {
  std::string best;
  std::tuple<bool, bool, Standing, bool, std::size_t, bool, WallPoint, std::uint64_t> least;
  for (const auto& [name, confirms] : s.primary.standbys) {
    if (!is_dependable(s, name) || !s.patroni.member(name).may_lead ||
        (!wanted.empty() && name != wanted))
      continue;
    if (!may_follow(s, name, work))
      continue;
    const gossip::NodeInfo& node = *node_called(s.observed, name);
    const Vitals vitals = s.view.vitals_of(node.id).value_or(Vitals{});
    const health::Report* report = s.view.report_of(node.id);
    const std::uint64_t lag = vitals.lag_bytes.value_or(kUnknownLag);
    const bool has_room =
        report != nullptr && report->roomy && report->fit && lag < kHasUsedItsRoom;
    if (is_late(vitals) || node.leaving || (work == Work::kFullDisk && !has_room))
      continue;
    const bool damaged = report != nullptr && report->damage_id != 0;
    const bool unproved = work == Work::kDamagedPages &&
                          (vitals.disk_full || !s.view.is_verified(node.id, s.observed.self()));
    if (unproved)
      continue;
    // A newer node may be surplus, too, and not know it yet.
    const auto since =
        work == Work::kIneligible ? s.observed.listing.running_since(node.address) : std::nullopt;
    const std::tuple rank(damaged, vitals.disk_full, standing_of(node), lag > kReplayedAtOnce,
                          preference_of(s.preferences, name), !s.observed.votes(node.id),
                          since.value_or(WallPoint::max()), lag);
    if (best.empty() || rank < least) {
      best = name;
      least = rank;
    }
  }
  return best;
}

Obstacle missing_for_repair(const Situation& s, bool for_pages) {
  const gossip::NodeInfo* primary = node_called(s.observed, s.patroni.primary);
  const bool verified = primary != nullptr && s.view.is_verified(primary->id, s.observed.self());
  if (for_pages && !verified)
    return WorkWait{Awaited::kVerifiedPrimary};
  return missing_standby(s, s.observed.config.name);
}

NextStep next_step(Job& job, const Situation& s) {
  const bool leads = s.patroni.primary == s.observed.config.name;
  if (job.work == Work::kLeave && !job.begun() && !leads)
    return let_go(s);
  const bool moves_itself =
      is_forced_switchover(job.work) || job.work == Work::kPlacement || job.work == Work::kUpgrade;
  if (moves_itself && !job.begun() && !leads)
    return WorkWait{Awaited::kLeaderKey};
  if (!s.primary_runs() && !(job.despite_unwell && !job.begun()))
    return WorkWait{s.patroni.primary.empty() ? Awaited::kPrimary : Awaited::kRunAsPrimary,
                    s.patroni.primary};
  // Nothing forces these two, so they take the primary down only in a whole cluster.
  const bool is_unforced =
      job.work == Work::kUpgrade || (job.work == Work::kPlacement && !job.begun());
  if (const Obstacle flaw = is_unforced ? flaw_of_cluster(s) : std::nullopt)
    return *flaw;
  if (job.work == Work::kUpgrade)
    return stop_for_upgrade(s);
  if (job.work == Work::kRestart)
    return restart_next(job, s);
  return job.work == Work::kSecret && !job.begun() ? change_secret(job, s) : hand_over(job, s);
}

}  // namespace fluxpg::supervisor
