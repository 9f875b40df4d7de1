// Has the cores divided between the clients and the cluster's programs, while the container has a
// quota and these programs need their own.
//
// The image's program share-cores does the work, and explains why.
#include <fluxpg/contract.h>

#include <utility>

#include "supervisor/core/postgres/health/own_cores.hpp"
#include "supervisor/daemon/health/processors.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"

namespace fluxpg::daemon::health {

namespace {

constexpr const char* kProgram = "/usr/local/bin/share-cores";
constexpr Duration kSharingDeadline = minutes(5);  // the container may be starved until it is done
constexpr Duration kFailureRests = minutes(1);
constexpr double kUnknown = -1;

class CoreSharing final : public Service {
 public:
  explicit CoreSharing(const Surroundings& around)
      : context_(around.context), server_(around.server) {}

  void look(const supervisor::NodeStatus&) override {
    own_cores_.look(server_.answers() ? std::optional(server_.sample()) : std::nullopt,
                    context_.now().boot);
    if (!is_in_image_ || runs_ || context_.now().boot < next_try_)
      return;
    const double quota = own_cores_.are_needed() ? processor_quota() : 0;
    if (std::exchange(shared_for_, quota) == quota)
      return;
    runs_ = true;
    const std::string output = context_.settings.status_socket + ".share-cores.log";
    run_child(context_, {{kProgram, std::to_string(quota)}, output, kSharingDeadline},
              [this, output](const Done& done) {
                runs_ = false;
                if (done)
                  return;
                shared_for_ = kUnknown;
                next_try_ = context_.now().boot + kFailureRests;
                if (std::exchange(has_warned_, true))
                  return;
                context_.log.write(Level::kWarning,
                                   "Heavy queries may starve this node's programs: " +
                                       done.error() + " See " + output + ".");
              });
  }

 private:
  const Context& context_;
  const OwnServer& server_;
  supervisor::health::OwnCores own_cores_;
  const bool is_in_image_ = is_there(kProgram);
  // An earlier daemon may have divided the cores for a quota that is gone.
  double shared_for_ = is_there(FLUXPG_CORES) ? kUnknown : 0;
  bool runs_ = false;
  bool has_warned_ = false;
  TimePoint next_try_{};
};

}  // namespace

std::unique_ptr<Service> make_core_sharing(const Surroundings& around) {
  return std::make_unique<CoreSharing>(around);
}

}  // namespace fluxpg::daemon::health
