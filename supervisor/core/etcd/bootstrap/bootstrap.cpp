#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/core/etcd/bootstrap/postgres_copies.hpp"
#include "supervisor/core/interface/life_cycle.hpp"
#include "supervisor/core/interface/quorum.hpp"

namespace fluxpg::supervisor {

using discovery::Presence;
using gossip::DataState;
using gossip::State;
using verdict::Founder;
using verdict::FoundingPlan;
using verdict::FoundingPromise;
using verdict::FoundingStart;

namespace {

constexpr const char* kWhat = "bootstrapping a cluster";
constexpr Duration kResendPlan = seconds(1);
constexpr Duration kRecently = minutes(10);
constexpr Duration kStopAgain = seconds(30);
constexpr Duration kClusterCallsWithin = seconds(8);  // two attempts to connect
// A node that has lost its row sees the new ones at its next poll, which takes up to a minute, and
// then calls them.
constexpr Duration kUnlistedCallsWithin = seconds(90);
constexpr Duration kClocksDifferBy = minutes(10);  // at most, on hosts that Flux accepts

bool has_no_etcd(const gossip::NodeInfo& info) {
  return info.data == DataState::kFresh || info.data == DataState::kOnlyPostgres;
}

// Live nodes without etcd data, this node included, by standing and id. A node whose database an
// operator gave up is left out.
std::vector<const gossip::NodeInfo*> bootstrap_candidates(const Observation& observed,
                                                          const std::set<std::string>& without) {
  std::map<NodeId, const gossip::NodeInfo*> nodes{{observed.self(), &observed.gossip.self()}};
  for (const auto& [id, member] : observed.gossip.members()) {
    const bool given_up =
        member.info.data == DataState::kOnlyPostgres && without.count(member.info.address) > 0;
    if (member.state == State::kAlive && has_no_etcd(member.info) && !member.info.cluster &&
        !given_up)
      nodes[id] = &member.info;
  }
  std::vector<const gossip::NodeInfo*> result;
  for (const auto& [id, info] : nodes) {
    if (standing_of(*info) != Standing::kTwin || id == observed.self())
      result.push_back(info);
  }
  std::ranges::stable_sort(result, {},
                           [](const gossip::NodeInfo* info) { return standing_of(*info); });
  return result;
}

// True if a new node without etcd data answers at a dead node's address. Then the dead node's disk
// is gone.
bool is_replaced(const Now& now, const Observation& observed, const NodeId& id,
                 const gossip::MemberView& member) {
  if (member.state == State::kAlive)
    return false;
  if (member.info.gossip_endpoint() == observed.gossip.self().gossip_endpoint())
    return true;
  const gossip::NodeInfo* const other = observed.node_at_same_address(now, id);
  return other != nullptr && has_no_etcd(*other) && !other->cluster;
}

// True if a silent member will not return: an operator says so, or Flux has dropped it and all
// instances run elsewhere.
bool is_gone(const Now& now, const Observation& observed, const gossip::MemberView& member,
             const std::set<std::string>& without) {
  if (observed.alive(member.info.id))
    return false;
  if (without.contains(member.info.address))
    return true;
  if (observed.config.listing.from_nodes)
    return false;  // DNS may hide a stopped node
  return now.boot - member.since >= observed.config.listing.absence_window &&
         observed.listing.presence(now, member.info.address) == Presence::kUnlisted &&
         bootstrap_candidates(observed, without).size() >= observed.instances;
}

// The addresses of all live and all listed nodes, and of those that an operator excluded.
std::set<std::string> known_addresses(const Now& now, const Observation& observed,
                                      std::set<std::string> known) {
  known.insert(observed.config.address);
  known.merge(observed.listing.listed(now));
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.state == State::kAlive)
      known.insert(member.info.address);
  }
  return known;
}

// Flux deletes what it no longer lists. NODES proves no such thing, so only the whole list may
// found a cluster. Empty if it is there.
std::string gap_in_nodes(const Now& now, const Observation& observed, std::set<std::string> known) {
  if (!observed.listing.unresolved().empty())
    return observed.listing.unresolved().front() +
           " to resolve, or to be removed from NODES: it may hold the only copy of the data";
  if (!observed.listing.has_good_answer() || observed.instances == 0)
    return "the addresses of NODES";
  known.merge(observed.listing.listed(now));
  if (known.size() < observed.instances) {
    return std::to_string(observed.instances) + " nodes, but NODES leads to " +
           std::to_string(known.size()) + ": start the others, or correct NODES or EXPECTED_NODES";
  }
  const bool early = now.boot - observed.started < kClusterCallsWithin;
  return early ? "a few seconds, in which an existing cluster can reach this node" : "";
}

