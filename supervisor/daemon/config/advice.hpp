// Says which variable keeps a node from finding the others. The daemon's log and `fluxpgctl doctor`
// use the same words.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "discovery/types.hpp"
#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon {

// Two sentences without their full stops.
struct Advice {
  std::string cause;
  std::string cure;
};

// A port through which the nodes reach each other.
struct PublishedPort {
  const char* name;      // as in "the gossip port"
  const char* variable;  // has the container's port. With HOST_ in front, it has the host's
  std::uint16_t gossip::Ports::*field;
};
inline constexpr std::array<PublishedPort, 5> kPublishedPorts = {
    {{"gossip", "GOSSIP_PORT", &gossip::Ports::gossip},
     {"PostgreSQL", "POSTGRES_PORT", &gossip::Ports::postgres},
     {"Patroni", "PATRONI_API_PORT", &gossip::Ports::patroni},
     {"etcd client", "ETCD_CLIENT_PORT", &gossip::Ports::etcd_client},
     {"etcd peer", "ETCD_PEER_PORT", &gossip::Ports::etcd_peer}}};
inline constexpr const PublishedPort& kGossipPort = kPublishedPorts.front();

// The hosts' ports for those of a container, by the Flux API's answer about the specification. One
// that it does not show is 0.
gossip::Ports specified_ports(const std::string& answer, const gossip::Ports& inside = {});

// nullopt: the Flux API has answered well, and lists this address.
std::optional<Advice> advice_on_list(const Settings& settings, const discovery::Answer& answer,
                                     const std::string& address);
// For each port that the Flux API's answer about the specification publishes at another number than
// its variable says.
std::vector<Advice> advice_on_specification(const Settings& settings, const std::string& answer);
// `is_refused`: the host has answered that nothing listens there. Otherwise it was silent.
Advice advice_on_closed_port(const Settings& settings, const std::string& address,
                             const PublishedPort& port, bool is_refused);
Advice advice_on_other_secret(const Settings& settings, const std::string& address);

}  // namespace fluxpg::daemon
