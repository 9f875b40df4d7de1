#include "supervisor/core/observation/database_choice.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

namespace {

constexpr Duration kLookCountsFor = seconds(60);

// The operator tells one node, and the others hear it from that one.
bool new_database_is_ordered(const Observation& observed) {
  const auto has_order = [&observed](const auto& other) {
    return observed.alive(other.first) && other.second.info.orders_new_database == true;
  };
  return observed.gossip.self().orders_new_database == true ||
         std::ranges::any_of(observed.gossip.members(), has_order);
}

DatabaseChoice choose_beside_backups(const RepositorySeen& seen) {
  if (seen.claim_lasts <= Duration{})
    return RestoreDatabase{};
  if (seen.claim_was_renewed)
    return database_wait::WriterLives{seen.claim_lasts};
  return database_wait::WriterMayLive{seen.claim_lasts};
}

// nullopt: the repository has nothing to say.
std::optional<DatabaseChoice> choose_by_repository(const Now& now, const Observation& observed) {
  if (!observed.config.first_database.has_repository)
    return std::nullopt;
  const std::optional<RepositorySeen>& seen = observed.past.repository;
  const bool is_outdated = now.boot - observed.past.looked_at > kLookCountsFor;
  if (!seen)
    return database_wait::NoLookYet{};
  // A repository that does not answer takes minutes to fail, and its error stays meanwhile.
  if (seen->state == RepositorySeen::State::kUnknown)
    return database_wait::RepositoryIsUnknown{seen->why};
  if (is_outdated)
    return database_wait::NoLookYet{};
  if (seen->state == RepositorySeen::State::kNoBackup)
    return database_wait::NoBackup{seen->why};
  if (seen->state == RepositorySeen::State::kBackups)
    return choose_beside_backups(*seen);
  return std::nullopt;
}

std::optional<DatabaseWait> sign_of_earlier_database(const Now& now, const Observation& observed) {
  if (observed.state.has_met_database)
    return database_wait::HasMetDatabase{};
  const std::optional<WallPoint>& until = observed.config.first_database.until;
  if (until && now.wall >= *until)
    return database_wait::LastDayIsOver{*until};
  if (observed.config.listing.from_nodes)
    return std::nullopt;
  const AppSeen& app = observed.past.app;
  if (!app.has_history)
    return database_wait::NoHistoryYet{};
  if (app.registered && now.wall - *app.registered > kAppIsNewFor)
    return database_wait::AppIsOld{*app.registered};
  return std::nullopt;
}

}  // namespace

DatabaseChoice choose_database(const Now& now, const Observation& observed) {
  const FirstDatabaseSettings& settings = observed.config.first_database;
  if (settings.restores)
    return RestoreDatabase{};
  const bool is_ordered = new_database_is_ordered(observed);
  if (const auto choice = choose_by_repository(now, observed); choice && !is_ordered)
    return *choice;
  if (!settings.expected_id.empty())
    return database_wait::DatabaseIsExpected{settings.expected_id};
  if (const auto sign = sign_of_earlier_database(now, observed); sign && !is_ordered)
    return *sign;
  const std::string& public_secret = observed.past.app.public_secret;
  if (!public_secret.empty() && !settings.accepts_public_secrets)
    return database_wait::SecretIsPublic{public_secret};
  if (settings.lacks_volume)
    return database_wait::NoVolume{};
  return CreateDatabase{};
}

bool operator_may_end(const DatabaseWait& wait) {
  const bool ends_by_itself = std::holds_alternative<database_wait::NoLookYet>(wait) ||
                              std::holds_alternative<database_wait::WriterMayLive>(wait);
  const bool needs_change = std::holds_alternative<database_wait::DatabaseIsExpected>(wait) ||
                            std::holds_alternative<database_wait::SecretIsPublic>(wait) ||
                            std::holds_alternative<database_wait::NoVolume>(wait);
  return !ends_by_itself && !needs_change;
}

}  // namespace fluxpg::supervisor
