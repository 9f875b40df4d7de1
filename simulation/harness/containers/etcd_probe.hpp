// Asks a node's etcd for its members and fluxpg's keys. Shares no code with fluxpgd, so that it can
// check it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/http/client.hpp"

namespace fluxpg::harness {

struct EtcdMember {
  std::uint64_t id = 0;
  std::string name;
  bool learner = false;
};

struct Decision {
  std::string kind;    // "remove", "add-learner", "promote"
  std::string member;  // id in hex
  std::string rule;
  std::string outcome;      // empty: open
  std::uint64_t epoch = 0;  // 0 while it is open
};

struct EtcdAnswer {
  std::uint64_t cluster = 0;
  std::uint64_t self = 0;
  std::uint64_t leader = 0;  // 0: none
  std::uint64_t revision = 0;
  bool by_quorum = false;  // a majority has just confirmed the keys
  std::vector<EtcdMember> members;
  bool founded = false;
  std::optional<std::string> remover;  // member id in hex
  std::optional<Decision> record;
  std::vector<Decision> history;
  // Standbys in Patroni's sync key. nullopt: there is no such key, so commits wait for no standby.
  std::optional<std::set<std::string>> synchronous;
  // The keys of fluxpg and Patroni that tell of the present nodes, without their prefixes.
  std::map<std::string, std::string> about_nodes;
  const EtcdMember* find(std::uint64_t id) const;
};

// Uses the loopback address of the calling thread's network. Takes a second at most. nullopt if
// etcd does not answer.
std::optional<EtcdAnswer> ask_etcd(http::Client& client, const std::string& app);

struct PatroniAnswer {
  std::string role;       // "primary" or "replica"
  std::string system_id;  // of PostgreSQL
  bool running = false;
};
std::optional<PatroniAnswer> ask_patroni(http::Client& client);

std::string hex(std::uint64_t id);

}  // namespace fluxpg::harness
