#include "supervisor/daemon/proxy/planned_stop.hpp"

#include <fluxpg/contract.h>

namespace fluxpg::daemon {

namespace {
// Flux kills a container 10 s after it asked it to stop, and Patroni needs half of that.
constexpr Duration kCheckpointAtStop = milliseconds(1500);
constexpr Duration kDrainAtStop = seconds(2);
constexpr int kSupervisordStops = 6;  // its fault code
}  // namespace

void PlannedStop::listen() {
  patroni_waits_.emplace(context_, FLUXPG_HOLD_SOCKET,
                         [this] { begin(seconds(FLUXPG_DRAIN_SECONDS)); });
}

// Patroni hands over when it stops, right after this daemon. Nothing here waits for a successor, so
// all nodes can stop at once.
void PlannedStop::before_daemon_stops(const std::function<void()>& done) {
  around_.control.programs([this, done](const Expected<Programs, RpcError>& programs) {
    if (programs || programs.error().fault != kSupervisordStops)
      return done();  // only the daemon stops
    checkpoint_.run({"CHECKPOINT", {}, kCheckpointAtStop}, [this, done](const SqlResult&) {
      stop_ = done;
      begin(kDrainAtStop);
    });
  });
}

void PlannedStop::look() {
  if (context_.now().boot - held_at_ > RouteChooser::kLongestHold)
    end_hold();
}

void PlannedStop::take(const std::vector<RouteNode>& nodes) {
  if (draining_ && (hold_ == 0 || all_drained(nodes, hold_)))
    let_primary_stop("the pools have no transaction left");
}

void PlannedStop::begin(Duration at_most) {
  held_at_ = context_.now().boot;
  hold_ = static_cast<std::uint64_t>(unix_ms(context_.now().wall));
  draining_ = true;
  context_.log.write(Level::kInfo, "The primary will stop, so all nodes hold new transactions.");
  context_.later(at_most, [this, id = hold_] {
    if (draining_ && hold_ == id)
      let_primary_stop("a long transaction is ended, or a node did not answer");
  });
  began_();
}

void PlannedStop::let_primary_stop(const std::string& why) {
  draining_ = false;
  context_.log.write(Level::kInfo, "The primary stops after " +
                                       std::to_string(to_ms(context_.now().boot - held_at_)) +
                                       " ms: " + why + ".");
  if (patroni_waits_)
    patroni_waits_->let_go();
  if (stop_)
    std::exchange(stop_, nullptr)();
}

}  // namespace fluxpg::daemon
