#include "supervisor/daemon/performers/postgres/patroni_config.hpp"

#include <yaml-cpp/yaml.h>

#include <filesystem>

#include "supervisor/daemon/clients/database_setup.hpp"
#include "supervisor/daemon/config/render/patroni.hpp"
#include "supervisor/daemon/config/render/postgresql.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/memory.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"

namespace fluxpg::daemon {

std::map<std::string, std::string> creation_settings(const Settings& s) {
  if (s.initdb_args.empty() && s.import_from.empty())
    return {};
  return {{"initdb_args", s.initdb_args},
          {"import_from", s.import_from},
          {"follow", s.import_follow ? "on" : ""},
          {"user", s.user},
          {"database", s.database},
          {"fault", setup_fault(s)}};
}

Expected<bool, std::string> write_patroni_config(const Settings& settings, const Self& self,
                                                 const supervisor::RunPatroni& run) {
  render::PatroniInputs in;
  in.app = settings.app;
  in.name = self.name;
  in.address = self.address;
  in.postgres_host = run.by_name ? self.name : self.address;
  in.postgres_port = settings.ports.postgres;
  in.patroni_port = settings.ports.patroni;
  in.host_postgres_port = settings.host_ports.postgres;
  in.host_patroni_port = settings.host_ports.patroni;
  in.etcd_hosts = run.etcd_hosts;
  in.tls = patroni_tls(settings);
  in.postgres_ca = postgres_tls(settings).ca;
  in.postgres_certificate = postgres_tls(settings).certificate;
  in.postgres_key = postgres_tls(settings).key;
  in.superuser_password = settings.superuser_password;
  in.replication_password = settings.replication_password;
  in.pg_major = std::to_string(major_for_creation(settings));
  in.quorum_commit = settings.synchronous != "off";
  in.strict_commit = run.strict_commit;
  in.local_reads = settings.local_reads;
  // pg_rewind deletes each file that the primary lacks.
  in.keeps_data = run.keeps_data || !own_commits_kept(settings.postgres_data_dir).empty();
  in.parameters = run.parameters;
  in.standing = run.standing;
  in.departed = run.departed;
  in.alone_under = run.alone_under;
  in.leaves = run.leaves;
  in.data_dir = settings.postgres_data_dir;
  in.creation = creation_settings(settings);
  in.restores = run.restores;
  if (!setup_steps(settings).empty())
    in.after_creation = settings.setup_program + " --close";
  in.postgresql_conf =
      (std::filesystem::path(settings.patroni_config_file).parent_path() / "postgresql.conf")
          .string();
  const auto volume = volume_of(settings.postgres_data_dir);
  const std::string sized = render::postgresql_conf(
      {memory_limit(), volume ? volume->bytes : 0, settings.postgres_data_dir});
  auto written = write_if_changed(in.postgresql_conf, sized, settings.patroni_user);
  if (!written)
    return written;
  return write_if_changed(settings.patroni_config_file, render::patroni_yml(in),
                          settings.patroni_user);
}

bool is_reached_by_name(const Settings& settings, const std::string& name) try {
  return YAML::LoadFile(settings.patroni_config_file)["postgresql"]["connect_address"]
      .as<std::string>()
      .starts_with(name + ":");
} catch (const std::exception&) {
  return false;
}

}  // namespace fluxpg::daemon