// New nodes cannot know of old ones whose rows have expired. But those see the new rows, so they
// get the time to call one of the new nodes.
Duration time_left_for_calls(const Now& now, const Observation& observed,
                             const std::vector<const gossip::NodeInfo*>& candidates) {
  Duration left = kUnlistedCallsWithin;
  for (const gossip::NodeInfo* node : candidates) {
    const auto listed_since = observed.listing.listed_since(node->address);
    const auto running_since = observed.listing.running_since(node->address);
    if (!listed_since)
      continue;
    const bool is_long_known = running_since && now.wall - *running_since > kClocksDifferBy;
    left = std::min(left,
                    is_long_known ? Duration{} : kUnlistedCallsWithin - (now.boot - *listed_since));
  }
  // A redeploy can wipe a node and keep its row. The old nodes know that address, and only have to
  // connect again.
  if (observed.config.on_flux_host)
    left = std::max(left, kClusterCallsWithin - (now.boot - observed.started));
  return left;
}

// What a cluster with a new database waits for; empty: nothing.
std::string obstacle_to_new_database(const Now& now, const Observation& observed,
                                     const std::vector<const gossip::NodeInfo*>& candidates) {
  if (!observed.config.may_create_database()) {
    return "a node with the database " + observed.config.expected_database +
           ": EXPECTED_POSTGRES_SYSTEM_ID forbids an empty one. If the data is lost, restore a "
           "backup, or remove the variable";
  }
  if (observed.config.listing.from_nodes || !observed.listing.has_good_answer())
    return "";
  const Duration left = time_left_for_calls(now, observed, candidates);
  return left > Duration{} ? "another " + whole_seconds(left) +
                                 ", in which older nodes that Flux no longer lists can call"
                           : "";
}

bool has_promised(const NodeState& state, std::uint64_t round, const std::string& token) {
  return state.plan() != nullptr && state.plan()->round == round && state.plan()->token == token;
}

}  // namespace

std::uint32_t Bootstrap::count(const Now& now, const Observation& observed,
                               const std::set<std::string>& without) {
  std::set<std::string> addresses = observed.listing.listed_within(now, kRecently);
  addresses.insert(observed.config.address);
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.state == State::kAlive || now.boot - member.since < kRecently)
      addresses.insert(member.info.address);
  }
  for (const std::string& address : without)
    addresses.erase(address);
  return std::max(observed.instances, static_cast<std::uint32_t>(addresses.size()));
}

std::vector<Activity> Bootstrap::obstacles(const Now& now, const Observation& observed,
                                           const std::set<std::string>& without) {
  std::vector<Activity> result = absences(now, observed, without);
  const auto candidates = bootstrap_candidates(observed, without);
  PostgresCopies copies = copies_among(candidates);
  if (!copies.furthest && copies.obstacles.empty())
    copies.obstacles = {obstacle_to_new_database(now, observed, candidates)};
  if (observed.standing(observed.self()) == Standing::kTwin)
    copies.obstacles.emplace_back("an address of its own");
  for (std::string& obstacle : copies.obstacles) {
    if (!obstacle.empty())
      result.push_back({kWhat, std::move(obstacle)});
  }
  return result;
}

