// Decides whether the primary is dead for this node: its gossip, its etcd and its Patroni are all
// silent. Also keeps a report that it is sick.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/reasons/failover.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/postgres/failover/patience.hpp"

namespace fluxpg::supervisor {

class PrimaryWatch {
 public:
  void tick(const Now& now, const Observation& observed, const std::string& primary, Effects& out);
  void handle(const Now& now, const etcd::Result& status);
  void handle(const Now& now, const PostgresReplied& reply);
  // True if that is news.
  bool handle(const Now& now, const PrimarySick& sick);

  // True while gossip does not hear the primary.
  bool suspects() const { return suspicion_.has_value(); }
  bool is_dead(const Now& now) const;
  // True if there is a sign of life. A primary that gossip has never heard of neither answers nor
  // is dead.
  bool answers(const Now& now, const Observation& observed, const std::string& primary) const;
  // Of the present suspicion.
  std::optional<Duration> silence(const Now& now) const {
    return suspicion_ ? std::optional(now.boot - suspicion_->since) : std::nullopt;
  }
  // nullopt: there is no fresh report that the primary cannot commit.
  std::optional<Sickness> sickness(const Now& now, const Observation& observed,
                                   const std::string& primary) const;
  // True once after a node has fallen silent, or has begun to call itself the primary. Then
  // Patroni's keys may have changed.
  bool gossip_has_news(const Observation& observed, const std::string& primary);
  static bool is_heard(const Observation& observed, const std::string& name);
  static bool is_unreachable(const Observation& observed, const std::string& name);

 private:
  struct Suspicion {
    TimePoint since;
    Duration needs;  // this much silence
    TimePoint asked_at = kNever;
    TimePoint answered_at = kNever;
    bool etcd_is_silent = false;
    bool patroni_is_silent = false;
    RequestId patroni_asked = {};
    Duration ask_again() const { return needs + seconds(1); }
  };
  std::optional<Suspicion> suspicion_;
  std::size_t oddities_ = 0;  // silent nodes, and primaries without the leader key
  PrimarySick reported_;
  TimePoint reported_at_{};
  TimePoint reported_since_{};
  Patience patience_;
};

}  // namespace fluxpg::supervisor
