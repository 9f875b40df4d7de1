// Runs or stops Patroni with the latest configuration.
//
// One request runs at a time. Of the requests that wait, only the latest is kept.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "supervisor/daemon/clients/supervisord.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

class PatroniProcess {
 public:
  PatroniProcess(const Context& context, ProcessControl& control, const Self& self)
      : context_(context), control_(control), self_(self) {}

  void handle(supervisor::RunPatroni run) { want(std::move(run)); }
  void handle(supervisor::StopPatroni stop) { want(std::move(stop)); }
  // Replaces the replication password. Does not start a Patroni that is stopped.
  void replicate_with(const std::string& password);

 private:
  using Step = std::variant<supervisor::RunPatroni, supervisor::StopPatroni>;

  void want(Step step);
  void next();
  void finish(const std::string& trouble = "");
  void begin(const supervisor::RunPatroni& run);
  void begin(const supervisor::StopPatroni& stop);
  Expected<bool, std::string> write_config(const supervisor::RunPatroni& run) const;
  void start();
  void reload();

  const Context& context_;
  ProcessControl& control_;
  const Self& self_;
  std::optional<Step> waiting_;
  std::optional<supervisor::RunPatroni> configured_;
  // Empty: that of the variable.
  std::string replication_password_ = context_.settings.kept_replication_password;
  bool busy_ = false;
  bool unread_ = false;  // Patroni has not read the latest file yet
};

}  // namespace fluxpg::daemon
