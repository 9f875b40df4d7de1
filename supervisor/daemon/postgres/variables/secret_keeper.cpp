#include "supervisor/daemon/postgres/variables/secret_keeper.hpp"

#include "supervisor/daemon/os/child.hpp"

namespace fluxpg::daemon::variables {

void SecretKeeper::look(const Census& census, const std::string& accepted) {
  if (!accepted.empty() && std::exchange(in_use_, accepted) != accepted)
    replicate_with_(in_use_);
  // A mistyped password must leave no trace, so that its correction works at once.
  if (!census.self.is_outside() && census.self.serves()) {
    const std::vector<std::string>& secrets =
        changes() && !census.agreed(kWantedSecret) ? kept_.secrets : settings_.secrets;
    keep({in_use_, settings_.secret_is_password ? secrets : std::vector<std::string>{}});
  }
  if (!changes())
    return;
  const SecretStep step = secret_step(census);
  const bool due = turn_.holds_for(step.after && step.after == step_.after, context_.now().boot,
                                   step.after.value_or(kCalm));
  step_ = step;
  if (due)
    context_.feed(supervisor::WorkWanted{supervisor::Work::kSecret, !step.waits_for.empty()});
}

void SecretKeeper::take_step() {
  if (!changes() ||
      !keep({in_use_, next_secrets(settings_.secrets, settings_.replication_password)}))
    return;
  restarting_ = true;
  context_.log.write(Level::kInfo,
                     "This node restarts its programs, as a step to the new cluster secret.");
  // etcd reads its certificate authorities only when it starts. supervisord stops all programs as
  // at the container's end.
  const Child reload{
      {"supervisorctl", "--serverurl", "unix://" + settings_.supervisor_socket, "reload"},
      "/dev/null",
      minutes(1)};
  run_child(context_, reload, [this](const Done& done) {
    if (done)
      return;
    context_.log.write(Level::kError, done.error());
    restarting_ = false;
    turn_ = {};
  });
}

void SecretKeeper::describe(const Census& census, supervisor::NodeStatus& status) const {
  status.add({"secrets-not-saved", status.self_name, unsaved_.sentence()});
  const auto is_behind = [](const Peer& peer) {
    return peer.lives() && peer.claims.contains(kSecretStage) &&
           peer.claims.at(kSecretStage) != Prints{"3"};
  };
  if (!changes() && std::ranges::none_of(census.others, is_behind))
    return;
  const bool begun = census.differing(kWantedSecret).empty() && census.untold().empty();
  status.add({"secret-changes", "",
              "the cluster secret changes with POSTGRES_REPLICATION_PASSWORD, for which each node "
              "restarts twice, one at a time" +
                  (step_.waits_for.empty() ? "." : ". This waits for " + step_.waits_for + "."),
              begun ? supervisor::Severity::kError : supervisor::Severity::kWarning});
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