// Which nodes are missing, and which have not said what data they hold.
std::vector<Activity> Bootstrap::absences(const Now& now, const Observation& observed,
                                          const std::set<std::string>& without) {
  const std::string what = kWhat;
  std::vector<Activity> result;
  if (!has_no_etcd(observed.gossip.self()))
    result.push_back({what, "a look at this node's own disk"});
  const bool on_flux = !observed.config.listing.from_nodes;
  if (const std::string gap = on_flux ? "" : gap_in_nodes(now, observed, without); !gap.empty())
    result.push_back({what, gap});
  if (on_flux && observed.instances == 0) {
    result.push_back(
        {what,
         "the number of instances: the Flux API has not told it and EXPECTED_NODES is not set"});
  }
  if (on_flux && !observed.listing.has_good_answer())
    result.push_back(
        {what, "a good answer of the Flux API, because it tells which other nodes exist"});
  std::map<std::string, const gossip::MemberView*> by_address;
  for (const auto& [id, member] : observed.gossip.members()) {
    const auto [slot, added] = by_address.emplace(member.info.address, &member);
    if (!added && member.state == State::kAlive)
      slot->second = &member;
    if (member.info.cluster && !is_replaced(now, observed, id, member) &&
        !is_gone(now, observed, member, without)) {
      const std::string way_out = ". If it is gone for good, run `fluxpgctl found --without " +
                                  member.info.address + "` on each node";
      result.push_back({what, member.info.name + " knows a cluster: it is joined instead" +
                                  (observed.alive(id) ? "" : way_out)});
      // Also if it is unlisted: an operator may be recovering it.
    } else if (member.state == State::kAlive && !has_no_etcd(member.info) &&
               without.count(member.info.address) == 0) {
      result.push_back({what, member.info.address + " does not say that it holds no etcd data"});
    }
  }
  for (const std::string& address : observed.listing.listed(now)) {
    if (address == observed.config.address || without.count(address) > 0)
      continue;
    const auto found = by_address.find(address);
    if (found == by_address.end() || found->second->state != State::kAlive) {
      result.push_back(
          {what, address + " is listed and silent: it may hold the only copy of the data"});
    }
  }
  const std::uint32_t counted = count(now, observed, without);
  const std::size_t here = bootstrap_candidates(observed, without).size();
  // One answer of one backend may lack the row of the node that holds the only copy.
  const std::size_t known = known_addresses(now, observed, without).size();
  if (on_flux && known < observed.instances && !observed.listing.can_detect_absence(now)) {
    result.push_back({what, "more answers of the Flux API: " + std::to_string(known) + " of " +
                                std::to_string(observed.instances) +
                                " nodes are known, and one answer may lack a row"});
  }
  if (here * 2 <= counted) {
    result.push_back({what, std::to_string(here) + " of " + std::to_string(counted) +
                                " nodes are here, more than half are needed"});
  }
  return result;
}

void Bootstrap::tick(const Now& now, const Observation& observed, Effects& out) {
  const NodeState& state = observed.state;
  doing_.clear();
  if (state.cluster())
    return start_late_founders(now, observed, out);
  if (!observed.has_no_etcd_data())
    return;
  // The timer of the plan starts again after a restart, and after a time in which this process was
  // stopped, perhaps together with its etcd.
  const bool slept = now.boot - std::exchange(last_tick_, now.boot) > kSlept;
  if (state.plan() != nullptr && (promised_at_ == TimePoint{} || slept))
    promised_at_ = now.boot;
  if (state.is<life::Abandoning>())
    return set_aside(now, observed, out);
  if (state.is<life::Bootstrapping>()) {
    doing_.push_back({"bootstrap round " + std::to_string(state.plan()->round),
                      "its etcd to commit the bootstrap",
                      {},
                      Activity::Kind::kFounding});
    if (proposing_ && now.boot >= resend_at_)
      send_plan(observed, out);
    if (proposing_)
      resend_at_ = std::max(resend_at_, now.boot + kResendPlan);
    if (!may_abandon(now, observed))
      return;
    if (plan_is_replaced(observed))
      return give_up(now, observed, "a cluster was founded by another plan, or recovered", out);
  }
  // A node without a vote comes here for as long as it runs, and the cluster that it reads is
  // obstacle enough.
  if (observed.view.founded() && observed.view.list_is_current(now) &&
      !observed.with_etcd().empty()) {
    ready_since_ = kNever;
    return;
  }
  doing_ = obstacles(now, observed, without_);
  if (!doing_.empty()) {
    ready_since_ = kNever;
    stop_postgres(now, observed, out);
    return;
  }
  if (ready_since_ == kNever)
    ready_since_ = now.boot;
  const auto candidates = bootstrap_candidates(observed, without_);
  const auto furthest = copies_among(candidates).furthest;
  const auto rank = std::ranges::find_if(
                        candidates, [&](const auto* info) { return info->id == observed.self(); }) -
                    candidates.begin();
  // True if a node's data has changed since. Then this node proposes a new plan.
  const bool outdated = proposing_ && state.plan() != nullptr && state.plan()->database != furthest;
  const bool patient = state.plan() != nullptr && promised_at_ != TimePoint{} &&
                       now.boot - promised_at_ < observed.config.rules.founding_patience &&
                       !outdated;
  if (proposing_ && patient) {
    if (enough_promises(observed))
      return take(now, observed, FoundingStart{*state.plan()}, out);
    if (now.boot >= resend_at_) {
      send_plan(observed, out);
      resend_at_ = now.boot + kResendPlan;
    }
    doing_.push_back(
        {"bootstrap round " + std::to_string(state.plan()->round),
         std::to_string(promises_.size()) +
             " promises; all nodes that could found one must give theirs, more than half of " +
             std::to_string(state.plan()->counted),
         {},
         Activity::Kind::kFounding});
    for (const auto& [node, why] : refusals_)
      doing_.push_back({"promise of " + observed.name_of(node), why});
  } else if (patient) {
    doing_.push_back({"bootstrap round " + std::to_string(state.plan()->round),
                      "its proposer to start it",
                      {},
                      Activity::Kind::kFounding});
  } else if (furthest && furthest->node != observed.self()) {
    doing_.push_back({kWhat, "a proposal of " + observed.name_of(furthest->node) +
                                 ", whose copy of the database goes furthest"});
  } else if (!furthest && observed.standing(observed.self()) > standing_of(*candidates.front())) {
    doing_.push_back({kWhat, "a proposal of a node that is not surplus"});
  } else if (furthest || now.boot >= ready_since_ + observed.config.rules.founding_step * rank) {
    propose(now, observed, out);
  } else {
    doing_.push_back({kWhat, "a proposal of a node with a lower id"});
  }
}

