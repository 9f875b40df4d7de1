#include "supervisor/daemon/processes/wal_receiver.hpp"

#include <signal.h>

#include <algorithm>
#include <filesystem>

#include "supervisor/daemon/platform/files.hpp"

namespace fluxpg::runtime {

namespace {
constexpr Duration kEndsWithin = seconds(2);
constexpr Duration kLookAgain = milliseconds(20);

// Reads the parent's process id, which is the second field after the name in /proc/PID/stat.
int parent_of(const std::string& process) {
  const auto stat = read_file("/proc/" + process + "/stat");
  const std::size_t name_end = stat ? stat->rfind(") ") : std::string::npos;
  return name_end == std::string::npos ? 0 : std::atoi(stat->c_str() + name_end + 4);
}

bool is_wal_receiver(const std::string& process) {
  const auto title = read_file("/proc/" + process + "/cmdline");
  return title && title->rfind("postgres:", 0) == 0 && title->find("walreceiver") != std::string::npos;
}

std::vector<int> wal_receivers(const std::string& data_dir) {
  const auto lock = read_file(data_dir + "/postmaster.pid");
  const int postmaster = lock ? std::atoi(lock->c_str()) : 0;
  std::vector<int> result;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
    const std::string process = entry.path().filename().string();
    if (process.find_first_not_of("0123456789") != std::string::npos) continue;
    if (is_wal_receiver(process) && postmaster > 0 && parent_of(process) == postmaster) result.push_back(std::atoi(process.c_str()));
  }
  return result;
}
}  // namespace

bool follows(const std::string& postgresql_conf, const std::string& host) {
  const std::size_t begin = postgresql_conf.rfind("\nprimary_conninfo = '");
  if (begin == std::string::npos) return false;
  const std::size_t value = postgresql_conf.find('\'', begin) + 1;
  const std::string parameters = " " + postgresql_conf.substr(value, postgresql_conf.find_first_of("'\n", value) - value) + " ";
  return parameters.find(" host=" + host + " ") != std::string::npos;
}

void WalReceiver::end(const std::string& primary) {
  const std::string& data_dir = context_.settings.postgres_data_dir;
  const auto conf = read_file(data_dir + "/postgresql.conf");
  if (!conf || !follows(*conf, primary)) {
    return context_.feed(supervisor::WalReceiverEnded{data_dir + "/postgresql.conf does not name " + primary + " in primary_conninfo"});
  }
  const std::vector<int> processes = wal_receivers(data_dir);
  for (const int process : processes) ::kill(process, SIGTERM);
  wait(processes, context_.now().boot + kEndsWithin);
}

void WalReceiver::wait(const std::vector<int>& processes, TimePoint until) {
  if (std::none_of(processes.begin(), processes.end(), [](int process) { return is_wal_receiver(std::to_string(process)); }))
    return context_.feed(supervisor::WalReceiverEnded{});
  if (context_.now().boot >= until) return context_.feed(supervisor::WalReceiverEnded{"the WAL receiver has not ended within 2 s"});
  context_.later(kLookAgain, [this, processes, until] { wait(processes, until); });
}

}  // namespace fluxpg::runtime
