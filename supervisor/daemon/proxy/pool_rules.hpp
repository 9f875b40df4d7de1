// Makes PgBouncer's files, and divides PostgreSQL's sessions among the pools.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "supervisor/daemon/proxy/trust.hpp"

namespace fluxpg::runtime {

constexpr const char* kPoolDirectory = "/run/fluxpg-pool";

struct PoolInputs {
  std::uint16_t port = 6432;
  std::vector<Trust::Rule> superuser;
  bool older_nodes = false;  // a primary of 0.2.0 lets only `postgres` look up passwords
};
// The contents, by file name. They name the files server.crt and server.key, too.
std::map<std::string, std::string> pool_files(const PoolInputs& in);
// The settings that PgBouncer keeps for each client, with commas between them.
std::string kept_settings();

// The sessions that one node's PgBouncer may open. A fifth of `max_connections` is left for other clients and the cluster.
std::uint64_t pool_budget(std::uint64_t max_connections, std::uint64_t nodes);

// The open sessions of each pool that has any, from the answer to SHOW POOLS.
std::vector<std::uint64_t> sessions_of_pools(const std::vector<std::vector<std::string>>& rows);

// PgBouncer takes a database for unused while its only clients are logging in. Unless a further one comes, it later ends them all.
// Returns the commands that mark such databases as used, from the answers to SHOW POOLS and SHOW DATABASES.
std::set<std::string> keep_used_databases(const std::vector<std::vector<std::string>>& pools,
                                          const std::vector<std::vector<std::string>>& databases);

// True if PgBouncer is opening a session.
bool is_logging_in(const std::vector<std::vector<std::string>>& rows);

// PgBouncer has a pool for each pair of role and database, and no limit for their sum. `sessions` has an entry for each pool in use.
// With `drain`, each session closes when its transaction ends. Returns PgBouncer's settings by name.
std::map<std::string, std::uint64_t> pool_limits(std::uint64_t budget, const std::vector<std::uint64_t>& sessions, bool drain);

}  // namespace fluxpg::runtime
