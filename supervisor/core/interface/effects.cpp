#include "supervisor/core/interface/effects.hpp"

namespace fluxpg::supervisor {

void Effects::become(NodeState next) {
  state_ = std::move(next);
  push(Persist{state_});
}

}  // namespace fluxpg::supervisor
