// One machine: its clocks, its disk, and its daemon.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "discovery/node_lookup.hpp"
#include "discovery/schedule.hpp"
#include "simulation/policy/policy.hpp"
#include "simulation/sim/signing.hpp"
#include "supervisor/core/agent/agent.hpp"

namespace fluxpg::simulation {

// What a node has seen of the claim in the backup repository.
struct ClaimWatch {
  std::optional<TimePoint> renewed;  // kNever: by this node
  TimePoint since{};                 // its looks in a row have found that time
  TimePoint looked{};
  bool has_changed = false;
};

// One run of a daemon. Answers for an earlier run are dropped.
struct Daemon {
  Daemon(supervisor::AgentConfig config, const Signing& signing, supervisor::NodeState persistent,
         const Now& now, std::uint64_t seed)
      : agent(std::move(config), signing, std::move(persistent), now),
        poll(discovery::ScheduleConfig{}, 1, seed) {}
  supervisor::Actions handle(const Now& now, const supervisor::Input& input) {
    return policy ? policy->handle(now, input) : agent.handle(now, input);
  }
  TimePoint next_deadline() const {
    return policy ? policy->next_deadline() : agent.next_deadline();
  }
  supervisor::Agent agent;
  std::unique_ptr<policy::Policy> policy;  // if set, it decides instead of the agent
  discovery::Schedule poll;
  std::unique_ptr<discovery::NodeLookup> lookup;  // with NODES, in place of `poll`
  std::deque<supervisor::Input> inbox;            // inputs that arrived while it was stopped
  std::uint64_t poll_generation = 0;
  bool urgent = false;  // the last value that `poll` got from set_urgent()
  std::uint64_t ticks_this_second = 0;
  TimePoint second_began{};
  bool has_run = false;  // false while its machine has been stopped ever since its start
  supervisor::UpgradeStage upgrade_stage = supervisor::UpgradeStage::kNone;
  supervisor::PortsSeen failed_ports;  // at the last try
  supervisor::PortsSeen closed_ports;  // as the agent was told

  ClaimWatch claim;
  bool policy_polled = false;
  bool writes = false;  // the daemon waits for its disk, and later actions wait, too
};

struct Host {
  std::string address;
  std::string name;
  bool is_twin = false;  // it has the address and the name of another host
  std::vector<supervisor::Host> hosts_file;
  std::vector<std::string> nodes;  // NODES, if it differs from what Options::list says
  TimePoint dns_down_until{};
  TimePoint dns_alone_until{};  // DNS shows it no other node
  // Clocks. The boot clock is the virtual time plus boot_offset.
  Duration boot_offset{};
  Duration asleep{};  // the steady clock is the boot clock minus this
  Duration wall_offset{};
  TimePoint leapt_at{};  // last jump of boot_offset
  // Disk.
  std::unique_ptr<Signer> signing;  // in the etcd volume, so a lost disk means a new id
  std::uint64_t identities = 0;
  supervisor::NodeState persistent;
  std::uint32_t moves = 0;     // how often the address changed
  std::string system_id;       // of the PostgreSQL data; empty: none
  std::uint32_t timeline = 0;  // where that data ends, together with `lsn`
  std::uint64_t lsn = 0;
  // Processes.
  bool there = false;         // the machine answers packets
  bool is_offline = false;    // it reaches no backup repository
  bool lacks_api = false;     // it does not reach the Flux API
  bool held = false;          // must not start before a fault ends
  bool stopped = false;       // by SIGSTOP or a suspension: the machine exists, but does not answer
  bool suspended = false;     // stopped by a suspension, in which the steady clock stops, too
  bool daemon_hangs = false;  // SIGSTOP has stopped only the daemon
  bool etcd_hangs = false;
  TimePoint stopped_at{};
  bool shadow = false;
  bool was_surplus = false;      // its daemon has announced that at some time
  bool was_unreachable = false;  // likewise
  std::unique_ptr<Daemon> daemon;
  std::optional<WallPoint> daemon_ended_at;  // by the true time
  std::uint64_t life = 0;
  bool patroni = false;
  bool patroni_restores = false;  // if it is the one that makes the database
  // As Patroni reports it; only some scenarios use it.
  supervisor::PostgresRole postgres_role = supervisor::PostgresRole::kUnknown;
  std::uint64_t patroni_runs = 0;  // how often it was started
  // The daemon carries out this many more actions, and then dies.
  std::optional<std::uint64_t> crash_in;
  Duration etcd_delay{};      // of each request to the node's own etcd
  Duration removal_delay{};   // further delay of calls that remove a member
  Duration decision_delay{};  // and of those that decide an upgrade
  std::uint32_t lost_answers_per_mille = 0;
  Duration disk_delay{};          // of each write to disk
  bool crash_at_persist = false;  // the daemon dies after its next write to disk
  TimePoint well_since = kNever;  // since when it is healthy (Invariants::well); kNever: it is not
};

}  // namespace fluxpg::simulation
