// Hands etcd's leadership over while the other nodes cannot reach this one.
//
// Such a member can win an election and replicate, on the connections that it opens itself. But the
// others renew each lease by connecting to the leader. So no other Patroni could keep its keys, or
// become the primary.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class UnreachableLeader {
 public:
  void tick(const Now& now, const Observation& observed, Effects& out);

 private:
  TimePoint next_transfer_{};
  std::size_t transfers_ = 0;
};

}  // namespace fluxpg::supervisor
