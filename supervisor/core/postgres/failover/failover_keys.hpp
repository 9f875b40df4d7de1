// Holds Patroni's keys and the standbys' promises as last read, and makes the transactions that
// rest on them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "etcdctl-adapter/types.hpp"
#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::supervisor {

class FailoverKeys {
 public:
  // True if this answer is of an etcd that lags behind an earlier one.
  bool is_outdated(const etcd::RangeResult& range) const;
  // True if the leader key has changed.
  bool take_cluster(const std::string& app, const etcd::RangeResult& range);
  void take_promises(const std::string& app, const etcd::RangeResult& range);

  // Empty before the first reading.
  const record::PatroniCluster& cluster() const { return cluster_; }
  record::Promise promise_of(const std::string& standby) const {
    return written_by(standby).promise;
  }
  bool has_promised(const std::string& standby) const;
  std::vector<std::string> without_promise() const;  // of the standbys in /sync
  // True if the other standbys can confirm no commit by themselves, and the election does not need
  // them.
  bool enough_have_promised() const;
  // True once every node has written the names of the nodes into /etc/hosts.
  bool all_use_names() const;
  std::vector<std::string> names() const;  // of the nodes that have a key for promises
  bool has_key(const std::string& name) const { return promises_.contains(name); }
  bool patroni_knows(const std::string& name) const;  // as a member, or in /sync
  bool has_departed(const std::string& name) const {
    return !has_key(name) && !patroni_knows(name);
  }

  // Writes this node's own key. `same_leader`: only while the leader key is as it was read.
  etcd::Txn put_promise(const AgentConfig& config, const record::Promise& promise,
                        bool same_leader) const;
  etcd::Txn delete_promise(const std::string& app, const std::string& name) const;
  etcd::Txn delete_leader(const Now& now, const std::string& app, const std::string& sickness,
                          std::int64_t sick_in_a_row) const;
  etcd::Txn put_replaced(const std::string& app, const record::ReplacedPrimary& replaced) const;

 private:
  struct Written {
    record::Promise promise;
    std::int64_t revision = 0;
  };
  Written written_by(const std::string& standby) const;
  std::vector<etcd::Compare> unchanged(const std::string& app) const;

  record::PatroniCluster cluster_;
  std::int64_t revision_ = 0;
  std::map<std::string, Written> promises_;  // key: name of the standby
};

}  // namespace fluxpg::supervisor
