// Measures a standby's parts of a failover, and joins them with Patroni's if that standby wins. All
// times are of one machine.
#pragma once

#include <optional>
#include <vector>

#include "base/time.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::supervisor {

class FailoverStopwatch {
 public:
  // `notice`: since the first suspicion; nullopt for a sick primary, whose reason tells that time.
  void start(TimePoint now, std::int64_t leader_revision, std::optional<Duration> notice);
  void key_changed(TimePoint now);
  // The record with its parts, once they are known and `self` is the next primary.
  std::optional<record::ReplacedPrimary> result(const record::PatroniCluster& cluster,
                                                const record::ReplacedPrimary& replaced,
                                                const std::string& self) const;
  // The parts are written, or another node has won.
  void stop() { *this = {}; }
  bool awaits_result(TimePoint now) const { return key_changed_ && now - started_ < minutes(2); }

 private:
  TimePoint started_{};
  std::int64_t leader_revision_ = 0;  // 0: it does not run
  bool key_changed_ = false;
  std::vector<record::TimePart> parts_;
};

}  // namespace fluxpg::supervisor
