#include "supervisor/daemon/performers/postgres/wal_receiver.hpp"

#include <signal.h>

#include <filesystem>

#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/process_title.hpp"

namespace fluxpg::daemon {

namespace {
constexpr Duration kEndsWithin = seconds(2);
constexpr Duration kReceiverPoll = milliseconds(20);

// A file of a process. Empty if the process has ended, and an error if that is not known.
Expected<std::string, std::string> read_of_process(const std::string& proc, int process,
                                                   const char* file) {
  const std::string directory = proc + "/" + std::to_string(process);
  auto content = read_file(directory + "/" + file);
  if (!content && is_absent(directory) && is_there(proc + "/self"))
    return "";
  return content;
}

// The parent's process id is the second field after the name in /proc/PID/stat.
int parent_in(const std::string& stat) {
  const std::size_t name_end = stat.rfind(") ");
  return name_end == std::string::npos || name_end + 4 > stat.size()
             ? 0
             : std::atoi(stat.c_str() + name_end + 4);
}

Expected<bool, std::string> is_wal_receiver(const std::string& proc, int process) {
  const auto title = read_of_process(proc, process, "cmdline");
  if (!title)
    return unexpected(title.error());
  return background_work(title->c_str()).starts_with("walreceiver");
}

// A WAL receiver can outlive its postmaster, and /proc can hide the processes of other users. So
// the postmaster itself must be seen.
Expected<std::vector<int>, std::string> wal_receivers(const std::string& proc,
                                                      const std::string& data_dir) {
  const auto postmaster = postmaster_of(data_dir, proc);
  if (!postmaster)
    return unexpected(postmaster.error());
  std::vector<int> result;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(proc, error), end; !error && entry != end;
       entry.increment(error)) {
    const int process = std::atoi(entry->path().filename().c_str());
    if (process <= 0)
      continue;
    const auto stat = read_of_process(proc, process, "stat");
    if (!stat)
      return unexpected(stat.error());
    if (parent_in(*stat) != *postmaster)
      continue;
    const auto receives = is_wal_receiver(proc, process);
    if (!receives)
      return unexpected(receives.error());
    if (*receives)
      result.push_back(process);
  }
  if (error)
    return unexpected(proc + " cannot be listed: " + error.message() + ".");
  if (postmaster_of(data_dir, proc) != postmaster)
    return unexpected(std::string("PostgreSQL has stopped during the fence"));
  return result;
}

// The fence holds only if the next WAL receiver looks up the primary's name.
Done follows_by_name(const std::string& data_dir, const std::string& primary) {
  const auto conf = read_file(data_dir + "/postgresql.conf");
  if (!conf)
    return unexpected(conf.error());
  if (!follows(*conf, primary))
    return unexpected(data_dir + "/postgresql.conf does not name " + primary +
                      " in primary_conninfo");
  return {};
}

}  // namespace

bool follows(const std::string& postgresql_conf, const std::string& host) {
  const std::size_t begin = postgresql_conf.rfind("\nprimary_conninfo = '");
  if (begin == std::string::npos)
    return false;
  const std::size_t value = postgresql_conf.find('\'', begin) + 1;
  const std::string parameters =
      " " + postgresql_conf.substr(value, postgresql_conf.find_first_of("'\n", value) - value) +
      " ";
  return parameters.find(" host=" + host + " ") != std::string::npos &&
         parameters.find(" hostaddr=") == std::string::npos;
}

void WalReceiver::end(const std::string& primary) {
  const std::string& data_dir = context_.settings.postgres_data_dir;
  if (const Done named = follows_by_name(data_dir, primary); !named)
    return context_.feed(supervisor::WalReceiverEnded{named.error()});
  const auto processes = wal_receivers(proc_, data_dir);
  if (!processes)
    return context_.feed(supervisor::WalReceiverEnded{processes.error()});
  for (const int process : *processes)
    ::kill(process, SIGTERM);
  wait(*processes, context_.now().boot + kEndsWithin);
}

void WalReceiver::wait(const std::vector<int>& processes, TimePoint until) {
  bool runs = false;
  for (const int process : processes)
    runs = runs || is_wal_receiver(proc_, process).value_or(true);
  if (!runs)
    return context_.feed(supervisor::WalReceiverEnded{});
  if (context_.now().boot >= until)
    return context_.feed(supervisor::WalReceiverEnded{"the WAL receiver has not ended within 2 s"});
  context_.later(kReceiverPoll, [this, processes, until] { wait(processes, until); });
}

}  // namespace fluxpg::daemon
