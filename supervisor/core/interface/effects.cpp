#include "supervisor/core/interface/effects.hpp"

#include "base/check.hpp"

namespace fluxpg::supervisor {

void Effects::become(NodeState next) {
  state_ = std::move(next);
  push(Persist{state_});
}

void Effects::ask(Purpose purpose, EtcdTarget target, etcd::Call call, Duration deadline) {
  // The adapter ends the daemon for a write without a condition. Here the simulator sees that, too.
  if (const auto* txn = std::get_if<etcd::Txn>(&call))
    CHECK(!txn->compares.empty());
  const RequestId id = number();
  pending_.emplace(id, purpose);
  push(AskEtcd{id, std::move(target), std::move(call), deadline});
}

}  // namespace fluxpg::supervisor
