#include "supervisor/core/etcd/recovery/certainty.hpp"

#include <algorithm>
#include <vector>

#include "base/search.hpp"
#include "supervisor/core/etcd/recovery/witness.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kAnsweredLately = seconds(15);

// A wiped node may have cloned PostgreSQL before the majority ended.
bool is_wiped(const Survivor& node) {
  return !node.cluster &&
         (node.data == gossip::DataState::kFresh || node.data == gossip::DataState::kOnlyPostgres);
}

// The node at this address, if it answers this node's own pings.
const Survivor* answering_at(const Now& now, const Observation& observed, const MajorityLoss& loss,
                             const std::string& address) {
  return find_where(loss.survivors, [&](const Survivor& node) {
    return node.address == address &&
           (node.self || now.boot - observed.heard(node.node)->last_answer < kAnsweredLately);
  });
}

std::string turned_off(const Observation& observed) {
  if (!observed.config.automatic_recovery)
    return "RECOVERY=manual is set";
  if (observed.config.shadow)
    return "EVICTIONS=shadow is set";
  if (observed.view.paused() || observed.view.patroni_paused())
    return "an operator has paused evictions or Patroni";
  return observed.state.leave || observed.stopping ? "it leaves or stops" : "";
}

// The nodes of which each has every acknowledged commit, the primary first.
std::vector<std::string> complete_copies(const record::PatroniCluster& keys) {
  if (!keys.quorum_commit)
    return {keys.primary};
  std::vector<std::string> names{keys.sync_primary};
  if (keys.quorum == 0)
    names.insert(names.end(), keys.standbys.begin(), keys.standbys.end());
  return names;
}

std::string unproven_commits(const Observation& observed, const Evidence& evidence) {
  if (!evidence.saw_majority_end)
    return "it did not see the other voters end, so they may have taken commits without it";
  if (!evidence.keys)
    return "its etcd has not told which node was the primary";
  const std::string& own = observed.postgres.system_id;
  const bool usable = !own.empty() && own == observed.view.database() &&
                      !observed.state.clones_postgres &&
                      evidence.loss.survivors.front().copy != EtcdCopy::kNone;
  if (!usable)
    return "it has no complete copy of the database and of etcd's data";
  const bool complete = contains(complete_copies(*evidence.keys), observed.config.name);
  return complete ? "" : "it was not the primary, and may lack acknowledged commits";
}

// Two survivors must not both recover. Equal copies of etcd name the same node, and a node with an
// older copy does nothing.
std::string rival(const Observation& observed, const MajorityLoss& loss,
                  const record::PatroniCluster& keys) {
  const Survivor& self = loss.survivors.front();
  for (const Survivor& other : loss.survivors) {
    if (other.self || is_wiped(other))
      continue;
    if (other.cluster != loss.cluster)
      return other.name + " may hold data of another cluster";
    const bool newer =
        other.copy > self.copy ||
        (other.raft_index ? other.raft_index > self.raft_index : other.copy == self.copy);
    if (newer)
      return other.name + " may have newer data of etcd";
  }
  for (const std::string& name : complete_copies(keys)) {
    if (name == observed.config.name)
      break;
    const auto gone = [&name](const Survivor& node) { return node.name == name && is_wiped(node); };
    if (std::ranges::none_of(loss.survivors, gone))
      return name + " comes first, because it has every commit, too";
  }
  return "";
}

std::string awaited(const Now& now, const Observation& observed, const MajorityLoss& loss) {
  TimePoint heard = observed.started;
  for (const LostVoter& voter : loss.lost) {
    const Survivor* const there = answering_at(now, observed, loss, voter.address);
    if (there == nullptr || !is_wiped(*there))
      return named(voter) + " answers with empty disks";
    heard = std::max(heard, observed.liveness.last_answer(voter.node));
    if (const gossip::MemberView* member = observed.heard(voter.node))
      heard = std::max({heard, member->since, last_heard(*member)});
  }
  for (const std::string& address : observed.listing.listed(now)) {
    if (observed.listing.presence(now, address) == discovery::Presence::kUnlisted)
      continue;
    if (answering_at(now, observed, loss, address) == nullptr)
      return address + " answers: it is listed, and may have a voter's volumes";
  }
  const Duration window = observed.config.listing.absence_window;
  if (now.boot < heard + window)
    return "the lost voters stay silent for " + whole_seconds(window) +
           ": their volumes may have moved";
  const bool current =
      observed.listing.last_good() >= heard + window && observed.listing.can_detect_absence(now);
  return current ? "" : observed.config.listing.source() + " tells which nodes there are now";
}

}  // namespace

std::string doubt_about_loss(const Now& now, const Observation& observed,
                             const Evidence& evidence) {
  const MajorityLoss& loss = evidence.loss;
  std::string why = turned_off(observed);
  if (why.empty() && (loss.has_leader || loss.live >= loss.needed))
    why = "a majority may still live";
  if (why.empty())
    why = unproven_commits(observed, evidence);
  if (why.empty() && evidence.keys)
    why = rival(observed, loss, *evidence.keys);
  if (!why.empty())
    return "this node does not recover the cluster by itself: " + why;
  why = awaited(now, observed, loss);
  return why.empty() ? ""
                     : "this node has every commit, and recovers the cluster by itself if " + why;
}

}  // namespace fluxpg::supervisor
