// Makes PgBouncer's files.
#pragma once

#include <fluxpg/contract.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "supervisor/core/interface/routing.hpp"
#include "supervisor/daemon/clients/trust.hpp"

namespace fluxpg::daemon {

constexpr const char* kPoolDirectory = FLUXPG_POOL_RUN;

struct PoolInputs {
  std::uint16_t port = 6432;
  std::vector<Trust::Rule> superuser;
  supervisor::RunPool mode = {};
  std::vector<Trust::Rule> without_tls = {};
};
// The contents, by file name. They name the certificates, too: server.* for clients, and node.* and
// ca.crt for the primary.
std::map<std::string, std::string> pool_files(const PoolInputs& in);

}  // namespace fluxpg::daemon
