#include "supervisor/daemon/postgres/database_setup.hpp"

#include <fluxpg/contract.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/postgres/patroni_config.hpp"

namespace fluxpg::runtime {

namespace {

constexpr const char* kRoleAndDatabase = "POSTGRES_DB and POSTGRES_USER";
constexpr Duration kTakesAtMost = std::chrono::hours(24);  // a file may restore a large dump
constexpr std::size_t kMostContent = 1 << 20;              // of larger files, only the size is compared
constexpr std::streamoff kMostOutput = 1 << 16;
constexpr std::size_t kMostError = 300;

bool ends_with(const std::string& text, const std::string& end) {
  return text.size() > end.size() && text.compare(text.size() - end.size(), end.size(), end) == 0;
}

std::string user(const Settings& s) { return s.user.empty() ? "postgres" : s.user; }
std::string database(const Settings& s) { return s.database.empty() ? user(s) : s.database; }

std::string end_of(const std::string& path) {
  std::ifstream file(path, std::ios::binary | std::ios::ate);
  const std::streamoff size = file.tellg();
  file.seekg(std::max(std::streamoff{0}, size - kMostOutput));
  std::ostringstream content;
  if (size > 0) content << file.rdbuf();
  return content.str();
}

// The environment that scripts for the official PostgreSQL image expect. Secrets of the cluster are
// not passed on.
std::vector<std::string> environment(const Settings& s) {
  const std::string password = user(s) == "postgres" ? s.superuser_password : s.user_password;
  std::vector<std::string> result = {"POSTGRES_USER=" + user(s),
                                     "POSTGRES_DB=" + database(s),
                                     "POSTGRES_PASSWORD=" + password,
                                     "PGUSER=" + user(s),
                                     "PGDATABASE=" + database(s),
                                     "PGPASSWORD=" + password,
                                     std::string("PGHOST=") + FLUXPG_POSTGRES_RUN,
                                     std::string("HOME=") + FLUXPG_POSTGRES_HOME,
                                     "PGPORT=" + std::to_string(s.ports.postgres)};
  result.push_back("PGDATA=" + s.postgres_data_dir);
  static constexpr std::array kNotPassedOn{
      "PATH=", "POSTGRES_SUPERUSER_PASSWORD=", "POSTGRES_REPLICATION_PASSWORD=", "CLUSTER_SECRET=", "IMPORT_FROM=", "POSTGRES_TLS_KEY="};
  const auto begins_alike = [](const std::string& one, const std::string& other) {
    return one.compare(0, one.find('=') + 1, other, 0, other.find('=') + 1) == 0;
  };
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string text = *variable;
    const auto same = [&](const std::string& set) { return begins_alike(set, text); };
    if (std::none_of(result.begin(), result.end(), same) && std::none_of(kNotPassedOn.begin(), kNotPassedOn.end(), same))
      result.push_back(text);
  }
  return result;
}

}  // namespace

std::vector<supervisor::SetupStep> setup_steps(const Settings& settings) {
  std::vector<supervisor::SetupStep> steps;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(settings.setup_dir, error)) {
    const std::string name = entry.path().filename().string();
    if (!ends_with(name, ".sh") && !ends_with(name, ".sql") && !ends_with(name, ".sql.gz")) continue;
    std::ostringstream content;
    content << std::hex << std::hash<std::string>{}(read_file(entry.path().string(), kMostContent).value_or("")) << "-"
            << entry.file_size(error);
    steps.push_back({name, content.str()});
  }
  std::sort(steps.begin(), steps.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  if (!settings.database.empty() || !settings.user.empty()) steps.insert(steps.begin(), {kRoleAndDatabase, "", true});
  return steps;
}

std::string error_in(const std::string& output) {
  std::istringstream lines(output);
  std::string last;
  for (std::string line; std::getline(lines, line);) {
    if (line.empty()) continue;
    last = line;
    if (line.find("ERROR:") != std::string::npos || line.find("FATAL:") != std::string::npos) break;
  }
  return last.substr(0, kMostError);
}

std::vector<std::string> as_postgres(const Settings& s, std::vector<std::string> command) {
  if (::geteuid() == 0 && ::getpwnam(s.patroni_user.c_str()) != nullptr)
    command.insert(command.begin(), {"setpriv", "--reuid=" + s.patroni_user, "--regid=" + s.patroni_user, "--init-groups"});
  return command;
}

void run_setup_step(const Context& context, const supervisor::RunSetupStep& step) {
  const Settings& s = context.settings;
  const auto end = [&context, name = step.name](const std::string& error) { context.feed(supervisor::SetupStepEnded{name, error}); };
  if (const std::string fault = setup_fault(s); !fault.empty()) return end(fault);
  std::vector<std::string> command = {s.setup_program};
  if (step.name != kRoleAndDatabase) command.push_back(s.setup_dir + "/" + step.name);
  const std::string output = s.data_dir + "/setup.log";
  std::error_code ignored;
  std::filesystem::remove(output, ignored);
  run_child(context, {as_postgres(s, command), output, kTakesAtMost, environment(s)}, [end, output](const Done& done) {
    const std::string error = done ? "" : error_in(end_of(output));
    end(done ? "" : error.empty() ? done.error() : error);
  });
}

}  // namespace fluxpg::runtime
