// Tells the agent if this node's running PostgreSQL needs WAL that the primary no longer has.
//
// It asks the primary, so it does not depend on where PostgreSQL logs.
#pragma once

#include <string>

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::runtime {

// State of a replica, from Patroni's GET /patroni.
struct ReplicaState {
  bool replica = false;  // it runs and is not the primary
  bool streaming = false;
  std::uint64_t lsn = 0;  // end of its log
  bool operator==(const ReplicaState&) const = default;
};
ReplicaState replica_state(const std::string& body);

class ReplicaCheck {
 public:
  explicit ReplicaCheck(const Context& context) : context_(context) {}
  void start() { again(); }
  // Lets Patroni delete this node's copy and clone it from the primary.
  void clone();

 private:
  void again();
  void look(const http::Result& own);
  void ask_primary(bool as_superuser);

  const Context& context_;
  std::uint64_t lsn_ = 0;  // at the last check without streaming
};

}  // namespace fluxpg::runtime
