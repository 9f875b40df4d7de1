// Keeps the secrets that work on disk, and takes this node's steps to a new cluster secret.
#pragma once

#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/postgres/variables/secret_change.hpp"

namespace fluxpg::daemon::variables {

class SecretKeeper {
 public:
  SecretKeeper(const Context& context, std::function<void(const std::string&)> replicate_with)
      : context_(context), replicate_with_(std::move(replicate_with)) {}
  // `accepted` is the replication password that the primary takes; empty: not known.
  void look(const Census& census, const std::string& accepted);
  void take_step();
  void describe(const Census& census, supervisor::NodeStatus& status) const;
  bool changes() const { return settings_.secret_is_password && settings_.secrets.size() > 1; }
  bool restarts() const { return restarting_; }

 private:
  bool keep(const KeptSecrets& kept);

  const Context& context_;
  const Settings& settings_ = context_.settings;
  std::function<void(const std::string&)> replicate_with_;
  KeptSecrets kept_ = read_kept_secrets(settings_);  // as on disk
  std::string in_use_ = settings_.kept_replication_password.empty()
                            ? settings_.replication_password
                            : settings_.kept_replication_password;
  Trouble unsaved_{context_.log, "This node can keep its secrets again."};
  SecretStep step_;
  ConditionTimer turn_;
  bool restarting_ = false;
};

}  // namespace fluxpg::daemon::variables
