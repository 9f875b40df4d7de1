// Decides when Patroni starts, and with which configuration.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/reasons/bootstrap.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Patroni {
 public:
  // What other rules have decided. See RunPatroni.
  struct Situation {
    bool by_name = false;
    std::vector<std::string> departed = {};
    std::int64_t alone_under = 0;
  };
  void tick(const Now& now, const Observation& observed, const Situation& situation, Effects& out);
  // True if it was configured, and should run since then.
  bool is_configured() const { return !wanted_.etcd_hosts.empty(); }

 private:
  void update_standing(const Observation& observed, Effects& out);
  void stop_restore(const Now& now, const Observation& observed, const DatabaseWait& wait,
                    Effects& out);
  bool restored_so_far(const Observation& observed) const;

  RunPatroni wanted_;
  // The configuration has changed while Patroni started, when it cannot reload.
  bool may_be_unread_ = false;
  TimePoint member_since_ = kNever;  // when this node, as a member, first could start Patroni
  TimePoint retry_at_{};
};

// The etcd hosts for Patroni: this node's own etcd first if it is a voter, then all other voters.
// Empty: no member list was read yet.
std::vector<Endpoint> patroni_hosts(const Observation& observed);
// True if PostgreSQL on this node may start first in a new cluster. The founder with the lowest
// address creates the database, so that the founders do not race for Patroni's lock. If the
// bootstrap kept existing PostgreSQL data, the copy that goes furthest leads instead.
bool leads_or_makes_database(const Observation& observed);

}  // namespace fluxpg::supervisor
