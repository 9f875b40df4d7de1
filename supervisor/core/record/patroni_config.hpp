// Sets some values in Patroni's dynamic configuration, and keeps those that an operator changed.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace fluxpg::record {

// How many bytes a standby may lack and still be promoted by Patroni.
// - With quorum commit there is no real limit. Patroni only promotes a standby that has every
//   acknowledged commit. A limit could leave the cluster without a primary during a bulk load.
// - Otherwise this limits what a failover can lose. It must be at least one WAL segment (16 MB),
//   because a clean stop with archiving ends with one.
constexpr std::int64_t maximum_lag_on_failover(bool quorum) {
  return quorum ? std::int64_t{1} << 40 : std::int64_t{1} << 30;
}

// A cluster of one node has no standby to wait for. `nodes`: that it should have; 0: not known.
constexpr bool is_strict(bool wanted, std::uint32_t nodes) {
  return wanted && nodes != 1;
}

// A new cluster has so many of each. That is enough for 100 nodes that clone at once, and for 100
// slots of users or former nodes.
constexpr std::array<const char*, 2> kReplicationLimits{"max_replication_slots", "max_wal_senders"};
constexpr const char* kAmpleReplication = "300";
// A node takes one slot and one sender, and a second of each while it clones, or while it is
// replaced.
constexpr std::uint64_t replication_needed(std::uint64_t nodes) {
  return 2 * nodes;
}
// Older releases have left these limits at Patroni's 10. Raising them takes a restart, which small
// clusters are spared.
constexpr bool outgrows_patronis_limits(std::uint64_t nodes) {
  return replication_needed(nodes) > 10;
}

struct WantedPatroniConfig {
  bool quorum = true;       // SYNCHRONOUS=quorum or strict
  std::uint32_t nodes = 3;  // that the cluster should have
  // PostgreSQL's parameters from POSTGRES_SETTINGS; nullopt: the nodes have different ones, so
  // nothing is changed.
  std::optional<std::map<std::string, std::string>> parameters = {};
  bool strict = false;  // SYNCHRONOUS=strict
};

struct PatroniUpdate {
  std::string config;   // for Patroni's key
  std::string written;  // for fluxpg's key: the values that it wrote last
  bool operator==(const PatroniUpdate&) const = default;
};

// Applies `wanted` to Patroni's configuration; nullopt if nothing changes. `written` is the value
// of fluxpg's own key.
// fluxpg changes a value only if it is missing, or if fluxpg wrote it last. Before its first write,
// this includes the values of a new cluster. All other values belong to an operator. A parameter
// that fluxpg wrote and that is no longer wanted is deleted.
std::optional<PatroniUpdate> update_patroni_config(std::string_view config,
                                                   std::string_view written,
                                                   const WantedPatroniConfig& wanted);

}  // namespace fluxpg::record
