// Notices that this node's etcd still has no leader although a cut has healed.
//
// etcd 3.5 keeps its streams to the other members through a cut, and TCP then waits up to as long
// again before it sends anything.
// A new process opens new connections. Without a leader, its restart interrupts nothing.
//
// Closed ports are a cut, too. etcd goes on writing into the streams that the others had opened,
// for minutes. A new process has no such streams, and sends on connections that it opens itself.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class HealedCut {
 public:
  // True once for each cut.
  bool needs_restart(const Now& now, const Observation& observed, Effects& out);

 private:
  void forget_outage();

  TimePoint leaderless_since_ = kNever;
  TimePoint ask_at_{};
  TimePoint reached_since_ = kNever;  // a majority of the voters' etcds
  bool was_cut_ = false;
  bool has_restarted_behind_closed_ports_ = false;
};

}  // namespace fluxpg::supervisor
