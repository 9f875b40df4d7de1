// The inputs and actions with which a node leads its clients to a server.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/tcp_silence.hpp"
#include "supervisor/core/interface/placement.hpp"

namespace fluxpg::supervisor {

enum class ServerState : std::uint8_t {
  kUnknown,
  kDown,
  kStandby,
  kPrimary
};

// This node's PostgreSQL, within milliseconds of a change.
struct ServerSeen {
  ServerState state = ServerState::kUnknown;
  std::uint64_t max_connections = 0;
  // Of a primary; otherwise 0 and empty. Both change with each definition, and the second also when
  // the settings are read again.
  std::uint64_t changes = 0;
  std::string version = {};
  bool operator==(const ServerSeen&) const = default;
};
// `closely`: its promotion or its start may come at any moment, and clients wait for it.
struct WatchServer {
  bool closely = false;
};

struct RouteReport {
  std::string name;
  ServerState state = ServerState::kUnknown;
  std::uint64_t max_connections = 0;
  std::uint64_t hold = 0;     // the number of its request to hold new transactions; 0: none
  std::uint64_t drained = 0;  // the hold for which its pool has closed all sessions
  std::uint64_t pinned = 0;   // see PoolSeen
  bool operator==(const RouteReport&) const = default;
};

struct ClientRoute {
  enum class Mode : std::uint8_t {
    kUse,    // `primary` holds the leader key, and takes writes
    kCheck,  // HAProxy asks the Patroni of `primary`, or of all nodes if that is empty
    kWait,   // there is no primary
    kHold,   // the primary will stop, and its sessions may go on until then
  } mode = Mode::kCheck;
  std::string primary = {};
  std::string reader = {};  // empty: the primary
  std::uint64_t hold = 0;
  bool operator==(const ClientRoute&) const = default;
};

// How urgently the route needs Patroni's leader key.
enum class LeaderWatch : std::uint8_t {
  kCalm,
  kClientsWait,  // for a primary
  kOutdated,     // a node runs as the primary, but the key as it was read names another
};

// HAProxy, the pool and the router follow it. A hold is answered with PoolDrained.
struct SetRoute {
  ClientRoute route;
  std::map<std::string, std::string> addresses = {};  // of its nodes, by name
  bool operator==(const SetRoute&) const = default;
};
struct PoolDrained {
  std::uint64_t hold = 0;
};

// This primary is about to stop on purpose, and waits for LetPrimaryStop.
struct PrimaryWillStop {
  Duration waits_at_most{};
};
struct LetPrimaryStop {};

// Ends the sessions of the read port that are between two transactions, so that their clients
// connect to a better server.
struct EndIdleReaders {};

struct RunPool {
  std::uint64_t sessions = 1;  // that it may open on the primary
  bool is_routed = false;      // they pass the router of local reads
  bool operator==(const RunPool&) const = default;
};
struct PoolSeen {
  std::uint64_t pinned = 0;  // clients with a session of their own, if no further one is admitted
};
// Gives the role with which the pools look up passwords what it needs, until that has succeeded
// once for this ServerSeen::version. An empty one ends the attempts.
struct KeepPoolRole {
  std::string version;
};

// The router of local reads is asked once a second. Without an answer, `reads` has its last totals.
struct RouterSeen {
  bool answers = false;
  LocalReads reads = {};
};
// supervisord starts it again.
struct KillRouter {};

struct TcpConnection {
  enum class Owner : std::uint8_t {
    kOther,
    kHaproxy,
    kPool
  };
  std::uint16_t own_port = 0;
  Endpoint peer;
  Owner owner = Owner::kOther;
  TcpSilence silence = {};
};
// All established connections of this container.
struct ConnectionsSeen {
  std::vector<TcpConnection> connections;
};
// Their clients get an error.
struct EndConnections {
  std::vector<TcpConnection> connections;
};

}  // namespace fluxpg::supervisor
