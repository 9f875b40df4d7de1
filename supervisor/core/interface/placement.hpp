// What the nodes measure to find the best place for the primary.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace fluxpg::supervisor {

constexpr const char* kOnClients = "clients";
constexpr const char* kOnAnyNode = "off";
// Holds a move up, as in the query for the primary's own obstacles.
constexpr Duration kLongTransaction = seconds(5);

struct PlacementSettings {
  // kOnClients, kOnAnyNode, or names and addresses with commas between them. Empty: see
  // Traffic::moves_by_default.
  std::string primary_on;
  Duration move_after = minutes(10);
  Duration move_rest = std::chrono::hours(6);

  // Much shorter than `move_after`, so that one burst does not look like lasting traffic.
  Duration traffic_window() const { return move_after / 5; }
};

// What the clients of one node do on the primary in a second.
struct Load {
  double trips = 0;
  double commits = 0;  // that wait for standbys
  bool operator==(const Load&) const = default;
};

struct Traffic {
  // By the node's name; an empty name stands for clients of unknown origin.
  std::map<std::string, Load> loads;
  std::uint32_t confirmations = 0;  // for so many standbys a commit waits
  bool moves_by_default = false;    // the database was created by a release that moves the primary
  bool operator==(const Traffic&) const = default;
};

// Gossip passes on another node's round trips only when a link changes its state, so each node
// reports its own.
struct PlacementReport {
  std::map<std::string, std::uint32_t> round_trips_ms;  // by name, of the links that work
  std::optional<Traffic> traffic = {};                  // of the primary
  std::string primary_on = {};
  bool reads_locally = false;  // clients use LOCAL_READS there
  bool operator==(const PlacementReport&) const = default;
};

// It comes every few seconds. nullopt: this node is no primary, or has not counted twice yet.
struct TrafficSeen {
  std::optional<Traffic> traffic;
};

// The answer is MoveObstacleSeen, but an obstacle is looked for again only after a rest.
struct FindMoveObstacle {
  std::set<std::string> node_slots;  // the replication slots that Patroni keeps for nodes
};

// What a move of the primary, which is this node, would harm.
struct MoveObstacleSeen {
  TimePoint asked_at;
  std::string obstacle;  // what the move must wait for; empty: nothing
};

// How often the clients of a node's pool have waited for any answer, by the server that gave it.
// The primary's node counts nothing.
struct ClientTrips {
  std::uint64_t local = 0;  // this and the next: since its router started
  std::uint64_t primary = 0;
  // Of the last minute's round trips that were local; nullopt: there were none.
  std::optional<double> share = {};
  std::uint64_t primary_last_minute = 0;
  bool operator==(const ClientTrips&) const = default;
};

// What a node with LOCAL_READS=on says about the reads at its pool.
struct LocalReads {
  std::uint64_t local = 0;  // this and the next: since its router started
  std::uint64_t primary = 0;
  // Of the last minute's reads that were local; nullopt: there were none.
  std::optional<double> share = {};
  std::string why = {};  // no read is local now
  ClientTrips trips = {};
  Duration oldest_local_transaction = {};  // the age of the oldest that is open on its standby
  bool operator==(const LocalReads&) const = default;
};

}  // namespace fluxpg::supervisor
