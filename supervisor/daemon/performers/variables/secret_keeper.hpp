// Keeps the secrets that work on disk, and takes this node's steps to a new cluster secret.
#pragma once

#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon::variables {

// See kSecretStage. `wanted` is the secret at which the steps end.
std::string secret_stage(const std::vector<std::string>& secrets, const std::string& wanted);
std::vector<std::string> next_secrets(std::vector<std::string> secrets, const std::string& wanted);
bool changes_secret(const Settings& settings);

class SecretKeeper {
 public:
  explicit SecretKeeper(const Context& context) : context_(context) {}

  // False if Patroni has this password already.
  bool replicate_with(const std::string& password);
  void handle(const supervisor::KeepSecrets& order);
  void take_step();
  const std::string& trouble() const { return unsaved_.sentence(); }

 private:
  bool keep(const KeptSecrets& kept);

  const Context& context_;
  const Settings& settings_ = context_.settings;
  KeptSecrets kept_ = read_kept_secrets(settings_);  // as on disk
  std::string in_use_ = settings_.kept_replication_password.empty()
                            ? settings_.replication_password
                            : settings_.kept_replication_password;
  Trouble unsaved_{context_.log, "This node can keep its secrets again."};
  bool restarting_ = false;
};

}  // namespace fluxpg::daemon::variables
