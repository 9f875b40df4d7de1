#include "supervisor/core/postgres/database/replica_clone.hpp"

#include "base/guard.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kKeyLives = minutes(5);  // if the node that clones is lost
constexpr Duration kCloneEvery = seconds(30);
constexpr Duration kCloneAnswer = seconds(3);

}  // namespace

void ReplicaClone::ask(const Observation& observed, Step step, etcd::Call call, Effects& out) const {
  out.ask(step, observed.view.voter(), std::move(call), kCloneAnswer);
}

void ReplicaClone::tick(const Now& now, const Observation& observed, Effects& out) {
  if (observed.state.clones_postgres) lost_ = due_ = true;
  if (now.boot < next_ || (!lost_ && !lease_)) return;
  next_ = now.boot + kCloneEvery;
  if (!lost_) {
    ask(observed, Step::kRevoke, etcd::RevokeLease{lease_}, out);
    lease_ = {};
    held_ = false;
  } else if (held_) {
    ask(observed, Step::kKeepAlive, etcd::KeepAlive{lease_}, out);
  } else if (!observed.view.patroni_paused() && !observed.stopping) {
    ask(observed, Step::kGrant, etcd::GrantLease{kKeyLives}, out);
  }
}

void ReplicaClone::handle(const Observation& observed, CloneStep step, const etcd::Result& result, Effects& out) {
  if (!result || !lost_) return;  // if the answer was lost, the key expires
  if (const auto* lease = std::get_if<etcd::Lease>(&*result); lease != nullptr && step == Step::kGrant) {
    lease_ = lease->id;
    const std::string key = record::clone_key(observed.config.app);
    etcd::Txn claim{{}, {etcd::Put{key, to_text(observed.self()), lease_}}};
    claim.compares.push_back({etcd::Compare::What::kCreateRevision, holds(Guard::kOneCloneAtATime) ? key : key + "?", 0});
    ask(observed, Step::kClaim, std::move(claim), out);
  } else if (lease != nullptr && step == Step::kKeepAlive) {
    held_ = lease->ttl != Duration::zero();
    clone(observed, out);
  } else if (const auto* claimed = std::get_if<etcd::TxnResult>(&*result); claimed != nullptr) {
    held_ = claimed->succeeded;
    clone(observed, out);
  }
}

void ReplicaClone::clone(const Observation& observed, Effects& out) {
  if (!held_ || !due_ || (!observed.another_is_primary() && holds(Guard::kCloneNeedsPrimary))) return;
  due_ = false;
  out.push(CloneReplica{});
}

std::optional<Activity> ReplicaClone::doing() const {
  if (!lost_) return std::nullopt;
  return Activity{"cloning PostgreSQL again, because it cannot follow the primary any more",
                  held_ ? "" : "its turn: one node is cloned at a time"};
}

}  // namespace fluxpg::supervisor
