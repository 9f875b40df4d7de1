#include "supervisor/daemon/probes/processes.hpp"

#include <format>

#include "supervisor/daemon/clients/patroni_client.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"
#include "supervisor/daemon/os/volume/upgrade_files.hpp"
#include "supervisor/daemon/probes/diagnosis/wal_end.hpp"

namespace fluxpg::daemon {

using supervisor::HostStatus;
using supervisor::PostgresSeen;
using supervisor::Process;

namespace {

constexpr Duration kProcessPeriod = seconds(1);
constexpr Duration kPatroniPeriod = seconds(3);
constexpr Duration kRepeat = seconds(5);  // unchanged values are reported again after this time
constexpr Duration kPatroniDeadline = seconds(2);
constexpr Duration kAsidePeriod = minutes(1);

// True if etcd's current configuration lets it listen on this address.
bool etcd_listens_on(const Settings& settings, const std::string& address) {
  const auto content = read_file(settings.etcd_config_file);
  return !content ||
         content->contains(std::format("https://{}:{}", address, settings.ports.etcd_peer));
}

}  // namespace

void ProcessProbe::start() {
  look_at_processes();
  if (context_.settings.patroni_manage)
    look_at_patroni();
}

void ProcessProbe::describe(supervisor::NodeStatus& status) const {
  status.add({"supervisord-silent", status.self_name, trouble_.sentence()});
  status.add({"old-etcd-copies", status.self_name, aside_trouble_.sentence()});
  status.add({"other-version", status.self_name, version_trouble_.sentence()});
}

void ProcessProbe::look_at_processes() {
  control_.programs([this](const Expected<Programs, RpcError>& programs) {
    processes_seen(programs);
    context_.later(kProcessPeriod, [this] { look_at_processes(); });
  });
}

void ProcessProbe::processes_seen(const Expected<Programs, RpcError>& programs) {
  trouble_.set(programs ? ""
                        : "etcd and Patroni cannot be controlled: " + programs.error().message);
  HostStatus seen;
  seen.etcd = process_of(programs, kEtcdProgram);
  seen.patroni = process_of(programs, kPatroniProgram);
  const TimePoint now = context_.now().boot;
  if (is_settled(seen) && now - processes_told_ < kRepeat)
    return;
  look_at_disk(seen);
  patroni_runs_ = seen.patroni.state == Process::State::kRunning;
  patroni_is_down_ = seen.patroni.is_down();
  if (processes_ == seen && now - processes_told_ < kRepeat)
    return;
  processes_ = seen;
  processes_told_ = now;
  context_.feed(seen);
}

// True if the processes run as before, and have their data. Then nothing on the disk is about to
// change.
bool ProcessProbe::is_settled(const HostStatus& seen) const {
  return processes_ && processes_->etcd == seen.etcd && processes_->patroni == seen.patroni &&
         seen.etcd.state == Process::State::kRunning && processes_->etcd_data &&
         (!context_.settings.patroni_manage ||
          (seen.patroni.state == Process::State::kRunning && processes_->postgres_data));
}

void ProcessProbe::look_at_disk(HostStatus& seen) {
  const auto etcd_data = has_etcd_data(context_.settings.etcd_data_dir);
  const auto postgres_data = has_postgres_data(context_.settings.postgres_data_dir);
  seen.etcd_data = etcd_data && *etcd_data;
  seen.is_half_rewound = is_half_rewound(context_.settings.postgres_data_dir);
  seen.postgres_data = postgres_data && *postgres_data && !seen.is_half_rewound;
  seen.lacks_parts = lacks_parts(context_.settings.postgres_data_dir);
  seen.unreadable = !etcd_data ? etcd_data.error() : !postgres_data ? postgres_data.error() : "";
  look_aside();
  if (context_.settings.patroni_manage)
    version_trouble_.set(other_postgres_version(context_.settings));
  seen.etcd_elsewhere =
      seen.etcd.state == Process::State::kRunning && !etcd_listens_on(context_.settings, listen_);
}

// Only once a minute, because it reads all directories.
void ProcessProbe::look_aside() {
  const TimePoint now = context_.now().boot;
  if (now < aside_at_)
    return;
  aside_at_ = now + kAsidePeriod;
  const Aside aside = set_aside(context_.settings.etcd_data_dir);
  const std::string sentence = std::format(
      "{} directories with old etcd data are next to {}, {} MiB. Check that you no longer need "
      "them, and delete them. From {} on, fluxpg moves no more data aside.",
      aside.directories, context_.settings.etcd_data_dir, aside.bytes >> 20, kMostAside);
  aside_trouble_.set(aside.directories < kAskAboutAside ? "" : sentence);
}

void ProcessProbe::look_at_patroni() {
  const auto over = [this](const PostgresSeen& seen) {
    patroni_seen(seen);
    context_.later(kPatroniPeriod, [this] { look_at_patroni(); });
  };
  if (!patroni_runs_)
    return over({});
  PatroniClient(context_).ask_state(kPatroniDeadline, over);
}

void ProcessProbe::patroni_seen(PostgresSeen seen) {
  if (seen.system_id.empty())
    seen.system_id = postgres_system_id(context_.settings.postgres_data_dir);
  if (is_half_rewound(context_.settings.postgres_data_dir))
    seen.system_id.clear();
  if (!seen.system_id.empty())
    seen.predecessor = read_predecessor(context_.settings.postgres_data_dir);
  // PostgreSQL may still run after Patroni was killed.
  const bool stopped = patroni_is_down_ && !postmaster_of(context_.settings.postgres_data_dir);
  const auto end = stopped ? end_of_log(context_.settings.postgres_data_dir) : std::nullopt;
  if (end) {
    seen.timeline = end->timeline;
    seen.lsn = end->lsn;
  }
  const TimePoint now = context_.now().boot;
  if (postgres_ == seen && now - postgres_told_ < kRepeat)
    return;
  postgres_ = seen;
  postgres_told_ = now;
  context_.feed(seen);
}

}  // namespace fluxpg::daemon
