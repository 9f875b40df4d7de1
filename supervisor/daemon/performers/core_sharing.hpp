// Has the cores divided between the clients and the cluster's programs, while the container has a
// quota.
//
// The image's program share-cores does the work, and explains why.
#pragma once

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class CoreSharing {
 public:
  explicit CoreSharing(const Context& context);
  void handle(const supervisor::ShareCores& order) { are_needed_ = order.are_needed; }
  // Call it once a second, because the quota can change.
  void tick();

 private:
  void take_failure(const std::string& sentence);

  const Context& context_;
  bool is_in_image_;
  std::optional<bool> are_needed_;
  std::optional<double> shared_for_;  // this quota; nullopt: not known
  bool runs_ = false;
  bool has_warned_ = false;
  TimePoint next_try_{};
};

}  // namespace fluxpg::daemon
