#include "supervisor/core/postgres/upgrade/upgrade.hpp"

#include <algorithm>

#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kFailedStepRests = seconds(5);
constexpr Duration kCallOffTakes = seconds(3);
constexpr Duration kCallOffRests = milliseconds(500);
constexpr Duration kAllHaveReported = seconds(20);
// After Patroni has stopped, unless the data is damaged.
constexpr Duration kWalEndIsRead = seconds(10);

}  // namespace

void Upgrade::tick(const Now& now, const Observation& observed,
                   const record::PatroniCluster& cluster, Effects& out) {
  if (!observed.config.runs_patroni || !observed.host_known)
    return;
  const health::Report* own = view_->report_of(observed.self());
  works_.set(own != nullptr && own->answers && (own->primary || own->streams), now.boot);
  stopped_.set(observed.host.patroni.is_down(), now.boot);

  follow_database(observed, out);
  keep_attempts(now, observed, out);
  attempt_.tick(now, observed, cluster, out);
  tend_data(now, observed, out);
  make_report(now, observed);
}

void Upgrade::forget_cluster() {
  attempt_ = {state_, *view_};
  calls_off_ = false;
}

void Upgrade::follow_database(const Observation& observed, Effects& out) {
  const auto stage_before = std::exchange(heard_stage_, stage());
  if (stage_before != heard_stage_ && heard_stage_ >= UpgradeStage::kOpens)
    doubts_database_ = true;
  const std::string& database = observed.view.database();
  if (database.empty() || database == state_.attempts.database)
    return;
  if (state_.attempts.begun != 0)
    out.push(EndPooledSessions{});
  state_.attempts = {database, 0, 0, ""};
}

// ---- The attempts ----

void Upgrade::keep_attempts(const Now& now, const Observation& observed, Effects& out) {
  UpgradeAttempts& attempts = state_.attempts;
  attempts = merged(attempts, state_.disk.attempts);
  const auto reports = view_->parts<UpgradeReport>();
  for (const auto& [node, report] : reports)
    attempts = merged(attempts, report->attempts);

  // A person who has taken POSTGRES_VERSION back, and then raises it, asks for a new attempt.
  const auto wants_upgrade = [this](const auto& entry) {
    return entry.second->wanted_major > state_.disk.major;
  };
  const bool is_unwanted = observed.postgres.role == PostgresRole::kPrimary &&
                           std::ranges::none_of(reports, wants_upgrade);
  if (unwanted_.holds_for(is_unwanted, now.boot, kAllHaveReported))
    attempts.excused = std::max(attempts.excused, attempts.begun);

  // A clone needs an empty directory.
  const bool is_unsaved = attempts.begun != 0 && attempts != state_.disk.attempts &&
                          attempts.database == state_.disk.system_id;
  if (!is_unsaved || (attempts == saving_ && now.boot < saves_again_at_))
    return;
  saving_ = attempts;
  saves_again_at_ = now.boot + kFailedStepRests;
  out.push(SaveUpgradeAttempts{attempts});
}

void Upgrade::take(const UpgradeOrdered& order) {
  UpgradeAttempts& attempts = state_.attempts;
  if (order.what == UpgradeOrdered::What::kRetry) {
    // It grows even without an attempt, which makes the primary repeat a failed rehearsal.
    if (stage() < UpgradeStage::kNotes)
      attempts.excused = std::max(attempts.begun, attempts.excused + 1);
    return;
  }
  if (!attempts.needs_person())
    attempts = {attempts.database, attempts.excused + 1, attempts.excused, ""};
  state_.fail("an operator cancelled it");
}

// ---- This node's data ----

void Upgrade::tend_data(const Now& now, const Observation& observed, Effects& out) {
  if (now.boot < rests_until_ || calls_off_ || state_.running >= UpgradeStep::kSwitch)
    return;
  const UpgradeDiskSeen& disk = state_.disk;
  const bool is_decided = !disk.ready.empty() && disk.ready == observed.view.database();
  // A bootstrap waits for this node's data, so an interrupted switch cannot wait for etcd.
  if (disk.switching || is_decided) {
    if (!state_.running)
      state_.run({UpgradeStep::kSwitch}, out);
  } else if (observed.view.database().empty() || observed.stopping) {
    return;
  } else if (state_.has_work()) {
    if (!work_is_needed(observed))
      call_off(observed, out);
  } else if (is_outdated(observed)) {
    retire(now, observed, out);
  } else {
    fetch(observed, out);
  }
}

void Upgrade::take(const Now& now, const Observation& observed, const UpgradeStepEnded& ended,
                   Effects& out) {
  state_.disk = ended.disk;
  if (state_.running != ended.step)
    return;  // a discard has ended it
  state_.running.reset();
  if (ended.step == UpgradeStep::kCheck) {
    attempt_.take(now, ended, out);
  } else if (ended.step < UpgradeStep::kSwitch) {
    if (!ended.error.empty())
      state_.fail("on " + observed.config.name + ", " + ended.error);
  } else {
    trouble_ = ended.error;
    // Also a step that claims a success, and has changed nothing, must not be repeated without a
    // pause.
    const bool is_over =
        ended.error.empty() && !ended.disk.has_work && ended.step != UpgradeStep::kRetire;
    if (!is_over)
      rests_until_ = now.boot + kFailedStepRests;
  }
}

