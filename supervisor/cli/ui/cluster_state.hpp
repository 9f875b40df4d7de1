// Keeps the last answers of each node for the page. It does no I/O.
#pragma once

#include <map>
#include <string>

#include "supervisor/cli/all_nodes.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::cli::ui {

class ClusterState {
 public:
  // Takes the outcome of `status`, `matrix` or `events`. A failure keeps the node's earlier status,
  // which then grows old.
  void take(const NodeAnswer& answer, const Now& now);
  void keep_only(const Roster& roster);

  // The type `State` of page/types.js.
  std::string json(const Now& now) const;
  const daemon::timeline::Timeline& events() const { return events_; }

 private:
  struct Report {
    std::string name;
    std::string status;
    std::string matrix;
    std::string error;  // of the latest request for the status
    TimePoint heard;
  };

  std::map<Endpoint, Report> reports_;
  daemon::timeline::Timeline events_;
};

}  // namespace fluxpg::cli::ui
