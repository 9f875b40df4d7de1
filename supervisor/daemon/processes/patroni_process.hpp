// Runs or stops Patroni with the latest configuration.
//
// One request runs at a time. Of the requests that wait, only the latest is kept.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "supervisor/daemon/platform/context.hpp"
#include "supervisor/daemon/processes/node_files.hpp"
#include "supervisor/daemon/processes/process_control.hpp"

namespace fluxpg::runtime {

class PatroniProcess {
 public:
  PatroniProcess(const Context& context, ProcessControl& control, const Self& self) : context_(context), control_(control), self_(self) {}

  void handle(supervisor::RunPatroni run) { want(std::move(run)); }
  void handle(supervisor::StopPatroni stop) { want(std::move(stop)); }

 private:
  using Step = std::variant<supervisor::RunPatroni, supervisor::StopPatroni>;

  void want(Step step);
  void next();
  void finish(const std::string& trouble = "");
  void begin(const supervisor::RunPatroni& run);
  void begin(const supervisor::StopPatroni& stop);
  void start();
  void reload();

  const Context& context_;
  ProcessControl& control_;
  const Self& self_;
  std::optional<Step> waiting_;
  bool busy_ = false;
  bool unread_ = false;  // Patroni has not read the latest file yet
};

}  // namespace fluxpg::runtime
