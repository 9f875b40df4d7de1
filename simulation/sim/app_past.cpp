// What tells nodes without data about the app's past: its age in the Flux API, and its backups.
// copies.cpp has the backups of the simulated replication.
#include <algorithm>

#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
// As in database/tools/fluxpg/backup/claim.py.
constexpr Duration kRenewsEvery = seconds(20);
constexpr Duration kClaimLasts = seconds(75);
constexpr Duration kRenewedClaimLasts = seconds(600);
constexpr Duration kBlindAfter = seconds(45);

constexpr Duration kAgeOfOldApp = std::chrono::hours(30 * 24);
}  // namespace

// A run lasts minutes. So the app's first days pass at once when it has a database.
supervisor::AppSeen Simulation::app_as_flux_tells(std::size_t index) {
  const auto has_database = [](const Host& host) { return !host.system_id.empty(); };
  if (!options_.stays_new && std::ranges::any_of(hosts_, has_database))
    app_is_old_ = true;
  const Duration age = app_is_old_ ? kAgeOfOldApp : Duration{};
  return {true, clocks(index).wall - age, options_.public_secret};
}

void Simulation::write_to_repository() {
  queue_.in(kRenewsEvery, [this] { write_to_repository(); });
  if (repository_.is_away)
    return;
  if (replication_)
    return replication_->write_to(repository_);
  if (!postgres_leader_)
    return;
  const Host& primary = hosts_[*postgres_leader_];
  if (!primary.patroni || primary.stopped || primary.system_id.empty())
    return;
  if (repository_.system_id.empty())
    repository_.system_id = primary.system_id;
  else if (repository_.system_id == primary.system_id)
    repository_.has_backup = true;
  else
    return;  // it keeps the backups of another database
  repository_.renewed = now();
}

void Simulation::perform(std::size_t index, const supervisor::ReadCopy&) {
  queue_.in(milliseconds(500), [this, index, life = hosts_[index].life] {
    const Host& host = hosts_[index];
    feed(index, life,
         replication_ ? replication_->read_copy(index)
                      : supervisor::CopySeen{host.timeline, host.lsn, true_time()});
  });
}

void Simulation::perform(std::size_t index, const supervisor::LookAtRepository& action) {
  if (action.is_first)
    hosts_[index].daemon->claim = {};
  const std::uint64_t life = hosts_[index].life;
  queue_.in(random_.below(seconds(3)), [this, index, life] {
    if (lives(index, life))
      feed(index, life, look_at_repository(index));
  });
}

supervisor::RepositorySeen Simulation::look_at_repository(std::size_t index) {
  using State = supervisor::RepositorySeen::State;
  ClaimWatch& watch = hosts_[index].daemon->claim;
  if (repository_.is_away || hosts_[index].is_offline)
    return {State::kUnknown, "it does not answer"};
  if (repository_.system_id.empty())
    return {State::kEmpty};
  if (!repository_.has_backup)
    return {State::kNoBackup, "the repository has no complete backup"};
  const bool is_own =
      repository_.renewed_by == hosts_[index].name && !hosts_[index].system_id.empty();
  const TimePoint renewed = is_own ? kNever : repository_.renewed;
  const bool has_changed = watch.renewed && watch.renewed != renewed;
  if (has_changed || !watch.renewed || now() - watch.looked > kBlindAfter)
    watch.since = now();
  watch.has_changed = watch.has_changed || has_changed;
  watch.renewed = renewed;
  watch.looked = now();
  const Duration lasts = watch.has_changed ? kRenewedClaimLasts : kClaimLasts;
  return {State::kBackups,
          "",
          watch.has_changed,
          watch.since + lasts - now(),
          replication_ ? replication_->end_of(repository_.wal) : supervisor::CopySeen{},
          repository_.system_id};
}

bool Simulation::restore_database(std::size_t index) {
  if (repository_.is_away || !repository_.has_backup)
    return false;
  trace(index, "restores the database");
  if (!options_.first_database.restores && now() - repository_.renewed < kClaimLasts)
    violate("one-database", hosts_[index].name + " restores the backups of a cluster that lives");
  hosts_[index].system_id = repository_.system_id;
  hosts_[index].timeline = 0;
  hosts_[index].lsn = 0;
  return true;
}

}  // namespace fluxpg::simulation
