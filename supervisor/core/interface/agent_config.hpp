// The settings of an agent: its identity, the address where peers reach it, and every limit. They
// never change while it runs.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "discovery/listing.hpp"
#include "gossip/core/config.hpp"
#include "gossip/core/member.hpp"
#include "supervisor/core/interface/dumps.hpp"
#include "supervisor/core/interface/first_database.hpp"
#include "supervisor/core/interface/placement.hpp"
#include "supervisor/core/interface/settings.hpp"
#include "supervisor/core/interface/setup.hpp"
#include "supervisor/core/interface/upgrade.hpp"

namespace fluxpg::supervisor {

// Each node announces the rules that it follows, and 0.6.0 announces none. Whatever needs all nodes
// to know something new compares this number, such as a survivor that goes on by itself.
constexpr std::uint32_t kProtocol = 1;

struct AgentConfig {
  std::string app;
  std::string version;
  std::string name;     // such as node-198-18-0-11
  std::string address;  // own IPv4 address as peers reach it
  gossip::Ports ports;  // as peers reach them
  // On which this node's etcd listens; a node often cannot reach its own public address.
  std::string local_address;
  std::int64_t etcd_quota = std::int64_t{2} << 30;  // of etcd's database, in bytes
  bool shadow = false;                              // EVICTIONS=shadow
  bool runs_patroni = true;
  bool quorum_commit = true;               // SYNCHRONOUS=quorum or strict
  bool strict_commit = false;              // SYNCHRONOUS=strict
  bool fast_failover = true;               // FAILOVER=verdict
  bool has_pool = false;                   // only the image has one
  bool local_reads = false;                // LOCAL_READS=on
  Duration replica_max_lag = seconds(10);  // of a standby that gets the reads of the read port
  std::string postgres_volume;             // its path, for people
  std::string etcd_volume;
  Duration sick_after = seconds(8);                      // see health::diagnose
  std::vector<SetupStep> setup;                          // as they were when the daemon started
  std::map<std::string, std::string> postgres_settings;  // POSTGRES_SETTINGS
  bool automatic_recovery = true;                        // RECOVERY=automatic
  bool on_flux_host = false;
  Duration was_down_for{};  // before this start
  FirstDatabaseSettings first_database;
  // What is wrong with this node's key or state; empty: nothing. Otherwise its id is temporary, and
  // it only waits for its repair.
  std::string damage;
  MembershipSettings rules;
  PlacementSettings placement;
  UpgradeSettings upgrade;
  DumpSettings dumps;
  gossip::Config gossip;
  discovery::ListingConfig listing;
  std::uint64_t seed = 1;
};

}  // namespace fluxpg::supervisor
