#include "supervisor/core/postgres/failover/stopwatch.hpp"

namespace fluxpg::supervisor {

void FailoverStopwatch::start(TimePoint now, std::int64_t leader_revision,
                              std::optional<Duration> notice) {
  stop();
  started_ = now;
  leader_revision_ = leader_revision;
  if (notice)
    parts_.push_back({"notice", to_ms(*notice)});
}

void FailoverStopwatch::key_changed(TimePoint now) {
  if (leader_revision_ == 0 || key_changed_)
    return;
  key_changed_ = true;
  parts_.push_back({"promise", to_ms(now - started_)});
}

std::optional<record::ReplacedPrimary> FailoverStopwatch::result(
    const record::PatroniCluster& cluster, const record::ReplacedPrimary& replaced,
    const std::string& self) const {
  if (!key_changed_ || cluster.primary != self || replaced.leader_revision != leader_revision_)
    return std::nullopt;
  const std::vector<record::TimePart>& takeover = cluster.member(self).takeover;
  if (takeover.empty())
    return std::nullopt;
  record::ReplacedPrimary complete = replaced;
  complete.parts = parts_;
  complete.parts.insert(complete.parts.end(), takeover.begin(), takeover.end());
  return complete;
}

}  // namespace fluxpg::supervisor
