// Patroni's keys in the simulated etcd.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "simulation/sim/simulation.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::simulation {

using HostSet = std::set<std::size_t>;

// The key /sync. A new primary needs the votes of quorum + 1 of its nodes.
struct SyncKey {
  std::optional<std::size_t> leader;  // nullopt: there is no such key
  HostSet standbys;
  std::size_t quorum = 0;
  std::uint32_t timeline = 0;  // the highest number that a promotion has claimed
  HostSet absent = {};         // only fluxpg writes these

  HostSet voters() const;  // the standbys and the leader
  bool operator==(const SyncKey&) const = default;
};

// As one request returns them.
struct PatroniKeys {
  std::optional<std::size_t> leader;
  std::int64_t leader_revision = 0;
  SyncKey sync;
  std::int64_t sync_revision = 0;
  HostSet members;
  std::uint32_t timeline = 0;            // of the last primary that ran for a moment
  std::optional<std::size_t> candidate;  // of a switchover, or of an operator's failover
  bool forced = false;                   // it is an operator's failover
  std::string database;
};

class PatroniStore {
 public:
  explicit PatroniStore(const Simulation& sim) : sim_(sim), prefix_(record::patroni_prefix(kApp)) {}

  // The etcd that answers this node's Patroni: its own, or else another one.
  std::optional<std::size_t> etcd_for(std::size_t host) const;
  // These need a cluster.
  const PatroniKeys& read();
  const etcd::KeyValue* find(const std::string& name) const;

  std::string member(std::size_t host) const { return "members/" + sim_.host(host).name; }
  etcd::Put put(const std::string& name, std::string value) const {
    return {prefix_ + name, std::move(value), {}};
  }
  etcd::Put put(const SyncKey& sync) const;
  etcd::Delete remove(const std::string& name) const { return {prefix_ + name}; }
  // Revision 0 means that the key is missing.
  etcd::Compare has(const std::string& name, std::int64_t revision) const {
    return {etcd::Compare::What::kModRevision, prefix_ + name, revision};
  }

 private:
  // The two indexes after the last host stand for the names that are no nodes.
  std::string name_of(std::size_t host) const {
    if (host < sim_.hosts())
      return sim_.host(host).name;
    return host == sim_.hosts() ? record::kLostPrimary : record::kBackups;
  }
  std::size_t index_of(std::string_view name) const;
  SyncKey parse_sync(const std::string& value) const;

  const Simulation& sim_;
  std::string prefix_;
  PatroniKeys keys_;
  std::pair<ClusterId, std::int64_t> read_at_;  // cluster and revision of keys_
};

}  // namespace fluxpg::simulation
