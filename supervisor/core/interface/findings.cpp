#include "supervisor/core/interface/findings.hpp"

namespace fluxpg::supervisor::health {

namespace {
// With so many sessions that compute for each core, a statement takes ten times as long as usual.
constexpr double kBusyPerCore = 10;
}  // namespace

Login login_from(const std::string& sql_state) {
  if (sql_state == "53300")
    return Login::kCrowded;
  if (sql_state.empty() || sql_state.starts_with("57P"))
    return Login::kDown;
  return sql_state.starts_with("58") || sql_state.starts_with("XX") ? Login::kDamaged
                                                                    : Login::kDenied;
}

void Findings::take(TimePoint now, Sample next) {
  // A condition that two distant samples show may have ended between them.
  if (now - sampled_at > kTooLong)
    wal_stalls = unconfirmed = crowded = overloaded = {};
  std::map<int, TimePoint> replied;
  for (const auto& [pid, reply] : next.replies)
    replied[pid] = sample.replies[pid] == reply ? replied_at[pid] : now;
  replied_at = std::move(replied);
  if (next.flushed != sample.flushed) {
    flushed_at = now;
    wal_stalls = {};
  }
  if (next.unconfirmed != sample.unconfirmed)
    unconfirmed = {};
  wal_stalls.set(next.waits_for_wal, now);
  unconfirmed.set(!next.unconfirmed.empty(), now);
  crowded.set(next.crowded, now);
  overloaded.set(static_cast<double>(next.computing) >= kBusyPerCore * std::max(cores, 1.0), now);
  primary = next.timeline != 0;
  sample = std::move(next);
  sampled_at = now;
}

bool Findings::has_stopped(const char* kind) const {
  return std::ranges::any_of(stopped, [kind](const auto& each) { return each.second == kind; });
}

bool Findings::hears_no_standby() const {
  const auto is_silent = [this](const auto& sender) {
    return sampled_at - sender.second > sample.replies_every + kReplySlack / 3;
  };
  return primary && sample.needed > 0 && std::ranges::all_of(replied_at, is_silent);
}

}  // namespace fluxpg::supervisor::health
