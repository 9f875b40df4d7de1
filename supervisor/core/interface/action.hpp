// Everything that an agent can ask the runtime to do. The runtime keeps the order. Actions after a
// Persist wait until it is on disk.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/names.hpp"
#include "etcdctl-adapter/types.hpp"
#include "gossip/core/node.hpp"
#include "supervisor/core/interface/input.hpp"
#include "supervisor/core/interface/node_state.hpp"

namespace fluxpg::supervisor {

using Send = gossip::SendTo;
// This node's etcd over loopback, or another node's over TLS.
struct EtcdTarget {
  bool own = true;
  Endpoint endpoint;      // if not own
  std::string host_name;  // if not own: the name its certificate must carry
};
struct AskEtcd {
  RequestId id;
  EtcdTarget target;
  etcd::Call call;
  Duration deadline = seconds(3);
};
struct Persist {
  NodeState state;
};
// Starts etcd if it is not running. With data on disk etcd ignores `initial_cluster`, `new_cluster`
// and `token`.
struct RunEtcd {
  std::string name;
  std::string peer_url;
  std::string client_url;
  // Name, peer URL; sorted by URL.
  std::vector<std::pair<std::string, std::string>> initial_cluster;
  bool new_cluster = false;
  std::string token;
  bool operator==(const RunEtcd&) const = default;
};
struct StopEtcd {
  std::string why;
};
// Renames the data directory of the stopped etcd. The new name has the time and the reason. Nothing
// is deleted.
struct ArchiveEtcdData {
  enum class Why : std::uint8_t {
    kRemovedFromCluster,
    kClusterGivenUp,
    kFoundingPlanGivenUp
  } why = Why::kRemovedFromCluster;
};
// The end of that name.
inline const char* to_text(ArchiveEtcdData::Why why) {
  return name_of(why, {"removed-from-cluster", "cluster-given-up", "founding-plan-given-up"});
}
constexpr Duration kSetAsideTakes = seconds(2);  // then the disk is checked again
// Takes a snapshot of this node's etcd, stops etcd, archives its data, and restores the snapshot as
// a new cluster. `run` names its only member and the token. If it is repeated after a crash, it
// continues where it stopped. The answer is EtcdRestored.
struct RestoreEtcd {
  RunEtcd run;
  std::string why;
};
// Asks a node's Patroni for GET /patroni. The answer is PostgresReplied.
struct AskPostgres {
  RequestId id;
  bool own = true;
  Endpoint endpoint;  // if not own
  Duration deadline = seconds(2);
};
// Starts Patroni with this configuration. A running Patroni reloads it.
struct RunPatroni {
  std::vector<Endpoint> etcd_hosts;  // host names; this node's etcd first
  std::string system_id_expected;
  bool by_name = false;  // other nodes reach PostgreSQL here by node name, not by address
  std::map<std::string, std::string> parameters = {};  // of a new database
  bool strict_commit = false;                          // of a new database
  bool keeps_data = false;                             // Patroni must not rewind or delete it
  std::string standing = {};                           // its tag; empty: an eligible voter
  std::vector<std::string> departed = {};              // nodes whose replication slots may go
  bool restores = false;  // a new database comes from the backup repository
  // While /sync has this revision, a primary without a streaming standby commits alone; 0: never.
  std::int64_t alone_under = 0;
  bool leaves = false;  // the primary takes this node out of /sync
  bool operator==(const RunPatroni&) const = default;
};
// Saves this name for the node, and restarts the daemon with it.
struct TakeName {
  std::string name;
};
struct StopPatroni {
  std::string why;
};
// Runs a step of the database's first setup on this node, which is the primary. The answer is
// SetupStepEnded.
struct RunSetupStep {
  std::string name;
};
struct Host {
  std::string name;
  std::string address;
  bool operator==(const Host&) const = default;
};
// Replaces fluxpg's block in /etc/hosts.
struct WriteHosts {
  std::vector<Host> hosts;
  bool keep_nodes = false;  // keep the lines with names of nodes
};
// PostgreSQL stops receiving from this primary. Before that, /etc/hosts gave its name an
// unreachable address. The answer is WalReceiverEnded.
struct EndWalReceiver {
  std::string primary;
};
// Another node's PostgreSQL and Patroni.
struct DatabaseServer {
  Endpoint postgres;
  Endpoint patroni;
  bool operator==(const DatabaseServer&) const = default;
};
// The other nodes to which HAProxy may send clients.
struct RouteClients {
  std::vector<DatabaseServer> servers;
};
struct Say {
  enum class Level : std::uint8_t {
    kInfo,
    kWarning,
    kError
  } level = Level::kInfo;
  std::string text;
  // The simulator and its scenarios use this. Only people read the text.
  enum class Event : std::uint8_t {
    kNone,
    kRemovalDecided,
    kAdditionDecided,
    kPromotionDecided,
    kRemovalCalled,
    kAdditionCalled,
    kPromotionCalled,
    kCallRefused,
    kCallUnclear,
    kClosedAsDone,
    kClosedAsRefuted,
    kClosedAsVoid,
    kSwapLost,  // a compare-and-swap on the record or the remover key
    kRemoverElected,
    kRemoverKeyGivenUp,
    kRemoverKeyLost,
    kFoundingProposed,
    kFoundingPromised,
  } event = Event::kNone;
};
using Action = std::variant<
    // The node itself, the other nodes, and etcd.
    Persist, Say, TakeName, Send, SendReport, AskEtcd, RunEtcd, StopEtcd, ArchiveEtcdData,
    RestoreEtcd,
    // Requests to probes.
    AskPostgres, AskOpinion, WatchServer, CompareWal, ReadCopy, LookAtRepository, ReadSetupFiles,
    ReadSettings, MeasureWalHolders, FindMoveObstacle,
    // Patroni and PostgreSQL.
    RunPatroni, StopPatroni, SwitchOver, RestartPostgres, RestartPrograms, WriteHosts,
    EndWalReceiver, RunSetupStep, RunUpgradeStep, SaveUpgradeAttempts, AdvanceSlots, ShareCores,
    // Repairs.
    GiveFirstAid, SetMembershipAside, SetDatabaseAside, DeleteOldCopy, ClearMap, RebuildIndex,
    // The disk.
    LimitWrites, ResizeReserves, EndQuery, EndWriters, FreeWal, GiveUpWayBack, DeleteDumps,
    LimitDumps, RunDumpTask,
    // Variables.
    ReadRoles, SetPassword, MendRoles, ReplicateWith, KeepSecrets,
    // Clients.
    RouteClients, SetRoute, LetPrimaryStop, RunPool, KeepPoolRole, KillRouter, EndPooledSessions,
    EndIdleReaders, EndConnections>;
using Actions = std::vector<Action>;

}  // namespace fluxpg::supervisor
