#include "supervisor/daemon/performers/proxy/planned_stop.hpp"

#include <fluxpg/contract.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cerrno>
#include <cstring>
#include <format>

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
  if (!has_pool(context.settings))
    return;
  const sockaddr_un address{AF_UNIX, FLUXPG_HOLD_SOCKET};
  const char* path = address.sun_path;
  listener_ = Descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  ::unlink(path);
  const auto user = user_named(context.settings.patroni_user);
  if (::bind(listener_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0 &&
      ::chmod(path, 0600) == 0 && (!user || ::chown(path, user->id, user->group) == 0) &&
      ::listen(listener_.get(), 4) == 0) {
    await_patroni();
  } else {
    context.log.write(Level::kWarning,
                      std::format("A switchover will end running transactions: {}: {}.", path,
                                  std::strerror(errno)));
  }
}

void PlannedStop::await_patroni() {
  context_.timers.when_ready(listener_.get(), POLLIN, [this] {
    await_patroni();
    Descriptor caller(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!caller)
      return;
    patroni_waits_ = Descriptor();
    char byte = 0;
    if (::recv(caller.get(), &byte, 1, 0) == 0)
      return;  // it gave up while this daemon hung
    patroni_waits_ = std::move(caller);
    context_.feed(supervisor::PrimaryWillStop{seconds(FLUXPG_DRAIN_SECONDS)});
  });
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
  patroni_waits_ = Descriptor();
  if (daemon_waits_)
    daemon_waits_();
  daemon_waits_ = nullptr;
}

}  // namespace fluxpg::daemon
