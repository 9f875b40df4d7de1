// `fluxpgctl ui`: keeps asking all nodes, and serves the page that shows their answers.
#pragma once

#include <map>
#include <string>

#include "base/http/server.hpp"
#include "supervisor/cli/all_nodes.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::cli::ui {

// Keeps the last answers of each node for the page. It does no I/O.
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

// True for a Host header that can only mean the browser's own machine. A foreign site can point its
// own name at 127.0.0.1, and would then read the answers. Any port is right, because Docker and ssh
// forward from other ports.
bool is_loopback_host(std::string host);

// Answers from memory. No request of the browser reaches a daemon, so the page can change nothing.
http::Page respond(const http::Visit& visit, const ClusterState& state, const Now& now);

constexpr const char* kDefaultListen = "127.0.0.1:8432";

// Returns only if it cannot start. SIGINT and SIGTERM end the program with exit code 0.
Failure serve_page(const Target& target, const std::string& listen);

}  // namespace fluxpg::cli::ui