// Stops PostgreSQL, because the end of its log is only known and stable while it is stopped.
// Without etcd it accepts no writes anyway.
void Bootstrap::stop_postgres(const Now& now, const Observation& observed, Effects& out) {
  if (!observed.host.patroni.is_up() || observed.gossip.self().data != DataState::kOnlyPostgres ||
      now.boot < stop_at_)
    return;
  if (!absences(now, observed, without_).empty())
    return;
  stop_at_ = now.boot + kStopAgain;
  out.push(
      StopPatroni{"etcd's data is gone everywhere, and a cluster is founded over that of "
                  "PostgreSQL: how far it goes is looked at"});
}

void Bootstrap::propose(const Now& now, const Observation& observed, Effects& out) {
  if (observed.state.is<life::Bootstrapping>()) {
    return give_up(now, observed, "its bootstrap plan was not committed", out);
  }
  const auto candidates = bootstrap_candidates(observed, without_);
  FoundingPlan plan;
  plan.round = std::max(highest_round_,
                        observed.state.plan() == nullptr ? 0 : observed.state.plan()->round) +
               1;
  plan.proposer = observed.self();
  plan.token = to_text(out.random().nonce());
  plan.counted = count(now, observed, without_);
  plan.database = copies_among(candidates).furthest;
  const bool all_stay = observed.config.listing.from_nodes;
  const std::size_t wanted = wanted_voters(observed.config.rules.target_voters,
                                           all_stay ? plan.counted : observed.instances);
  std::size_t founders = std::min(wanted, candidates.size());
  if (founders % 2 == 0)
    --founders;
  // The proposer is always a founder of its own plan.
  plan.founders.push_back(
      {observed.self(), observed.config.name, observed.peer_url(observed.gossip.self())});
  for (const gossip::NodeInfo* info : candidates) {
    if (plan.founders.size() < founders && info->id != observed.self())
      plan.founders.push_back({info->id, info->name, observed.peer_url(*info)});
  }
  std::ranges::sort(plan.founders,
                    [](const Founder& a, const Founder& b) { return a.node < b.node; });
  highest_round_ = plan.round;
  proposing_ = true;
  promises_ = {observed.self()};
  refusals_.clear();
  promised_at_ = now.boot;
  out.become(promise_bootstrap(observed.state, plan));
  out.info("proposing to bootstrap a cluster: round " + std::to_string(plan.round) + ", " +
               std::to_string(plan.founders.size()) + " founders" +
               (plan.database ? ", keeping database " + plan.database->system_id : ""),
           Say::Event::kFoundingProposed);
  resend_at_ = now.boot + kResendPlan;
  send_plan(observed, out);
}

