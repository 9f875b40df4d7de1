// Stops replication from a primary, by ending PostgreSQL's WAL receiver process.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class WalReceiver {
 public:
  explicit WalReceiver(const Context& context, std::string proc = "/proc")
      : context_(context), proc_(std::move(proc)) {}

  // The result arrives as WalReceiverEnded.
  // PostgreSQL soon starts a new WAL receiver, which looks up the primary's name again. So
  // /etc/hosts must have no reachable address for that name before this call. It is an error if
  // PostgreSQL is configured with another name or address than `primary`, if it does not run,
  // or if anything that the check needs cannot be read.
  void end(const std::string& primary);

 private:
  void wait(const std::vector<int>& processes, TimePoint until);
  const Context& context_;
  std::string proc_;
};

// True if postgresql.conf lets a standby follow `host`.
bool follows(const std::string& postgresql_conf, const std::string& host);

}  // namespace fluxpg::daemon
