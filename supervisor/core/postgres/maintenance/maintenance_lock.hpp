// The key in etcd that lets one node at a time do planned work.
//
// Its value is "NODE_ID WORK NAME DOWN": the holder, what it does, its name, and the node that it
// last took down.
#pragma once

#include "supervisor/core/interface/reasons/work.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class MaintenanceLock {
 public:
  void take(const etcd::RangeResult& range);

  bool is_own(const Observation& observed) const { return holder_ == to_text(observed.self()); }
  bool is_for(Work work) const { return work_ == to_text(work); }
  const std::string& down() const { return down_; }  // empty: no node yet
  etcd::LeaseId lease() const { return lease_; }
  Obstacle obstacle() const;  // nullopt: it is free

  // Takes or continues the maintenance lock, unless it, the primary, its standbys or a pause has
  // changed since they were read.
  etcd::Txn write(const Observation& observed, const record::PatroniCluster& patroni,
                  etcd::LeaseId lease, Work work, const std::string& down) const;

 private:
  std::string holder_, work_, name_, down_;
  std::int64_t revision_ = 0;  // 0: there is no key
  etcd::LeaseId lease_;
};

}  // namespace fluxpg::supervisor
