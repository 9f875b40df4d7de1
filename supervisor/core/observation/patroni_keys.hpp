// Reads Patroni's keys from an answer of etcd.
#pragma once

#include "etcdctl-adapter/types.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::supervisor {

inline record::PatroniCluster patroni_keys_in(const std::string& app,
                                              const etcd::RangeResult& range) {
  record::PatroniCluster cluster;
  const std::size_t prefix = record::patroni_prefix(app).size();
  for (const etcd::KeyValue& kv : range.kvs)
    cluster.take(std::string_view(kv.key).substr(prefix), kv.value, kv.mod_revision);
  return cluster;
}

}  // namespace fluxpg::supervisor
