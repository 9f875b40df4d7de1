// Decides from where the superuser may log in, and who needs no TLS, for all ports.
#pragma once

#include <string>
#include <vector>

#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon {

struct Trust {
  struct Rule {
    std::string network;  // such as 198.18.0.0/15
    bool trusted = false;
  };

  std::vector<std::string> networks;
  // Docker's gateway on a public host, from which untrusted clients with IPv6 come.
  std::string anybody = {};
  // A private address from which nodes come is a router that hides untrusted clients, too.
  bool exposed = false;
  // Addresses from which a certificate of this cluster was shown.
  std::vector<std::string> nodes = {};

  // The first rule that matches decides. HAProxy learns the nodes by itself, so
  // database/proxy/node.cfg has these rules as conditions.
  std::vector<Rule> rules(bool trusts_nodes = true) const;
  // For a port that is not published. There the gateway stands for the host's own programs, so
  // `networks` decides about it.
  std::vector<Rule> rules_without_tls() const;
  bool admits(const std::string& address, bool trusts_nodes = true) const;
};

// Without `nodes`. `routes` is the content of /proc/net/route.
Trust trust_of(const Settings& settings, const std::string& own_address, const std::string& routes);

constexpr const char* kShowNodes = "show table nodes";
// The addresses in HAProxy's answer to kShowNodes, sorted.
std::vector<std::string> nodes_in(const std::string& table);

}  // namespace fluxpg::daemon