bool Upgrade::is_second(const Observation& observed) const {
  const auto leading = leading_attempt(*view_);
  return leading && leading->report.second == observed.config.name &&
         state_.attempts.failure.empty();
}

void Upgrade::fetch(const Observation& observed, Effects& out) {
  if (stage() != UpgradeStage::kCopies || !is_second(observed) || state_.running)
    return;
  const gossip::NodeInfo* primary = observed.info(leading_attempt(*view_)->node);
  if (primary == nullptr || state_.disk.system_id.empty() || fetched_for_ == state_.attempts.begun)
    return;
  fetched_for_ = state_.attempts.begun;
  state_.run({UpgradeStep::kFetch, {primary->address, primary->ports.postgres}}, out);
}

// A daemon goes on only with what it has begun itself.
bool Upgrade::work_is_needed(const Observation& observed) const {
  const auto goes_on = [](UpgradeStage stage) {
    return stage >= UpgradeStage::kStops && stage != UpgradeStage::kReturns;
  };
  if (goes_on(attempt_.stage()))
    return true;
  return goes_on(stage()) && is_second(observed) && fetched_for_ == state_.attempts.begun;
}

// The decision may still be on its way. It compares the revision of `initialize`, so exactly one of
// the two transactions succeeds.
void Upgrade::call_off(const Observation& observed, Effects& out) {
  const EtcdView& view = observed.view;
  const std::string& own = state_.disk.system_id;
  const bool is_foreign = !own.empty() && own != view.database() && !is_outdated(observed);
  if (is_foreign)
    return;
  const std::string key = record::patroni_initialize_key(observed.config.app);
  etcd::Txn txn{{etcd::unchanged(key, view.database_revision())},
                {etcd::Put{key, view.database(), {}}}};
  calls_off_ = true;
  out.ask(UpgradeWrite::kCallOff, view.voter(), std::move(txn), kCallOffTakes);
}

void Upgrade::take(UpgradeWrite write, const EtcdReply& reply, Effects& out) {
  doubts_database_ = true;
  if (write != UpgradeWrite::kCallOff)
    return attempt_.take(write, reply);
  calls_off_ = false;
  if (etcd::outcome(reply.result) == etcd::Outcome::kDone) {
    out.info("this node deletes what it has made for the upgrade");
    state_.run({UpgradeStep::kDiscard}, out);
  } else {
    rests_until_ = reply.now.boot + kCallOffRests;
  }
}

// True if the cluster's database was made from this node's.
bool Upgrade::is_outdated(const Observation& observed) const {
  const std::string& database = observed.view.database();
  if (state_.disk.system_id.empty() || database.empty() || state_.disk.system_id == database)
    return false;
  // Gossip tells of the new database only seconds after the switch.
  if (pauses_cluster())
    return true;
  return std::ranges::any_of(observed.gossip.members(), [&](const auto& entry) {
    const gossip::NodeInfo& other = entry.second.info;
    return other.system_id == database &&
           succeeds(other, state_.disk.system_id, observed.postgres.timeline);
  });
}

void Upgrade::retire(const Now& now, const Observation& observed, Effects& out) {
  if (observed.host.patroni.is_up()) {
    rests_until_ = now.boot + kFailedStepRests;
    return out.push(StopPatroni{"the cluster runs a newer major version than this node's data"});
  }
  if (pauses_cluster() || state_.running || observed.view.patroni_paused())
    return;
  if (observed.postgres.timeline == 0 && stopped_.length(now.boot) < kWalEndIsRead)
    return;
  const gossip::NodeInfo* primary = view_->primary() ? observed.info(view_->primary()) : nullptr;
  const bool can_clone = primary != nullptr && primary->system_id == observed.view.database() &&
                         view_->report_of(primary->id)->answers;
  if (!can_clone)
    return;
  out.info("this node sets its data of PostgreSQL " + std::to_string(state_.disk.major) +
           " aside, and clones the upgraded database");
  state_.run({UpgradeStep::kRetire, {}, state_.disk.system_id}, out);
}

bool Upgrade::holds_patroni(const Observation& observed) const {
  if (state_.has_work())
    return true;
  // An empty node must not clone a version that may yet be given up.
  return is_outdated(observed) || (state_.disk.system_id.empty() && pauses_cluster());
}

void Upgrade::make_report(const Now& now, const Observation& observed) {
  const UpgradeSettings& settings = observed.config.upgrade;
  const UpgradeDiskSeen& disk = state_.disk;
  UpgradeReport report;
  report.major = disk.major;
  report.wanted_major = settings.wanted_major;
  report.has_programs = contains(settings.carried, settings.wanted_major);
  report.is_calm = settings.wanted_major > disk.major &&
                   works_.length(now.boot) >= settings.calm_for && !observed.stopping;
  report.is_busy = disk.has_work || state_.running;
  report.ready = state_.running == UpgradeStep::kFetch ? "" : disk.ready;
  if (state_.attempts.begun != 0 || state_.attempts.excused != 0)
    report.attempts = state_.attempts;
  if (disk.attempts.database == state_.attempts.database)
    report.saved = disk.attempts.begun;
  if (state_.running)
    report.progress = disk.progress;
  report.stage = attempt_.stage();
  if (report.stage >= UpgradeStage::kNotes)
    report.second = attempt_.second();
  report.refusal = attempt_.refusal();
  if (report_ || report != UpgradeReport{})
    report_ = std::move(report);
}

}  // namespace fluxpg::supervisor
