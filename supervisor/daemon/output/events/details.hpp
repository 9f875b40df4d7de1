// Writes the events that carry evidence: decisions with their votes, and new primaries with their
// promises.
#pragma once

#include <optional>
#include <string>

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

// The caller sets the time.
timeline::Event succession_event(const Succession& change, ClusterId cluster);
timeline::Event decision_event(const record::Record& decision,
                               const supervisor::NodeStatus& status);
// From the backup program's figures. nullopt: there is no backup.
std::optional<timeline::Event> backup_event(supervisor::Figures figures, std::int64_t now_ms,
                                            bool on_primary);

}  // namespace fluxpg::daemon::events
