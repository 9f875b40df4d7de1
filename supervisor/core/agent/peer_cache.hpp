// Remembers where the other nodes are, so that gossip finds them after a restart, also while the
// Flux API is down.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class PeerCache {
 public:
  // The addresses that gossip contacts besides the members it knows: the listed ones and the saved
  // ones.
  static gossip::Seeds seeds(const Now& now, const Observation& observed);
  // Saves the addresses of the known nodes.
  void tick(const Now& now, const Observation& observed, Effects& out);

 private:
  TimePoint saved_at_{};
};

}  // namespace fluxpg::supervisor
