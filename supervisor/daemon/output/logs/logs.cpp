// Repeats the warnings and errors of the other programs on standard output, which is the
// container's log. It adds what the cluster is doing.
#include <unistd.h>

#include <filesystem>

#include "supervisor/core/view/describe.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/output/logs/log_relay.hpp"
#include "supervisor/daemon/output/output.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::daemon::logs {

namespace {

constexpr Duration kCollectorPeriod = seconds(3);
constexpr Duration kProgressIsLoggedEvery = seconds(30);

std::vector<std::string> secrets_to_strike(const Settings& s) {
  std::vector<std::string> secrets = s.secrets;
  secrets.insert(secrets.end(), {s.superuser_password, s.replication_password,
                                 s.kept_replication_password, s.user_password, s.alert_webhook});
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string variable = *each;
    const std::string name = variable.substr(0, variable.find('=') + 1);
    if (name.starts_with("BACKUP_") &&
        mentions(name, {"KEY=", "SECRET=", "PASS=", "PASSPHRASE=", "TOKEN="}))
      secrets.push_back(variable.substr(name.size()));
  }
  // One may contain another.
  std::ranges::sort(secrets, std::greater(),
                    [](const std::string& secret) { return secret.size(); });
  return secrets;
}

// One write for each line: a pipe does not mix it with the daemon's own, and no lock is shared with
// the daemon's thread.
bool show(const std::vector<Entry>& entries, WallPoint now) {
  const std::string date = report::iso_date(unix_ms(now));
  for (const Entry& entry : entries) {
    for (std::string& line : to_lines(entry, date.substr(0, date.find('Z')))) {
      line += '\n';
      if (::write(STDOUT_FILENO, line.data(), line.size()) < 0)
        return false;
    }
  }
  return true;
}

class LogsOutput : public Output {
 public:
  explicit LogsOutput(const OutputContext& around) : context_(around.context), view_(around.view) {
    const std::filesystem::path folder =
        std::filesystem::path(context_.settings.log_file).parent_path();
    for (const std::string program :
         {"etcd", "patroni", "postgres", "haproxy", "pgbouncer", "backup"})
      files_[program] = folder / (program + ".out.log");
    files_["supervisord"] = folder / "supervisord.log";
  }

  void review(const supervisor::NodeStatus& status) override {
    tell_primary(status.leader_key.value_or(""));
    tell_creation();
    if (context_.settings.log_file.empty())
      return;  // the other logs lie beside that file
    const Now now = context_.now();
    task_.run([relay = relay_, files = files_,
               now] { return show(relay->collect(files, now.boot), now.wall); },
              [](bool) {});
    if (now.boot < collector_at_)
      return;
    collector_at_ = now.boot + kCollectorPeriod;
    const auto work = [relay = collector_relay_, data = context_.settings.postgres_data_dir, now] {
      return show(relay->collect({{"postgres", collected_log(data)}}, now.boot), now.wall);
    };
    collector_task_.run(work, [](bool) {});
  }

 private:
  // Without this line, the errors of a failover would have no end.
  void tell_primary(const std::string& name) {
    if (name.empty() || name == primary_)
      return;
    primary_ = name;
    context_.log.write(Level::kInfo, "The primary is now " + name + ".");
  }

  void tell_creation() {
    const supervisor::Creation creation = creation_in(view_);
    if (!creation.error.empty() && creation.error != creation_error_) {
      creation_error_ = creation.error;
      context_.log.write(Level::kError, "The first start has failed: " + creation.error);
    }
    if (!creation.progress.empty() && context_.now().boot >= tells_progress_at_) {
      tells_progress_at_ = context_.now().boot + kProgressIsLoggedEvery;
      context_.log.write(Level::kInfo, "The first start goes on: " + creation.progress);
    }
  }

  std::shared_ptr<LogRelay> make_relay(const char* bookmarks) const {
    const Settings& s = context_.settings;
    return std::make_shared<LogRelay>(
        std::filesystem::path(s.status_socket).replace_filename(bookmarks), secrets_to_strike(s),
        s.log_level == "error" ? Level::kError : Level::kWarning);
  }

  const Context& context_;
  const supervisor::ClusterView& view_;
  std::string primary_;
  std::string creation_error_;
  TimePoint tells_progress_at_{};
  LogFiles files_;
  std::shared_ptr<LogRelay> relay_ = make_relay("log-bookmarks");
  BackgroundTask task_{context_.timers};
  // With `logging_collector`, PostgreSQL's log is on its volume. If that hangs, the other logs
  // matter most.
  std::shared_ptr<LogRelay> collector_relay_ = make_relay("collector-bookmarks");
  BackgroundTask collector_task_{context_.timers};
  TimePoint collector_at_;
};

}  // namespace

}  // namespace fluxpg::daemon::logs

namespace fluxpg::daemon {

std::unique_ptr<Output> make_logs(const OutputContext& around) {
  return std::make_unique<logs::LogsOutput>(around);
}

}  // namespace fluxpg::daemon
