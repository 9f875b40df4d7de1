// Decides when Patroni starts, and with which configuration.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Patroni {
 public:
  // `by_name`: the other nodes reach PostgreSQL here by the name of this node, not by its address.
  void tick(const Now& now, const Observation& observed, bool by_name, Effects& out);
  // True if it was configured, and should run since then.
  bool is_configured() const { return !wanted_.etcd_hosts.empty(); }

 private:
  RunPatroni wanted_;
  TimePoint member_since_ = kNever;  // when this node, as a member, first could start Patroni
  TimePoint retry_at_{};
};

}  // namespace fluxpg::supervisor
