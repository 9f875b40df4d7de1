// Runs the router of local reads, tells it who the primary is, and tells the other nodes how much
// it answers locally.
#pragma once

#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/proxy/route_rules.hpp"
#include "supervisor/daemon/proxy/router_counts.hpp"

namespace fluxpg::daemon {

class RouterProcess {
 public:
  explicit RouterProcess(const Surroundings& around);
  void look();
  // A planned stop waits for the router's session on the primary, too.
  void follow(const ClientRoute& route);
  // False until the router has answered or failed to, so that the pool does not start with the
  // wrong way.
  bool is_decided() const { return !is_on_ || answered_ || !trouble().empty(); }
  bool is_used() const { return answered_ && trouble().empty(); }
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  TimePoint now() const { return around_.context.now().boot; }
  void ask();
  void take(const std::string& answer);
  void miss();

  const Surroundings& around_;
  const bool is_on_;
  Trouble trouble_;
  std::string primary_;  // empty: no lease may be held
  bool is_asking_ = false;
  bool answered_ = false;
  int misses_ = 0;
  RouterCounts counts_;
};

}  // namespace fluxpg::daemon
