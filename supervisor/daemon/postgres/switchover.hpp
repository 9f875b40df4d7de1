// Lets Patroni move the primary role to another node, before this node leaves.
#pragma once

#include <optional>
#include <string>

#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::runtime {

class Switchover {
 public:
  Switchover(const Context& context, const Self& self) : context_(context), self_(self) {}
  // The agent gets the result. While a switchover runs, further calls do nothing.
  void begin();

 private:
  void choose(const http::Result& result);
  void ask(const std::string& candidate);
  void end(supervisor::SwitchoverAnswered::Outcome outcome, std::string text);

  const Context& context_;
  const Self& self_;
  bool busy_ = false;
};

// The best new primary in Patroni's GET /cluster: a running replica with the smallest lag, at most
// 16 MiB. nullopt: there is none.
std::optional<std::string> switchover_candidate(const std::string& body, const std::string& leader);

}  // namespace fluxpg::runtime
