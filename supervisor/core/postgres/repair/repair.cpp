#include "supervisor/core/postgres/repair/repair.hpp"

#include <algorithm>
#include <utility>

#include "base/guard.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kRepairAttemptEvery = seconds(2);
constexpr Duration kRepairAnswer = seconds(3);
constexpr Duration kTurnLives = seconds(30);  // without a renewal; about the time that a new member needs to join
constexpr Duration kActionTakes = seconds(20);
constexpr Duration kFirstRepairDelay = seconds(30);
constexpr std::ptrdiff_t kMostDoublings = 10;
constexpr Duration kVouchedLately = seconds(25);  // each voter is asked every 10 s

bool majority_is_healthy(const Now& now, const Observation& observed, bool own_vote_counts) {
  if (!observed.view.list_is_current(now)) return false;
  const verdict::Electorate electorate = observed.view.electorate();
  const auto healthy = std::ranges::count_if(electorate.voters, [&](MemberId voter) {
    const NodeId node = observed.node_of(voter);
    if (node == observed.self()) return own_vote_counts && observed.view.own_answers(now);
    return observed.alive(node) && !observed.liveness.refuses(node, now.boot) &&
           observed.liveness.last(node, now.boot - kVouchedLately) > now.boot - kVouchedLately;
  });
  return static_cast<std::size_t>(healthy) >= electorate.majority();
}

bool runs_as_primary(const Observation& observed, const std::string& name) {
  if (name == observed.config.name) return observed.postgres.role == PostgresRole::kPrimary;
  return std::ranges::any_of(observed.gossip.members(), [&name](const auto& entry) {
    const gossip::NodeInfo& info = entry.second.info;
    return entry.second.state == gossip::State::kAlive && info.name == name && info.postgres_role == to_text(PostgresRole::kPrimary);
  });
}

}  // namespace

Duration repair_delay(WallPoint now, const std::vector<WallPoint>& repairs) {
  std::ptrdiff_t count = 0;
  WallPoint last;
  for (const WallPoint at : repairs) {
    if (at > now || now - at >= kRepairsCountFor) continue;  // the clock may have been set back
    ++count;
    last = std::max(last, at);
  }
  if (count == 0) return {};
  return std::max(Duration::zero(), last + kFirstRepairDelay * (1 << std::min(count - 1, kMostDoublings)) - now);
}

bool Repair::take(const DataSeen& seen) {
  if (seen.database_works) wal_is_lost_ = false;
  return std::exchange(seen_, seen) != seen;
}

// Empty: the job is not due.
std::string Repair::cause(Job job, const Now& now, const Observation& observed) const {
  const bool looks_again = holds(Guard::kRepairSparesWhatWorks);
  if (job == Job::kMembership) {
    if (!observed.config.damage.empty()) return observed.config.damage;
    return observed.view.own_answers(now) && looks_again ? "" : seen_.membership.damage;
  }
  if (job == Job::kDatabase) {
    if (seen_.database_works && looks_again) return "";
    return wal_is_lost_ ? "its WAL does not fit the primary's any more" : seen_.database.damage;
  }
  return job == Job::kOldCopy && seen_.old_copy_must_go ? "it is old, or its room is needed" : "";
}

std::string Repair::obstacle(Job job, const Now& now, const Observation& observed) const {
  const NodeState& state = observed.state;
  const EtcdView& view = observed.view;
  const bool membership = job == Job::kMembership;
  const bool busy = observed.stopping || state.leave || state.restore_order() != nullptr || state.is<life::Bootstrapping>() ||
                    state.is<life::Abandoning>();
  if (busy && holds(Guard::kRepairAfterOtherWork)) return "the end of this node's stop, leave, bootstrap or recovery";
  if (!(majority_is_healthy(now, observed, !membership) && view.keys_are_current(now)) && holds(Guard::kRepairNeedsMajority))
    return "a healthy majority of the voters: without it, the data here may be the last or the newest copy";
  if (!seen_.system_id.empty() && seen_.system_id != view.database() && holds(Guard::kRepairOwnDatabaseOnly))
    return "an operator, because the PostgreSQL data here is not a copy of the cluster's database";
  if (holds(Guard::kRepairObeysPause)) {
    if (view.patroni_paused()) return "the end of Patroni's pause";
    if (membership && (view.paused() || observed.config.shadow)) return "evictions, which are paused or in shadow mode";
  }
  if (job == Job::kOldCopy || !holds(Guard::kRepairWaitsGrow)) return "";
  const Duration delay = repair_delay(now.wall, (membership ? seen_.membership : seen_.database).repairs);
  return delay == Duration::zero() ? "" : "another " + whole_seconds(delay) + ", because this is not its first repair. Check the disk";
}

// Patroni names a leader in /sync only after an election, which a node without all acknowledged commits cannot win.
std::string Repair::missing_source(const Observation& observed) const {
  if (!observed.config.runs_patroni) return "";
  const std::string& primary = patroni_.primary;
  if (job_ == Job::kDatabase && primary == observed.config.name && holds(Guard::kRepairSparesLeader))
    return "another node to become the primary: until then, the data here is the newest copy";
  if (!runs_as_primary(observed, primary) && holds(Guard::kRepairNeedsPrimary))
    return "a running primary: without it, the data here may be the last or the newest copy";
  if (patroni_.quorum_commit && patroni_.sync_primary != primary && holds(Guard::kRepairNeedsAllCommits))
    return "a primary that is known to have all acknowledged commits";
  return "";
}

