// Decides whether nodes without data restore a database, create one, or wait.
//
// An empty database in place of a lost one would take writes that nobody can merge later. So it is
// made only if the repository is provably empty, and nothing shows that the app has had a database.
//
// The bootstrap asks before it founds etcd, so that an old node which returns finds no second
// cluster. Each node asks again before it starts Patroni without a database.
#pragma once

#include <variant>

#include "supervisor/core/interface/reasons/bootstrap.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// Flux may take hours to find hosts, and the owner a day or two to correct a first attempt.
constexpr Duration kAppIsNewFor = std::chrono::hours(3 * 24);

struct CreateDatabase {};  // empty, or from IMPORT_FROM
struct RestoreDatabase {};
using DatabaseChoice = std::variant<CreateDatabase, RestoreDatabase, DatabaseWait>;

DatabaseChoice choose_database(const Now& now, const Observation& observed);

// True if `fluxpgctl found --new-database` may end this wait.
bool operator_may_end(const DatabaseWait& wait);

}  // namespace fluxpg::supervisor
