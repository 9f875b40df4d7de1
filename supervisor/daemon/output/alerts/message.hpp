// Words the alerts.
#pragma once

#include <vector>

#include "supervisor/daemon/output/alerts/notice.hpp"
#include "supervisor/daemon/output/status/event.hpp"

namespace fluxpg::daemon::alerts {

struct Message {
  std::string id;     // the same in each attempt, on each node
  std::string kind;   // docs/reference/monitoring.md lists them
  std::string level;  // as that of an event
  std::string app;
  std::string sender;
  std::string title;
  std::vector<std::string> lines;    // the most urgent first
  std::string details = "{}";        // of a failover's event
  std::set<std::string> codes = {};  // of the problems in `lines`
};

Message health_message(const Told& told, Gravity gravity, const supervisor::NodeStatus& status,
                       const std::vector<Notice>& others);
Message failover_message(const std::vector<timeline::Event>& failovers,
                         const supervisor::NodeStatus& status);
Message test_message(const supervisor::NodeStatus& status, std::int64_t now_ms);

}  // namespace fluxpg::daemon::alerts
