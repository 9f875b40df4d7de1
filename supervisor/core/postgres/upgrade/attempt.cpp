#include "supervisor/core/postgres/upgrade/attempt.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

namespace {

constexpr Duration kRehearsalLasts = minutes(10);  // whether it has passed or not
constexpr Duration kNodesAnswerWithin = seconds(30);
constexpr Duration kToolTakes = minutes(10);
constexpr int kTimesTheEstimate = 10;  // that a step may take in addition
constexpr Duration kPrimaryStartsWithin = minutes(1);
constexpr Duration kUpgradeWriteTakes = seconds(5);
constexpr Duration kUpgradeWriteRests = milliseconds(500);

}  // namespace

void UpgradeAttempt::enter(const Now& now, UpgradeStage stage) {
  stage_ = stage;
  since_ = now.boot;
}

void UpgradeAttempt::tick(const Now& now, const Observation& observed,
                          const record::PatroniCluster& cluster, Effects& out) {
  if (stage_ <= UpgradeStage::kChecked)
    return prepare(now, observed, cluster, out);
  // The answer to the decision may have been lost.
  const bool is_decided =
      !state_->disk.ready.empty() && observed.view.database() == state_->disk.ready;
  if (is_decided && stage_ != UpgradeStage::kOpens)
    enter(now, UpgradeStage::kOpens);
  if (stage_ >= UpgradeStage::kOpens)
    return await_primary(now, observed, cluster);

  const std::string reason = reason_to_give_up(now, observed, cluster);
  if (reason.empty())
    return advance(now, observed, out);
  state_->fail(reason);
  out.warn("the upgrade is given up: " + reason);
  enter(now, UpgradeStage::kReturns);
}

// ---- Before the maintenance lock ----

void UpgradeAttempt::prepare(const Now& now, const Observation& observed,
                             const record::PatroniCluster& cluster, Effects& out) {
  if (stage_ == UpgradeStage::kChecks)
    return;
  const bool leads =
      cluster.primary == observed.config.name && observed.postgres.role == PostgresRole::kPrimary;
  const bool is_wanted =
      state_->disk.major != 0 && observed.config.upgrade.wanted_major > state_->disk.major;
  const bool is_allowed = !state_->attempts.needs_person();
  if (!leads || state_->attempts.excused != refused_while_excused_)
    refusal_.clear();
  const bool is_due = leads && is_wanted && is_allowed && !observed.stopping;
  if (!is_due || state_->running || !obstacle_to_upgrade(now, observed, cluster, *view_).empty()) {
    stage_ = UpgradeStage::kNone;
    return;
  }
  const bool has_result = stage_ == UpgradeStage::kChecked || !refusal_.empty();
  if (has_result && now.boot - since_ < kRehearsalLasts)
    return;
  enter(now, UpgradeStage::kChecks);
  refused_while_excused_ = state_->attempts.excused;
  state_->run({UpgradeStep::kCheck}, out);
}

void UpgradeAttempt::take(const Now& now, const Observation& observed, UpgradeLock lock,
                          Effects& out) {
  if (stage_ != UpgradeStage::kChecked)
    return;
  lock_ = std::move(lock);
  standbys_.clear();
  second_ = {};
  for (const gossip::NodeInfo* node : upgrade_participants(now, observed, lock_.patroni)) {
    if (node->id != observed.self())
      standbys_.push_back(node->id);
    if (node->name == lock_.second)
      second_ = node->id;
  }
  // The standby has died since it was chosen.
  if (!lock_.second.empty() && !second_)
    return;
  held_revision_ = 0;
  second_has_all_ = false;
  writes_from_ = {};
  UpgradeAttempts& attempts = state_->attempts;
  attempts.begun = std::max(attempts.begun, attempts.excused) + 1;
  attempts.failure.clear();
  out.info("the upgrade to PostgreSQL " + std::to_string(observed.config.upgrade.wanted_major) +
           " begins, with a pause of about " + whole_seconds(pause_));
  enter(now, UpgradeStage::kNotes);
}

// ---- Up to the decision ----

