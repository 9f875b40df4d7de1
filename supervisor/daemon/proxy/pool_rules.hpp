// Makes PgBouncer's files, and divides PostgreSQL's sessions among the pools.
#pragma once

#include <fluxpg/contract.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "supervisor/core/interface/problem.hpp"
#include "supervisor/core/postgres/health/sample.hpp"
#include "supervisor/daemon/proxy/trust.hpp"

namespace fluxpg::daemon {

constexpr const char* kPoolDirectory = FLUXPG_POOL_RUN;

struct PoolMode {
  std::uint64_t sessions = 1;  // see pool_budget()
  bool is_routed = false;      // see RouterProcess
  bool operator==(const PoolMode&) const = default;
};

struct PoolInputs {
  std::uint16_t port = 6432;
  std::vector<Trust::Rule> superuser;
  PoolMode mode = {};
  std::vector<Trust::Rule> without_tls = {};
};
// The contents, by file name. They name the certificates, too: server.* for clients, and node.* and
// ca.crt for the primary.
std::map<std::string, std::string> pool_files(const PoolInputs& in);

// The sessions that one node's PgBouncer may open. A fifth of `max_connections` is left for other
// clients and the cluster.
std::uint64_t pool_budget(std::uint64_t max_connections, std::uint64_t nodes);
// A warning for each limit of this server that the pools or the replication of so many nodes would
// exceed.
std::vector<supervisor::Problem> settings_too_low(const supervisor::health::Sample& server,
                                                  std::uint64_t nodes);

}  // namespace fluxpg::daemon
