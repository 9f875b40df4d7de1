#include "supervisor/daemon/performers/proxy/router_process.hpp"

#include <fluxpg/contract.h>

#include <sstream>

#include "supervisor/daemon/clients/haproxy_socket.hpp"

namespace fluxpg::daemon {

std::optional<double> RouterCounts::ByServer::share_since(const ByServer& earlier) const {
  const std::uint64_t here = local - earlier.local;
  const std::uint64_t all = here + primary - earlier.primary;
  if (all == 0)
    return std::nullopt;
  return static_cast<double>(here) / static_cast<double>(all);
}

std::optional<supervisor::LocalReads> RouterCounts::take(TimePoint now, const std::string& answer) {
  ByServer reads;
  ByServer trips;
  std::int64_t oldest_ms = 0;
  std::istringstream words(answer);
  if (!(words >> reads.local >> reads.primary >> trips.local >> trips.primary >> oldest_ms))
    return std::nullopt;

  // A router that has started again counts from zero.
  if (!reads.follows(newest().reads) || !trips.follows(newest().trips))
    last_minute_.clear();
  last_minute_.push_back({now, reads, trips});
  while (now - last_minute_.front().at > minutes(1))
    last_minute_.pop_front();

  const Sample& first = last_minute_.front();
  supervisor::LocalReads result{reads.local, reads.primary, reads.share_since(first.reads)};
  std::getline(words >> std::ws, result.why);
  result.trips = {trips.local, trips.primary, trips.share_since(first.trips),
                  trips.primary - first.trips.primary};
  result.oldest_local_transaction = milliseconds(oldest_ms);
  return result;
}

supervisor::LocalReads RouterCounts::without_router() const {
  const Sample last = newest();
  supervisor::LocalReads result{last.reads.local, last.reads.primary, std::nullopt,
                                "its router does not answer"};
  result.trips = {last.trips.local, last.trips.primary};
  return result;
}

// The mark is there before PostgreSQL starts.
RouterProcess::RouterProcess(const Context& context, ProcessControl& control, const Self& self)
    : context_(context), control_(control), self_(self) {
  if (const Done written = write_atomically(FLUXPG_LOCAL_READS_MARK, "", 0644, ""); !written)
    context.log.write(Level::kWarning,
                      "This node can give no leases for local reads: " + written.error());
}

void RouterProcess::follow(const supervisor::ClientRoute& route) {
  const bool is_standby =
      route.mode == supervisor::ClientRoute::Mode::kUse && route.primary != self_.name;
  const std::string primary = is_standby ? route.primary : "";
  if (primary == primary_)
    return;
  primary_ = primary;
  ask();
}

// One question at a time, so that an older route cannot overtake a newer one.
void RouterProcess::ask() {
  if (is_asking_)
    return;
  is_asking_ = true;
  const std::string line = std::to_string(context_.settings.ports.postgres) +
                           (primary_.empty() ? "" : " " + self_.name + " " + primary_);
  ask_socket(context_, FLUXPG_ROUTER_CONSOLE, line,
             [this, told = primary_](const SocketAnswer& answer) {
               is_asking_ = false;
               take(answer.value_or(""));
               if (told != primary_)
                 ask();
             });
}

void RouterProcess::take(const std::string& answer) {
  const auto reads = counts_.take(context_.now().boot, answer);
  if (answer.empty())
    control_.start(kRouterProgram, [](const auto&) {});
  context_.feed(supervisor::RouterSeen{!answer.empty(), reads.value_or(counts_.without_router())});
}

}  // namespace fluxpg::daemon
