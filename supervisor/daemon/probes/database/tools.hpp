// Asks the image's tools, and reads their reports: about the backups, the first database, an
// import, and this node's copy.
#pragma once

#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

class ToolProbes {
 public:
  explicit ToolProbes(const ProbeContext& around);
  // Call it once a second.
  void look();
  // The agent gets exactly one RepositorySeen.
  void look_at_repository(const supervisor::LookAtRepository& look) const;
  // The agent gets a CopySeen, unless the WAL cannot be read.
  void read_copy() const;
  // Asks the primary whether it would serve this node, and how their WAL compares. The agent gets a
  // ReplicaSeen. Does nothing while the last comparison runs.
  void compare_wal();

 private:
  void look_at_creation();
  void look_at_import();

  const ProbeContext& around_;
  const Context& context_ = around_.context;
  bool awaits_creation_ = false;
  bool import_is_over_ = false;
  bool asks_import_ = false;
  TimePoint ask_import_at_{};
  bool compares_ = false;
};

}  // namespace fluxpg::daemon
