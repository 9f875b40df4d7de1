#include "supervisor/core/observation/omissions.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

namespace {
// Backends are least reliable after an outage. And an unlisted node may not have seen a listed one
// meanwhile, so it has had no reason to stop.
constexpr Duration kSilenceShowsWithin = minutes(1);
constexpr Duration kLongestGap = minutes(5);
constexpr Duration kRowsAreRemembered = std::chrono::hours(48);
constexpr Duration kBackendsAreRemembered = std::chrono::hours(3);
}  // namespace

void Omissions::take(TimePoint now, const discovery::Good& answer, bool counts) {
  for (auto& [address, known] : addresses_) {
    if (counts)
      known.omitted_from = std::min(known.omitted_from, now);
  }
  for (const discovery::Row& row : answer.rows)
    addresses_[row.address] = {now};
  std::erase_if(addresses_, [now](const auto& known) {
    return now - known.second.listed_at > kRowsAreRemembered;
  });
  std::erase_if(backends_, [now](const auto& known) {
    return now - known.second.answered_at > kBackendsAreRemembered;
  });
  Backend& backend = backends_[answer.backend];
  backend.answered_at = now;
  if (!counts)
    return;
  if (counted_from_ == kNever || now - counted_at_ > kLongestGap)
    counted_from_ = now;
  backend.counted_at = counted_at_ = now;
}

bool Omissions::is_declared(const std::string& address, TimePoint silent_since) const {
  const auto declared = declared_.find(address);
  return declared != declared_.end() && silent_since < declared->second + kSilenceShowsWithin;
}

std::optional<TimePoint> Omissions::since(TimePoint now, const std::string& address,
                                          TimePoint earliest, Duration window) const {
  TimePoint begin = std::max(counted_from_, earliest);
  if (const auto known = addresses_.find(address); known != addresses_.end())
    begin = std::max(begin, known->second.omitted_from);
  if (begin == kNever || counted_at_ - begin < window || now - counted_at_ > kLongestGap)
    return std::nullopt;
  const auto witnesses = std::ranges::count_if(
      backends_, [begin](const auto& backend) { return backend.second.counted_at >= begin; });
  if (witnesses < std::min<std::ptrdiff_t>(2, std::ssize(backends_)))
    return std::nullopt;
  return begin;
}

TimePoint Omissions::last_listed(const std::string& address) const {
  const auto known = addresses_.find(address);
  return known == addresses_.end() ? TimePoint{} : known->second.listed_at;
}

}  // namespace fluxpg::supervisor
