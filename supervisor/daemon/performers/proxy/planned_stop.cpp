#include "supervisor/daemon/performers/proxy/planned_stop.hpp"

#include <fluxpg/contract.h>

#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

namespace {
// Flux kills a container 10 s after it asked it to stop, and Patroni needs half of that.
constexpr Duration kCheckpointAtStop = milliseconds(1500);
constexpr Duration kDrainAtStop = seconds(2);
constexpr int kSupervisordStops = 6;  // its fault code
}  // namespace

PlannedStop::PlannedStop(const Context& context, ProcessControl& control)
    : context_(context), control_(control) {
  const auto asked = [this] {
    context_.feed(supervisor::PrimaryWillStop{seconds(FLUXPG_DRAIN_SECONDS)});
  };
  if (has_pool(context.settings))
    patroni_waits_.emplace(context, FLUXPG_HOLD_SOCKET, asked);
}

// Patroni hands over when it stops, right after this daemon. Nothing here waits for a successor, so
// all nodes can stop at once.
void PlannedStop::before_daemon_stops(const std::function<void()>& done) {
  control_.programs([this, done](const Expected<Programs, RpcError>& programs) {
    if (programs || programs.error().fault != kSupervisordStops)
      return done();  // only the daemon stops
    checkpoint_.run({"CHECKPOINT", {}, kCheckpointAtStop}, [this, done](const SqlResult&) {
      daemon_waits_ = done;
      context_.feed(supervisor::PrimaryWillStop{kDrainAtStop});
    });
  });
}

void PlannedStop::let_primary_stop() {
  if (patroni_waits_)
    patroni_waits_->let_go();
  if (daemon_waits_)
    daemon_waits_();
  daemon_waits_ = nullptr;
}

}  // namespace fluxpg::daemon
