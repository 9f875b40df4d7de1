// Compares the variables of the nodes, without showing their values.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/status.hpp"

namespace fluxpg::daemon::variables {

// One keyed hash of a value for each cluster secret that the node accepts. The reader key does not
// lead to these keys.
using Prints = std::vector<std::string>;
using Claims = std::map<std::string, Prints>;  // by the name of the variable

constexpr const char* kSettings = "POSTGRES_SETTINGS";
// The replication password of the node's database.
constexpr const char* kAcceptedPassword = "accepted";
constexpr const char* kWantedSecret = "secret";
constexpr const char* kSecretStage = "stage";  // in plain text
// Without a value. A node of 0.3.0 waits for one that lacks it.
constexpr const char* kTakesTurns = "turns";

Prints prints_of(const std::vector<std::string>& keys, const std::string& name,
                 const std::string& value);
// True if both have the same value under this name, or none.
bool same_claim(const Claims& a, const Claims& b, const std::string& name);

struct Peer {
  supervisor::MemberRow row;
  Claims claims;  // empty: it is silent

  bool lives() const {
    return row.gossip == gossip::State::kAlive || row.gossip == gossip::State::kSuspect;
  }
  bool is_primary() const { return row.postgres == supervisor::PostgresRole::kPrimary; }
  bool serves() const { return is_primary() || (row.vitals && row.vitals->streams); }
  // True if it has neither etcd nor a database, as when it lacks the cluster secret.
  bool is_outside() const;
};

struct Census {
  Peer self;
  std::vector<Peer> others;

  // The names of the live nodes with another value, separated by commas.
  std::string differing(const std::string& name) const;
  // The names of the live members that do not tell their values.
  std::string untold() const;
  // True if all live nodes have this node's value, and are a majority of the voters.
  bool agreed(const std::string& name) const;
};

}  // namespace fluxpg::daemon::variables
