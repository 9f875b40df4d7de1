// Keeps fluxpg's block in /etc/hosts as the agent wants it.
#pragma once

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class HostsWriter {
 public:
  explicit HostsWriter(const Context& context) : context_(context) {}

  void handle(const supervisor::WriteHosts& hosts);
  // Another program may have changed the file.
  void write();
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  const Context& context_;
  supervisor::WriteHosts wanted_;
  Trouble trouble_{context_.log, context_.settings.hosts_file + " can be written again."};
  bool retries_ = false;
};

}  // namespace fluxpg::daemon
