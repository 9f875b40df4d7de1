#include "supervisor/daemon/performers/variables/secret_keeper.hpp"

#include "supervisor/daemon/os/child.hpp"

namespace fluxpg::daemon::variables {

std::string secret_stage(const std::vector<std::string>& secrets, const std::string& wanted) {
  if (secrets.front() != wanted)
    return "1";
  return secrets.size() > 1 ? "2" : "3";
}

std::vector<std::string> next_secrets(std::vector<std::string> secrets, const std::string& wanted) {
  if (secrets.front() == wanted)
    return {wanted};
  std::erase(secrets, wanted);
  secrets.insert(secrets.begin(), wanted);
  return secrets;
}

bool changes_secret(const Settings& settings) {
  return settings.secret_is_password && settings.secrets.size() > 1;
}

bool SecretKeeper::replicate_with(const std::string& password) {
  const bool is_new = password != in_use_;
  in_use_ = password;
  return is_new;
}

void SecretKeeper::handle(const supervisor::KeepSecrets& order) {
  if (restarting_)
    return;  // the next secrets are saved already
  const std::vector<std::string>& secrets =
      order.with_new_secret ? settings_.secrets : kept_.secrets;
  keep({in_use_, settings_.secret_is_password ? secrets : std::vector<std::string>{}});
}

void SecretKeeper::take_step() {
  if (restarting_ || !changes_secret(settings_) ||
      !keep({in_use_, next_secrets(settings_.secrets, settings_.replication_password)}))
    return;
  restarting_ = true;
  context_.log.write(Level::kInfo,
                     "This node restarts its programs, as a step to the new cluster secret.");
  // etcd reads its certificate authorities only when it starts. supervisord stops all programs as
  // at the container's end.
  const Child reload{
      {"supervisorctl", "--serverurl", "unix://" + settings_.supervisor_socket, "reload"},
      minutes(1)};
  run_child(context_, reload, [this](const Done& done) {
    if (done)
      return;
    context_.log.write(Level::kError, done.error());
    restarting_ = false;
  });
}

bool SecretKeeper::keep(const KeptSecrets& kept) {
  if (kept == kept_)
    return true;
  const Done written =
      write_atomically(kept_secrets_path(settings_), kept_secrets_text(kept), 0600);
  unsaved_.set(written ? "" : written.error());
  if (written)
    kept_ = kept;
  return written.has_value();
}

}  // namespace fluxpg::daemon::variables
