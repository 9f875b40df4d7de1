#include "supervisor/daemon/proxy/router_process.hpp"

#include <utility>

#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/proxy/haproxy_process.hpp"
#include "supervisor/daemon/proxy/placement/formats.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kRouterProgram = "router";
constexpr int kMostMisses = 4;

}  // namespace

// The mark is there before PostgreSQL starts.
RouterProcess::RouterProcess(const Surroundings& around)
    : around_(around),
      is_on_(around.context.settings.local_reads),
      trouble_(around.context.log, "The router of local reads works again.") {
  if (!is_on_)
    return;
  if (const Done written = write_atomically(FLUXPG_LOCAL_READS_MARK, "", 0644, ""); !written)
    around.context.log.write(Level::kWarning,
                             "This node can give no leases for local reads: " + written.error());
}

void RouterProcess::look() {
  if (is_on_)
    ask();
}

void RouterProcess::follow(const ClientRoute& route) {
  const bool is_standby =
      route.mode == ClientRoute::Mode::kUse && route.primary != around_.self.name;
  const std::string primary = is_standby ? route.primary : "";
  if (std::exchange(primary_, primary) != primary)
    look();
}

// One question at a time, so that an older route cannot overtake a newer one.
void RouterProcess::ask() {
  if (std::exchange(is_asking_, true))
    return;
  const std::string line = std::to_string(around_.context.settings.ports.postgres) +
                           (primary_.empty() ? "" : " " + around_.self.name + " " + primary_);
  ask_socket(around_.context, FLUXPG_ROUTER_CONSOLE, line,
             [this, told = primary_](const Expected<std::string, std::string>& answer) {
               is_asking_ = false;
               answer && !answer->empty() ? take(*answer) : miss();
               if (told != primary_)
                 ask();
             });
}

// A router that hangs is killed, because its sessions would hang with it. supervisord starts it
// again.
void RouterProcess::miss() {
  const auto ignore = [](const Expected<bool, RpcError>&) {};
  around_.control.start(kRouterProgram, ignore);
  if (++misses_ % kMostMisses != 0)
    return;
  around_.control.signal(kRouterProgram, "KILL", ignore);
  // The board repeats the last posting, in which a transaction that has ended with the router would
  // hold up the primary's move for ever.
  placement::post(around_.board, counts_.without_router());
  if (misses_ > kMostMisses)
    trouble_.set(
        "The router of local reads does not answer, so all reads go to the primary. "
        "See " FLUXPG_LOGS "/router.out.log.");
}

void RouterProcess::take(const std::string& answer) {
  answered_ = true;
  misses_ = 0;
  trouble_.set("");
  if (const auto reads = counts_.take(now(), answer))
    placement::post(around_.board, *reads);
}

}  // namespace fluxpg::daemon