void UpgradeAttempt::take(const Now& now, const UpgradeStepEnded& ended, Effects& out) {
  if (ended.step != UpgradeStep::kCheck || stage_ != UpgradeStage::kChecks)
    return;
  if (!ended.error.empty() && ended.error != refusal_)
    out.warn("the rehearsal of the upgrade has failed: " + ended.error);
  refusal_ = ended.error;
  pause_ = ended.pause;
  enter(now, refusal_.empty() ? UpgradeStage::kChecked : UpgradeStage::kNone);
}

// These only end a lost attempt early. The decision's own comparisons make it safe.
std::string UpgradeAttempt::reason_to_give_up(const Now& now, const Observation& observed,
                                              const record::PatroniCluster& cluster) const {
  const std::string& name = observed.config.name;
  if (!state_->attempts.failure.empty())
    return state_->attempts.failure;
  if (observed.stopping)
    return name + " was stopped";
  if (cluster.primary != name)
    return name + " lost Patroni's leader key";
  if (observed.view.database_revision() > lock_.patroni.database_revision)
    return "a standby was interrupted, or did not hear " + name;
  if (second_ && view_->part_of<UpgradeReport>(second_) == nullptr)
    return lock_.second + " did not answer";
  const bool is_unconfirmed = stage_ > UpgradeStage::kStops && !second_has_all_;
  if (is_unconfirmed && now.boot - since_ >= kNodesAnswerWithin)
    return "the standbys did not confirm the last WAL of " + name;

  const bool only_waits = stage_ == UpgradeStage::kNotes || stage_ == UpgradeStage::kDecides;
  const Duration limit = only_waits ? kNodesAnswerWithin : kToolTakes + kTimesTheEstimate * pause_;
  if (now.boot - since_ < limit)
    return "";
  if (stage_ == UpgradeStage::kNotes)
    return "a node could not note the attempt on its data volume";
  if (stage_ != UpgradeStage::kDecides)
    return "a step took more than " + whole_seconds(limit);
  return "etcd did not take the decision";
}

void UpgradeAttempt::advance(const Now& now, const Observation& observed, Effects& out) {
  if (stage_ > UpgradeStage::kStops && second_is_furthest())
    second_has_all_ = true;
  if (state_->running)
    return;
  const auto run = [&](UpgradeStage stage, UpgradeStep step) {
    enter(now, stage);
    state_->run({step}, out);
  };
  const bool needs_copy = static_cast<bool>(second_);
  if (stage_ == UpgradeStage::kNotes) {
    if (all_have_noted())
      run(UpgradeStage::kStops, UpgradeStep::kStop);
  } else if (stage_ == UpgradeStage::kStops) {
    if (held_revision_ == 0)
      return write(now, observed, UpgradeWrite::kHold, out);
    run(UpgradeStage::kBuilds, UpgradeStep::kBuild);
  } else if (stage_ == UpgradeStage::kBuilds && needs_copy) {
    enter(now, UpgradeStage::kCopies);
  } else if (stage_ <= UpgradeStage::kCopies) {
    if (!needs_copy || !ready_on_second().empty())
      run(UpgradeStage::kSeals, UpgradeStep::kSeal);
  } else {
    if (stage_ == UpgradeStage::kSeals)
      enter(now, UpgradeStage::kDecides);
    const bool is_ready =
        !state_->disk.ready.empty() && (!needs_copy || ready_on_second() == state_->disk.ready);
    if (is_ready && second_has_all_)
      write(now, observed, UpgradeWrite::kDecide, out);
  }
}

bool UpgradeAttempt::all_have_noted() const {
  const std::uint32_t attempt = state_->attempts.begun;
  const auto has_noted = [&](const NodeId& node) {
    const auto* report = view_->part_of<UpgradeReport>(node);
    return report != nullptr && report->saved == attempt;
  };
  return state_->disk.attempts.begun == attempt && std::ranges::all_of(standbys_, has_noted);
}