// A job that must wait does not hold up the others.
void Repair::choose(const Now& now, const Observation& observed) {
  job_ = Job::kNone;
  for (const Job job : {Job::kOldCopy, Job::kMembership, Job::kDatabase}) {
    if (cause(job, now, observed).empty()) continue;
    job_ = job;
    if (obstacle(job, now, observed).empty()) return;
  }
}

void Repair::tick(const Now& now, const Observation& observed, Effects& out) {
  if (asked_ || now.boot < next_) return;
  next_ = now.boot + kRepairAttemptEvery;
  if (has_turn_) keep_turn(now, observed, out);
  if (keeps_etcd_down(now)) return;
  if (has_turn_) {
    job_ = seen_.old_copy_must_go ? Job::kOldCopy : Job::kNone;  // the clone may need the room
  } else {
    choose(now, observed);
  }
  if (job_ == Job::kNone) return waits_for_.clear();
  if (std::string why = obstacle(job_, now, observed); !why.empty()) {
    waits_for_ = std::move(why);
    return;
  }
  ask(observed, RepairStep::kRead, etcd::Range{record::patroni_prefix(observed.config.app), true}, out);
}

// A clone that fails gives up its turn, so that it does not block the other nodes.
void Repair::keep_turn(const Now& now, const Observation& observed, Effects& out) {
  has_turn_ = now.boot < acts_until_ || (seen_.database_starts && !wal_is_lost_ && observed.config.damage.empty());
  const etcd::Call call = has_turn_ ? etcd::Call(etcd::KeepAlive{lease_}) : etcd::Call(etcd::RevokeLease{lease_});
  out.ask(RepairStep::kLease, observed.view.voter(), call, kRepairAnswer);
}

void Repair::ask(const Observation& observed, RepairStep step, etcd::Call call, Effects& out) {
  asked_ = true;
  out.ask(step, observed.view.voter(), std::move(call), kRepairAnswer);
}

// An attempt reads Patroni's keys, gets a lease, and claims the turn. All conditions are checked again after each answer.
void Repair::take(RepairStep step, const EtcdReply& reply, Effects& out) {
  if (step == RepairStep::kLease) return;
  asked_ = false;
  const Observation& observed = reply.observed;
  if (!reply.result || cause(job_, reply.now, observed).empty()) return;
  if (const auto* range = std::get_if<etcd::RangeResult>(&*reply.result)) {
    patroni_ = {};
    const std::size_t prefix = record::patroni_prefix(observed.config.app).size();
    for (const etcd::KeyValue& kv : range->kvs) patroni_.take(std::string_view(kv.key).substr(prefix), kv.value, kv.mod_revision);
  }
  std::string why = obstacle(job_, reply.now, observed);
  if (why.empty()) why = missing_source(observed);
  const auto* claimed = std::get_if<etcd::TxnResult>(&*reply.result);
  if (!why.empty()) {
    waits_for_ = std::move(why);
  } else if (job_ == Job::kOldCopy) {
    out.push(DeleteOldCopy{});
  } else if (step == RepairStep::kRead) {
    ask(observed, RepairStep::kGrant, etcd::GrantLease{kTurnLives}, out);
  } else if (const auto* lease = std::get_if<etcd::Lease>(&*reply.result)) {
    lease_ = lease->id;
    ask(observed, RepairStep::kClaim, claim(observed), out);
  } else if (claimed != nullptr && claimed->succeeded) {
    act(reply.now, observed, out);
  } else {
    waits_for_ = "its turn: one node is repaired at a time";
  }
}

etcd::Txn Repair::claim(const Observation& observed) const {
  using Kind = etcd::Compare::What;
  const std::string key = record::clone_key(observed.config.app);
  const std::string patroni = record::patroni_prefix(observed.config.app);
  etcd::Txn txn{{}, {etcd::Put{key, to_text(observed.self()), lease_}}};
  if (holds(Guard::kOneRepairAtATime)) txn.compares.push_back({Kind::kCreateRevision, key, 0});
  if (holds(Guard::kRepairCompares)) {
    txn.compares.push_back({Kind::kModRevision, patroni + "leader", patroni_.leader_revision});
    txn.compares.push_back({Kind::kModRevision, patroni + "sync", patroni_.sync_revision});
  }
  return txn;
}

void Repair::act(const Now& now, const Observation& observed, Effects& out) {
  has_turn_ = true;
  acts_until_ = now.boot + kActionTakes;
  waits_for_.clear();
  if (job_ == Job::kMembership) {
    out.warn("this node sets its etcd data and its identity aside, and joins as a new member: " + cause(job_, now, observed));
    return out.push(SetMembershipAside{});
  }
  out.warn("this node sets its PostgreSQL data aside, and clones the primary again: " + cause(job_, now, observed));
  wal_is_lost_ = false;
  out.push(SetDatabaseAside{});
}

std::optional<Activity> Repair::doing() const {
  if (has_turn_) return Activity{kRepairing, "", {}, Activity::Kind::kRepair};
  if (job_ == Job::kMembership || job_ == Job::kDatabase) return Activity{kRepairing, waits_for_, {}, Activity::Kind::kRepair};
  return std::nullopt;
}

}  // namespace fluxpg::supervisor
