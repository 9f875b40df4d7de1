// Notices a new primary, and tells a failover from a planned change.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/output/status/event.hpp"

namespace fluxpg::daemon::events {

struct Succession {
  enum class Kind : std::uint8_t {
    kUnknown,
    kPlanned,
    kFailover
  } kind = Kind::kUnknown;
  std::string from;  // empty: not known
  std::string to;
  std::uint64_t timeline = 0;
  // Since the old primary last worked; nullopt: this node was not there.
  std::optional<Duration> gap;
  std::optional<record::ReplacedPrimary> replaced;
};

// PostgreSQL's timeline on that node; 0: unknown.
using TimelineOf = std::function<std::uint64_t(const NodeId&)>;

class PrimaryChanges {
 public:
  static constexpr Duration kAwaitParts = seconds(15);

  // That primary has the pools hold their clients, which it only does before a planned stop.
  void holds(TimePoint now, const std::string& name) {
    if (name == primary_)
      planned_at_ = now;
  }
  // Returns drafts of a failover until its parts are known.
  std::vector<timeline::Event> look(const Now& now, const supervisor::NodeStatus& status,
                                    const TimelineOf& timeline_of);

 private:
  void follow(TimePoint now, const supervisor::NodeStatus& status);
  Succession succession(TimePoint now, const supervisor::NodeStatus& status,
                        const std::string& to) const;
  void tell(const Now& now, const supervisor::NodeStatus& status, bool at_once,
            std::vector<timeline::Event>& out);

  std::string primary_;
  TimePoint worked_at_{};
  std::optional<TimePoint> planned_at_;
  std::map<std::string, TimePoint> standbys_;  // when each was last seen as one
  // `leader_revision` of a record that is about an earlier change.
  std::int64_t old_replacement_ = 0;
  std::optional<Succession> open_;
  TimePoint opened_at_{};
  std::int64_t opened_ms_ = 0;
};

}  // namespace fluxpg::daemon::events
