#include "supervisor/daemon/output/events/problems.hpp"

#include <algorithm>
#include <utility>

namespace fluxpg::daemon::events {

namespace {
// A daemon that was suspended has not seen the time between.
constexpr Duration kLongestStep = seconds(5);
}  // namespace

Gravity gravity_of(const supervisor::NodeStatus& status) {
  if (status.health() == supervisor::Health::kMajorityLost)
    return Gravity::kMajorityLost;
  if (status.health() == supervisor::Health::kHealthy)
    return Gravity::kHealthy;
  return status.writable.value_or(true) ? Gravity::kDegraded : Gravity::kUnwritable;
}

std::string digest(std::string_view text) {
  std::uint32_t hash = 2166136261U;  // FNV-1a
  for (const char c : text)
    hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
  return to_hex(hash);
}

void Lasting::take(TimePoint now, const std::set<std::string>& holding, Duration enough) {
  const Duration step = std::min(now - std::exchange(now_, now), kLongestStep);
  for (auto& [condition, account] : accounts_)
    account.held += holding.contains(condition) ? step : -step / 4;
  for (const std::string& condition : holding) {
    Account& account = accounts_[condition];
    account.seen = now;
    account.lasts = account.lasts || account.held >= enough;
  }
  std::erase_if(accounts_, [now](const auto& entry) {
    return entry.second.lasts ? now - entry.second.seen >= kOver
                              : entry.second.held < Duration::zero();
  });
}

bool Lasting::lasts(const std::string& condition) const {
  const auto found = accounts_.find(condition);
  return found != accounts_.end() && found->second.lasts;
}

}  // namespace fluxpg::daemon::events
