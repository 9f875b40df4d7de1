// What stands between a node on Flux and the others: mapped ports, no hairpin, and the host's
// service.
#pragma once

#include "simulation/harness/containers/machines.hpp"
#include "simulation/harness/containers/sandbox.hpp"

namespace fluxpg::harness {

// A container that has the node's public address. The node's container has no network but a link to
// it, and it has no route beyond the sandbox. Addresses 1 to 7 of the sandbox stand for the
// application on the same host: they reach all ports of the node under their own numbers.
class Router {
 public:
  // If `public_address` is that of another router, the node calls the other nodes through that one.
  Router(const Sandbox& sandbox, const Machine& machine, const std::string& image,
         const std::string& public_address);
  void remove() const;

  static constexpr const char* kApplication = "198.19.255.3";  // as the node sees it

  // Options of `docker create` for the node.
  static Words node_options();
  // A shell command for the node, which ends after connect().
  static std::string wait_for_link();
  // Call this after each start of the node's container.
  void connect(pid_t node) const;
  // Drops all packets until the next connect().
  void go_silent() const;
  // Connections to mapped ports then come from the router's private address.
  void rewrite_sources(bool rewrites) const;
  bool has_rewritten() const;

 private:
  std::string name_;
  pid_t init_ = 0;
};

}  // namespace fluxpg::harness
