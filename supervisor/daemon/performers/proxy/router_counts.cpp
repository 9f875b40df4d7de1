#include "supervisor/daemon/performers/proxy/router_counts.hpp"

#include <sstream>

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

}  // namespace fluxpg::daemon
