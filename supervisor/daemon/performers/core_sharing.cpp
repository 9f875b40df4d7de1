#include "supervisor/daemon/performers/core_sharing.hpp"

#include <fluxpg/contract.h>

#include "supervisor/daemon/os/cgroup.hpp"
#include "supervisor/daemon/os/child.hpp"

namespace fluxpg::daemon {

namespace {
constexpr const char* kSharingProgram = "/usr/local/bin/share-cores";
constexpr Duration kSharingDeadline = minutes(5);  // the container may be starved until it is done
constexpr Duration kFailureRests = minutes(1);
}  // namespace

CoreSharing::CoreSharing(const Context& context)
    : context_(context), is_in_image_(is_there(kSharingProgram)) {
  // Otherwise an earlier daemon may have divided the cores for a quota that is gone.
  if (!is_there(FLUXPG_CORES))
    shared_for_ = 0;
}

void CoreSharing::tick() {
  if (!is_in_image_ || !are_needed_ || runs_ || context_.now().boot < next_try_)
    return;
  const double quota = *are_needed_ ? processor_quota() : 0;
  if (shared_for_ == quota)
    return;
  shared_for_ = quota;
  runs_ = true;
  const std::string output = context_.settings.status_socket + ".share-cores.log";
  run_child(context_, {{kSharingProgram, std::to_string(quota)}, kSharingDeadline, {}, output},
            [this, output](const Done& done) {
              runs_ = false;
              if (!done)
                take_failure(done.error() + " See " + output + ".");
            });
}

void CoreSharing::take_failure(const std::string& sentence) {
  shared_for_.reset();
  next_try_ = context_.now().boot + kFailureRests;
  if (!has_warned_)
    context_.log.write(Level::kWarning,
                       "Heavy queries may starve this node's programs: " + sentence);
  has_warned_ = true;
}

}  // namespace fluxpg::daemon
