#include "supervisor/daemon/performers/postgres/patroni_process.hpp"

#include "supervisor/daemon/clients/database_setup.hpp"
#include "supervisor/daemon/config/render/patroni.hpp"
#include "supervisor/daemon/config/render/postgresql.hpp"
#include "supervisor/daemon/os/cgroup.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"

namespace fluxpg::daemon {

using supervisor::Process;

void PatroniProcess::want(Step step) {
  waiting_ = std::move(step);
  next();
}

void PatroniProcess::next() {
  if (busy_ || !waiting_)
    return;
  busy_ = true;
  const Step step = std::move(*waiting_);
  waiting_.reset();
  std::visit([this](const auto& s) { begin(s); }, step);
}

void PatroniProcess::finish(const std::string& trouble) {
  if (!trouble.empty())
    context_.log.write(Level::kError, trouble);
  busy_ = false;
  next();
}

void PatroniProcess::begin(const supervisor::RunPatroni& run) {
  // Refuses data of another database. Patroni would refuse it, too, but only after it has become a
  // member.
  const std::string on_disk = postgres_system_id(context_.settings.postgres_data_dir);
  if (!run.system_id_expected.empty() && !on_disk.empty() && on_disk != run.system_id_expected) {
    return finish("Patroni was not started: the PostgreSQL data here has the system identifier " +
                  on_disk + ", but the cluster has " + run.system_id_expected + ".");
  }
  if (!other_postgres_version(context_.settings).empty())
    return finish();  // Probes reports it
  const bool may_create = run.system_id_expected.empty() && on_disk.empty();
  if (may_create && !missing_wanted_version(context_.settings).empty())
    return finish();  // `status` reports it
  configured_ = run;
  // A new name or address comes with new certificates, so Patroni must stop. The agent starts it
  // again.
  const std::string before = read_file(context_.settings.patroni_config_file).value_or("");
  const auto lacks = [&before](const std::string& text) {
    return !before.empty() && before.find(text) == std::string::npos;
  };
  const bool renamed = lacks("\nname: \"" + self_.name + "\"\n") ||
                       lacks("connect_address: \"" + self_.address + ":");
  const auto written = write_config(run);
  if (!written)
    return finish("Patroni was not started: " + written.error());
  unread_ = unread_ || *written;
  control_.programs([this, renamed](const Expected<Programs, RpcError>& programs) {
    if (!programs)
      return finish("Patroni cannot be started: " + programs.error().message);
    const auto patroni = programs->find(kPatroniProgram);
    if (patroni == programs->end())
      return finish("Patroni cannot be started: supervisord has no program with this name.");
    if (!patroni->second.is_up())
      return start();
    if (renamed)
      return begin(
          supervisor::StopPatroni{"this node is " + self_.name + " at " + self_.address + " now"});
    if (unread_ && patroni->second.state == Process::State::kRunning)
      return reload();
    finish();
  });
}

void PatroniProcess::begin(const supervisor::StopPatroni& stop) {
  control_.stop(kPatroniProgram, [this, why = stop.why](Expected<bool, RpcError> stopped) {
    if (!stopped && stopped.error().fault != kNotRunning)
      return finish("Patroni cannot be stopped: " + stopped.error().message);
    if (stopped)
      context_.log.write(Level::kWarning, "Patroni was stopped: " + why);
    finish();
  });
}

// Returns true if Patroni's file has changed.
Expected<bool, std::string> PatroniProcess::write_config(const supervisor::RunPatroni& run) const {
  Settings s = context_.settings;
  if (!replication_password_.empty())
    s.replication_password = replication_password_;
  render::PatroniInputs in{s, self_, run, patroni_tls(s), std::to_string(major_for_creation(s))};
  // pg_rewind deletes each file that the primary lacks.
  in.keeps_data = run.keeps_data || !own_commits_kept(s.postgres_data_dir).empty();
  in.postgresql_conf =
      std::filesystem::path(s.patroni_config_file).parent_path() / "postgresql.conf";
  in.creation = creation_settings(s);
  if (!setup_steps(s).empty())
    in.after_creation = s.setup_program + " --close";
  const auto volume = volume_of(s.postgres_data_dir);
  const std::string sized =
      render::postgresql_conf({memory_limit(), volume ? volume->bytes : 0, s.postgres_data_dir});
  if (auto written = write_if_changed(in.postgresql_conf, sized, s.patroni_user); !written)
    return written;
  return write_if_changed(s.patroni_config_file, render::patroni_yml(in), s.patroni_user);
}

void PatroniProcess::replicate_with(const std::string& password) {
  replication_password_ = password;
  if (!configured_)
    return;
  if (const auto written = write_config(*configured_); !written)
    return context_.log.write(Level::kError, written.error());
  control_.signal(kPatroniProgram, "HUP",
                  [this](const Expected<bool, RpcError>& told) { unread_ = unread_ || !told; });
}

void PatroniProcess::start() {
  control_.start(kPatroniProgram, [this](Expected<bool, RpcError> started) {
    if (!started && started.error().fault != kAlreadyStarted)
      return finish("Patroni cannot be started: " + started.error().message);
    if (started)
      context_.log.write(Level::kInfo, "Patroni has started.");
    unread_ = unread_ && !started;  // a Patroni that already ran has not read the new file
    finish();
  });
}

void PatroniProcess::reload() {
  control_.signal(kPatroniProgram, "HUP", [this](Expected<bool, RpcError> told) {
    if (!told)
      return finish("Patroni could not reload its configuration: " + told.error().message);
    context_.log.write(Level::kInfo, "Patroni reloads its configuration.");
    unread_ = false;
    finish();
  });
}

}  // namespace fluxpg::daemon