// If this node and etcd are lost before that standby has switched, its old data may be the only
// copy left.
bool UpgradeAttempt::second_is_furthest() const {
  if (!second_)
    return true;
  const auto end_of = [](const health::Report* report) {
    return std::max(report->received, report->replayed);
  };
  const health::Report* second = view_->report_of(second_);
  return second != nullptr && std::ranges::all_of(standbys_, [&](const NodeId& node) {
           const health::Report* other = view_->report_of(node);
           const bool is_final = other != nullptr && other->answers && !other->streams;
           return is_final && end_of(other) <= end_of(second);
         });
}

std::string UpgradeAttempt::ready_on_second() const {
  const auto* report = view_->part_of<UpgradeReport>(second_);
  return report == nullptr ? "" : report->ready;
}

// ---- etcd ----

void UpgradeAttempt::write(const Now& now, const Observation& observed, UpgradeWrite write,
                           Effects& out) {
  if (now.boot < writes_from_)
    return;
  writes_from_ = kNever;
  etcd::Txn txn =
      write == UpgradeWrite::kHold ? holding(observed.config) : decision(observed.config);
  out.ask(write, observed.view.voter(), std::move(txn), kUpgradeWriteTakes);
}

// Without the member key, no Patroni knows an address from which it could clone the undecided
// version.
etcd::Txn UpgradeAttempt::holding(const AgentConfig& config) const {
  const std::string prefix = record::patroni_prefix(config.app);
  return {{etcd::unchanged(prefix + "leader", lock_.patroni.leader_revision)},
          {etcd::Put{prefix + "leader", config.name, lock_.lease},
           etcd::Delete{prefix + "members/" + config.name}}};
}

// The leader key stays, so this node's Patroni needs no election. `initialize` is never absent,
// because an empty node would then make a new database.
etcd::Txn UpgradeAttempt::decision(const AgentConfig& config) const {
  const std::string prefix = record::patroni_prefix(config.app);
  etcd::Txn txn{{etcd::unchanged(prefix + "initialize", lock_.patroni.database_revision)},
                {etcd::Put{prefix + "initialize", state_->disk.ready, {}}}};
  txn.compares.push_back(etcd::unchanged(prefix + "leader", held_revision_));
  // Both copies are complete, so either can be elected without a vote.
  if (lock_.patroni.quorum_commit)
    txn.writes.emplace_back(
        etcd::Put{prefix + "sync", record::sync_of_two(config.name, lock_.second), {}});
  // These describe the old version's WAL and backups.
  for (const char* name : {"status", "history", "failover"})
    txn.writes.emplace_back(etcd::Delete{prefix + name});
  for (const char* name : {"backups", "backup-proof"})
    txn.writes.emplace_back(etcd::Delete{record::prefix(config.app) + name});
  return txn;
}

void UpgradeAttempt::take(UpgradeWrite write, const EtcdReply& reply) {
  if (stage_ != (write == UpgradeWrite::kHold ? UpgradeStage::kStops : UpgradeStage::kDecides))
    return;
  const auto* txn = etcd::answer_as<etcd::TxnResult>(reply.result);
  writes_from_ = reply.now.boot + kUpgradeWriteRests;
  if (txn == nullptr)
    return;
  if (write == UpgradeWrite::kDecide) {
    // A failed repetition does not tell whether the first one has succeeded. The next reading of
    // the keys does.
    if (txn->succeeded)
      enter(reply.now, UpgradeStage::kOpens);
  } else if (txn->succeeded) {
    held_revision_ = txn->header.revision;
    writes_from_ = {};
  } else {
    state_->fail(reply.observed.config.name + " lost Patroni's leader key while it stopped");
  }
}

// ---- Afterwards ----

// The maintenance lock, and with it the leader key, is kept until PostgreSQL runs here again. If
// that fails, a standby takes over.
void UpgradeAttempt::await_primary(const Now& now, const Observation& observed,
                                   const record::PatroniCluster& cluster) {
  const health::Report* own = view_->report_of(observed.self());
  const bool is_back =
      !state_->has_work() && own != nullptr && own->primary && own->answers && own->sick.empty();
  const bool is_replaced = cluster.primary != observed.config.name;
  if (is_back || is_replaced || now.boot - since_ > kPrimaryStartsWithin)
    enter(now, UpgradeStage::kNone);
}

}  // namespace fluxpg::supervisor