// The founders may be fewer than half of the nodes. So each node that could create another cluster
// must promise, founder or not.
bool Bootstrap::enough_promises(const Observation& observed) const {
  const FoundingPlan& plan = *observed.state.plan();
  const auto promised = [this](const NodeId& node) { return promises_.count(node) > 0; };
  const auto candidates = bootstrap_candidates(observed, without_);
  return promises_.size() * 2 > plan.counted &&
         std::ranges::all_of(plan.founders,
                             [&](const Founder& founder) { return promised(founder.node); }) &&
         std::ranges::all_of(candidates, [&](const auto* info) { return promised(info->id); });
}

// Sends the plan until all nodes have promised it. Then sends the start until the plan is
// committed.
void Bootstrap::send_plan(const Observation& observed, Effects& out) const {
  const FoundingPlan& plan = *observed.state.plan();
  if (observed.state.started_plan() != nullptr) {
    for (const Founder& founder : plan.founders) {
      const gossip::NodeInfo* info = observed.info(founder.node);
      if (founder.node != observed.self() && info != nullptr)
        out.push(Send{info->gossip_endpoint(), FoundingStart{plan}});
    }
    return;
  }
  for (const gossip::NodeInfo* info : bootstrap_candidates(observed, without_)) {
    if (promises_.count(info->id) == 0)
      out.push(Send{info->gossip_endpoint(), plan});
  }
}

std::string Bootstrap::refusal(const Now& now, const Observation& observed,
                               const FoundingPlan& plan, const std::set<std::string>& without) {
  const NodeState& state = observed.state;
  if (!observed.has_no_etcd_data() || state.cluster())
    return "it holds data";
  const PostgresCopies copies = copies_among(bootstrap_candidates(observed, without));
  if (copies.furthest != plan.database) {
    if (!copies.obstacles.empty())
      return "it waits for " + copies.obstacles.front();
    return copies.furthest
               ? observed.name_of(copies.furthest->node) + " holds database " +
                     copies.furthest->system_id +
                     ", and the plan names another, or a copy that is not as this node finds it"
               : "it knows of no PostgreSQL data, and the plan keeps database " +
                     plan.database->system_id;
  }
  if (plan.token == state.abandoned_token)
    return "it has given that plan up, with its etcd's data";
  if (has_promised(state, plan.round, plan.token))
    return "";
  if (state.plan() != nullptr && state.plan()->round >= plan.round) {
    return "it has promised round " + std::to_string(state.plan()->round);
  }
  const std::uint32_t counted = count(now, observed, without);
  if (counted > plan.counted)
    return "it counts " + std::to_string(counted) + " nodes, the plan only " +
           std::to_string(plan.counted);
  const auto blocked = obstacles(now, observed, without);
  return blocked.empty() ? "" : "it waits for " + blocked.front().waits_for;
}

void Bootstrap::take(const Now& now, const Observation& observed, const FoundingPlan& plan,
                     gossip::Route route, Effects& out) {
  highest_round_ = std::max(highest_round_, plan.round);
  std::string why = refusal(now, observed, plan, without_);
  const bool known = has_promised(observed.state, plan.round, plan.token);
  if (why.empty() && !known && observed.state.started_plan() != nullptr) {
    why = "the etcd of its earlier plan has not been given up yet";
    if (observed.state.is<life::Bootstrapping>() && may_abandon(now, observed)) {
      give_up(now, observed, "a higher bootstrap round replaces its plan, which was not committed",
              out);
    }
  }
  if (why.empty() && !known) {
    proposing_ = false;
    promised_at_ = now.boot;
    out.become(promise_bootstrap(observed.state, plan));
    out.info("promised bootstrap round " + std::to_string(plan.round) + " of " +
                 observed.name_of(plan.proposer),
             Say::Event::kFoundingPromised);
  }
  out.push(Send{route, FoundingPromise{plan.round, plan.token, observed.self(), why.empty(), why}});
}

// Only a new promise makes this node send the plan again at once. If repeated promises did so too,
// the exchange would never end.
void Bootstrap::take(const FoundingPromise& promise, const NodeState& state) {
  if (!proposing_ || !has_promised(state, promise.round, promise.token))
    return;
  if (promise.promised) {
    if (promises_.insert(promise.node).second)
      resend_at_ = TimePoint{};
    refusals_.erase(promise.node);
  } else {
    refusals_[promise.node] = promise.reason;
  }
}

}  // namespace fluxpg::supervisor
