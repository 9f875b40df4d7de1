// Limits PostgreSQL's writes, and resizes the reserves.
#pragma once

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/interventions.hpp"

namespace fluxpg::daemon {

class DiskLimits {
 public:
  // The disk is measured through the same `queue`.
  DiskLimits(const Context& context, BackgroundQueue& queue, Interventions& done)
      : context_(context), queue_(queue), done_(done) {}

  void handle(const supervisor::LimitWrites& limits);
  void handle(const supervisor::ResizeReserves& sizes);
  void note_loss_of(supervisor::WayBack way);
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  const Context& context_;
  BackgroundQueue& queue_;
  Interventions& done_;
  Trouble trouble_{context_.log, "Nothing keeps this node from refusing writes any more."};
};

}  // namespace fluxpg::daemon
