// The settings of an agent: its identity, the address where peers reach it, and every limit. They
// never change while it runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "discovery/listing.hpp"
#include "gossip/core/config.hpp"
#include "gossip/core/member.hpp"
#include "supervisor/core/interface/dumps.hpp"
#include "supervisor/core/interface/first_database.hpp"
#include "supervisor/core/interface/placement.hpp"
#include "supervisor/core/interface/upgrade.hpp"

namespace fluxpg::supervisor {

// With more voters than this, a dead voter has more time to return.
constexpr std::size_t kManyVoters = 5;

// Every timeout and limit for membership changes, with its range.
struct MembershipSettings {
  std::uint32_t target_voters = 5;  // 1 … 9. More voters survive more failures and commit slower.
  // EXPECTED_NODES; 0: take `instances` of the Flux specification.
  std::uint32_t expected_nodes = 0;
  // A dead unlisted voter is evicted after this time. 5 s … 1 h.
  Duration dead_for_unlisted = seconds(15);
  // A dead listed voter, if the eviction helps the cluster. 15 s … 1 h.
  Duration dead_for_listed = seconds(60);
  // Any other dead listed voter, and one that announced a stop. 1 min … 24 h.
  Duration listed_grace = minutes(15);
  // A joining node counts as a replacement after this time. 0 … 1 h.
  Duration replacement_wait = minutes(5);
  std::uint32_t budget = 2;  // how many evicted voters may still lack a replacement. 1 … 9
  Duration ballot_bound = seconds(5);  // later votes do not count. 1 s … 30 s
  // A voter waits this long for a sign of life. 200 ms … 10 s.
  Duration evidence_wait = milliseconds(1000);
  Duration statement_age = seconds(5);  // an older signed etcd status does not count. 1 s … 30 s
  // A voter with a live daemon and a silent etcd is evicted then. 1 min … 24 h.
  Duration silent_etcd_wait = minutes(10);
  // A dead learner is removed, if another node needs its slot. 5 s … 1 h.
  Duration ghost_after = seconds(30);
  // A live learner without progress is removed. 10 s … 24 h.
  Duration learner_patience = minutes(10);
  // How long a node abstains after a suspension or clock jump. 1 s … 60 s.
  Duration unwell_dwell = seconds(5);
  // A decision that cannot be carried out any more is closed as void then. 20 s … 10 min.
  Duration void_after = seconds(60);
  // Of the remover key. 2 s … 60 s. Shorter: faster takeover, more elections.
  Duration lease_ttl = seconds(6);
  Duration campaign_step = seconds(1);  // delay between the candidates for remover. 100 ms … 10 s
  // Membership calls. 1 s … 30 s; must be shorter than void_after.
  Duration call_deadline = seconds(5);
  // Delay between the nodes that may propose a bootstrap. 500 ms … 60 s.
  Duration founding_step = seconds(3);
  // A bootstrap plan may be replaced after this time. 10 s … 1 h.
  Duration founding_patience = seconds(60);
  // Before etcd starts on existing data, for another node with the same id. 0 … 60 s.
  Duration identity_wait = seconds(3);
  // Like dead_for_unlisted, with more than kManyVoters. 5 s … 1 h
  Duration dead_for_unlisted_of_many = seconds(30);
  // STANDBY_WAIT: a commit waits no longer for a standby. That outlasts the row of a dead host.
  Duration standby_wait = minutes(180);
  // Without a proof, the best copy goes on when the others have been gone so long. 10 s … 24 h.
  Duration best_copy_wait = minutes(30);
  std::uint32_t history = 200;  // closed decisions kept in etcd. 10 … 1000
  // For tests: the waits before first aid and before a repair are so many times shorter. 1 … 10
  std::uint32_t repair_speedup = 1;
};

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
