// Everything that can happen to an agent: messages, answers, what runs on its host, and an
// operator's commands.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>

#include "discovery/types.hpp"
#include "etcdctl-adapter/types.hpp"
#include "gossip/core/node.hpp"
#include "supervisor/core/interface/damage.hpp"
#include "supervisor/core/interface/disk.hpp"
#include "supervisor/core/interface/findings.hpp"
#include "supervisor/core/interface/first_database.hpp"
#include "supervisor/core/interface/majority_loss.hpp"
#include "supervisor/core/interface/node_report.hpp"
#include "supervisor/core/interface/placement.hpp"
#include "supervisor/core/interface/upgrade.hpp"
#include "supervisor/core/interface/vitals.hpp"
#include "supervisor/core/interface/work.hpp"

namespace fluxpg::supervisor {

// Connects an answer with the AskEtcd or AskPostgres that it belongs to.
using RequestId = StrongNumber<struct RequestIdTag>;

struct Tick {};
struct MessageReceived {
  gossip::Route route;
  gossip::Message message;
};
struct ConnectionLost {
  Endpoint endpoint;
  bool refused = false;
};
struct ListingAnswered {
  discovery::Answer answer;
};
// `instances` of the app's specification; from the Flux API or EXPECTED_NODES.
struct InstancesKnown {
  std::uint32_t instances = 0;
  // Of the Flux API; empty: an operator has set the number, so it needs no confirmation.
  std::string backend = {};
};
struct EtcdReplied {
  RequestId id;
  etcd::Result result;
};
struct Process {
  enum class State : std::uint8_t {
    kUnknown,
    kStopped,
    kStarting,
    kRunning,
    kExited
  } state = State::kUnknown;
  int exit_code = 0;  // when kExited
  // Unless it was stopped, supervisord keeps starting it. It may end at each start.
  bool should_run() const { return is_up() || state == State::kExited; }
  bool is_up() const { return state == State::kStarting || state == State::kRunning; }
  bool is_down() const { return state == State::kStopped || state == State::kExited; }
  bool operator==(const Process&) const = default;
};
// What supervisord reports about etcd and Patroni, and which data is on disk. The processes are
// read about once a second, the disk at least every 5 s.
struct HostStatus {
  Process etcd;
  Process patroni;
  bool etcd_data = false;      // a write-ahead log exists in the etcd data directory
  bool postgres_data = false;  // a database exists, or any part of one
  // Why a data directory cannot be read; then the two fields above mean nothing.
  std::string unreadable;
  bool etcd_elsewhere = false;   // etcd listens on an old address of this node
  bool is_half_rewound = false;  // a database that mixes two histories, which counts as none
  bool lacks_parts = false;      // of its database, so that no server can start on it
  bool operator==(const HostStatus&) const = default;
};
// This node's PostgreSQL. `timeline` and `lsn` are the end of the log on disk, which is read while
// Patroni is stopped. 0: not known.
struct PostgresSeen : PostgresPlace {
  std::optional<gossip::Predecessor> predecessor = {};
  bool operator==(const PostgresSeen&) const = default;
};
// The answer to AskPostgres. nullopt: that node's Patroni does not answer.
struct PostgresReplied {
  RequestId id;
  std::optional<PostgresPlace> place;
  // Those that stream from it; true if PostgreSQL counts on it for commits.
  std::map<std::string, bool> standbys = {};
};
// The end of a RestoreEtcd. With an `error`, etcd's data is as it was before.
struct EtcdRestored {
  std::string token;
  std::string error;
};
struct OperatorCommand {
  enum class What : std::uint8_t {
    kPauseEvictions,
    kResumeEvictions,
    kFoundWithout,
    kNewDatabase,
    kRecover,
    kRejoin,
    kLeave,
    kCancelLeave
  } what = What::kPauseEvictions;
  std::string address = {};   // kFoundWithout
  RecoverOrder recover = {};  // kRecover
};
struct StopRequested {};
struct WalReceiverEnded {
  std::string error;  // empty: PostgreSQL no longer receives
};
// The answer to RunSetupStep. An empty `error` means success.
struct SetupStepEnded {
  std::string step;
  std::string error;
};
// PostgreSQL starts with POSTGRES_SETTINGS, or `error` says why not.
struct PostgresSettingsChecked {
  std::string error;
};

struct OpinionHeard {
  NodeId node;
  health::SecondOpinion opinion;
};
// The live nodes at which this node has failed several times in a row to open a port. Each input
// replaces the one before.
struct PortsSeen {
  std::set<NodeId> closed;       // the port of gossip, PostgreSQL or Patroni
  std::set<NodeId> etcd_closed;  // a port of etcd, which may simply not run
  bool operator==(const PortsSeen&) const = default;
};

using Input = std::variant<
    // The other nodes, the list of nodes, and etcd.
    Tick, MessageReceived, ConnectionLost, ReportHeard, PortsSeen, ListingAnswered, InstancesKnown,
    AppSeen, EtcdReplied, EtcdRestored,
    // An operator.
    OperatorCommand, StopRequested, WorkOrdered, UpgradeOrdered,
    // Patroni and PostgreSQL.
    HostStatus, PostgresSeen, PostgresReplied, PatroniAnswered, WalReceiverEnded, ServerSeen,
    ServerExamined, OpinionHeard, SetupSeen, SetupStepEnded, PartMeasured, UpgradeDiskSeen,
    UpgradeStepEnded,
    // Damage and copies.
    DiagnosisSeen, DataSeen, ReplicaSeen, DatabaseSetAside, PagesSeen, IndexRebuildEnded,
    RepositorySeen, CopySeen, BackupsReported,
    // The disk.
    DiskSeen, WalHoldersSeen, WalFreed, DumpTaskEnded,
    // Variables.
    VariablesRead, PostgresSettingsChecked, SettingsSeen, RolesSeen, RolesChanged,
    // Clients.
    PrimaryWillStop, PoolDrained, PoolSeen, RouterSeen, ConnectionsSeen, TrafficSeen,
    MoveObstacleSeen>;

}  // namespace fluxpg::supervisor
