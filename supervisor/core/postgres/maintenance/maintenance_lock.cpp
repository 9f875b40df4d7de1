#include "supervisor/core/postgres/maintenance/maintenance_lock.hpp"

#include <sstream>

namespace fluxpg::supervisor {

void MaintenanceLock::take(const etcd::RangeResult& range) {
  *this = {};
  if (range.kvs.empty())
    return;
  std::istringstream(range.kvs.front().value) >> holder_ >> work_ >> name_ >> down_;
  revision_ = range.kvs.front().mod_revision;
  lease_ = range.kvs.front().lease;
}

Obstacle MaintenanceLock::obstacle() const {
  if (revision_ == 0)
    return std::nullopt;
  return WorkWait{Awaited::kLockOfOther, name_, work_};
}

etcd::Txn MaintenanceLock::write(const Observation& observed, const record::PatroniCluster& patroni,
                                 etcd::LeaseId lease, Work work, const std::string& down) const {
  constexpr auto kUnchanged = etcd::Compare::What::kModRevision;
  const std::string& app = observed.config.app;
  const std::string value =
      to_text(observed.self()) + " " + to_text(work) + " " + observed.config.name + " " + down;
  etcd::Txn txn{{{kUnchanged, record::maintenance_lock_key(app), revision_}},
                {etcd::Put{record::maintenance_lock_key(app), value, lease}}};
  txn.compares.push_back(
      {kUnchanged, record::patroni_prefix(app) + "leader", patroni.leader_revision});
  txn.compares.push_back({kUnchanged, record::patroni_sync_key(app), patroni.sync_revision});
  txn.compares.push_back({kUnchanged, record::patroni_config_key(app), patroni.config_revision});
  txn.compares.push_back({kUnchanged, record::paused_key(app), 0});
  return txn;
}

}  // namespace fluxpg::supervisor
