// Why nodes without data neither restore nor create a database.
// supervisor/core/report/first_database.cpp has the sentences.
#pragma once

#include <string>
#include <variant>

#include "base/time.hpp"

namespace fluxpg::supervisor {

namespace database_wait {

// The repository may have the database.
struct NoLookYet {};
struct RepositoryIsUnknown {
  std::string why;
};
struct NoBackup {
  std::string why;
};
struct WriterMayLive {
  Duration left{};
};
struct WriterLives {
  Duration left{};
};

// The app may have had a database.
struct NoHistoryYet {};
struct AppIsOld {
  WallPoint registered;
};
struct LastDayIsOver {
  WallPoint until;
};
struct HasMetDatabase {};

// Only a change of the app ends these.
struct DatabaseIsExpected {
  std::string system_id;
};
struct SecretIsPublic {
  std::string variable;
};
struct NoVolume {};

}  // namespace database_wait

using DatabaseWait =
    std::variant<database_wait::NoLookYet, database_wait::RepositoryIsUnknown,
                 database_wait::NoBackup, database_wait::WriterMayLive, database_wait::WriterLives,
                 database_wait::NoHistoryYet, database_wait::AppIsOld, database_wait::LastDayIsOver,
                 database_wait::HasMetDatabase, database_wait::DatabaseIsExpected,
                 database_wait::SecretIsPublic, database_wait::NoVolume>;

}  // namespace fluxpg::supervisor
