// On a primary, keeps the role fluxpg_pool able to look up passwords for the pools of all nodes.
#pragma once

#include <string>

#include "supervisor/daemon/clients/sql_session.hpp"

namespace fluxpg::daemon {

class PoolRole {
 public:
  explicit PoolRole(const Context& context) : context_(context) {}

  void handle(const supervisor::KeepPoolRole& order);
  // Call it once a second.
  void retry();
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  const Context& context_;
  SqlSession session_{context_};
  Trouble trouble_{context_.log, "The pools can look up passwords again."};
  std::string wanted_;  // see KeepPoolRole
  std::string done_;
};

}  // namespace fluxpg::daemon
