#include "supervisor/daemon/clients/database_setup.hpp"

#include <fluxpg/contract.h>
#include <locale.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kRoleAndDatabase = "POSTGRES_DB and POSTGRES_USER";
constexpr Duration kTakesAtMost = std::chrono::hours(24);  // a file may restore a large dump
// The watch looks once a second, and then asks the server before it tells the agent.
constexpr Duration kAgentKnowsChangeAfter = kSetupFilesRestFor + seconds(4);
constexpr std::size_t kMostContent = 1 << 20;  // of larger files, only the size is compared
constexpr std::streamoff kMostOutput = 1 << 16;
constexpr std::size_t kMostError = 300;
constexpr std::array kEndings{".sh", ".sql", ".sql.gz", ".sql.xz", ".sql.zst"};

bool is_setup_file(const std::string& name) {
  return std::ranges::any_of(kEndings, [&](const char* ending) { return name.ends_with(ending); });
}

// What the shell's * finds in the official image: no hidden files, and in the order of that image's
// locale, which puts a.sql before B.sql.
std::vector<std::string> names_in(const std::string& folder) {
  std::vector<std::string> names;
  each_entry(folder, [&names](const std::filesystem::path& file) {
    if (!file.filename().string().starts_with('.'))
      names.push_back(file.filename());
  });
  std::ranges::sort(names);
  if (names.size() < 2)
    return names;
  if (const locale_t english = ::newlocale(LC_COLLATE_MASK, "en_US.utf8", nullptr)) {
    std::ranges::stable_sort(names, [&](const auto& a, const auto& b) {
      return ::strcoll_l(a.c_str(), b.c_str(), english) < 0;
    });
    ::freelocale(english);
  }
  return names;
}

// `right` is S_IROTH or S_IXOTH.
bool postgres_may(const Settings& s, const std::string& path, mode_t right) {
  const auto account = user_named(s.patroni_user);
  struct stat file {};
  if (!account || ::stat(path.c_str(), &file) != 0)
    return true;
  const int shift = file.st_uid == account->id ? 6 : file.st_gid == account->group ? 3 : 0;
  return ((file.st_mode >> shift) & right) != 0;
}

std::string fingerprint_of_file(const Settings& s, const std::string& path) {
  std::error_code error;
  // Also fails for a pipe, which would block the daemon.
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  const std::string content =
      error || size > kMostContent ? "" : read_file(path, kMostContent).value_or("");
  std::ostringstream text;
  text << std::hex << std::hash<std::string>{}(content) << "-" << size;
  // A file that has failed for its permissions is corrected with chmod.
  if (!postgres_may(s, s.setup_dir, S_IXOTH) || !postgres_may(s, path, S_IROTH))
    text << "-unreadable";
  if (path.ends_with(".sh") && postgres_may(s, path, S_IXOTH))
    text << "-executable";
  return text.str();
}

bool is_error_of_postgres(const std::string& line) {
  return line.find("ERROR:") != std::string::npos || line.find("FATAL:") != std::string::npos;
}

std::string user(const Settings& s) {
  return s.user.empty() ? "postgres" : s.user;
}
std::string database(const Settings& s) {
  return s.database.empty() ? user(s) : s.database;
}

// The end of what was written after the first `skipped` bytes.
std::string end_of(const std::string& path, std::streamoff skipped) {
  std::ifstream file(path, std::ios::binary | std::ios::ate);
  const std::streamoff size = file.tellg();
  file.seekg(std::max(skipped, size - kMostOutput));
  std::ostringstream content;
  if (size > skipped)
    content << file.rdbuf();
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
  result.push_back("PG_MAJOR=" + std::to_string(running_major(s)));
  static constexpr std::array kNotPassedOn{"PATH=",
                                           "POSTGRES_SUPERUSER_PASSWORD=",
                                           "POSTGRES_REPLICATION_PASSWORD=",
                                           "CLUSTER_SECRET=",
                                           "IMPORT_FROM=",
                                           "POSTGRES_TLS_KEY="};
  const auto begins_alike = [](const std::string& one, const std::string& other) {
    return one.compare(0, one.find('=') + 1, other, 0, other.find('=') + 1) == 0;
  };
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string text = *variable;
    const auto same = [&](const std::string& set) { return begins_alike(set, text); };
    if (std::none_of(result.begin(), result.end(), same) &&
        std::none_of(kNotPassedOn.begin(), kNotPassedOn.end(), same))
      result.push_back(text);
  }
  return result;
}

}  // namespace

std::vector<supervisor::SetupStep> setup_steps(const Settings& settings) {
  std::vector<supervisor::SetupStep> steps;
  if (!settings.database.empty() || !settings.user.empty())
    steps.push_back({kRoleAndDatabase, "", true});
  for (const std::string& name : names_in(settings.setup_dir)) {
    if (is_setup_file(name))
      steps.push_back({name, fingerprint_of_file(settings, settings.setup_dir + "/" + name)});
  }
  return steps;
}

std::vector<std::string> ignored_setup_files(const Settings& settings) {
  std::vector<std::string> names = names_in(settings.setup_dir);
  std::erase_if(names, is_setup_file);
  return names;
}

std::string error_in(const std::string& output) {
  std::istringstream lines(output);
  std::string last;
  for (std::string line; std::getline(lines, line);) {
    if (line.empty())
      continue;
    last = line;
    if (is_error_of_postgres(line))
      break;
  }
  return last.substr(0, kMostError);
}

std::string setup_failure_in(const std::string& output) {
  std::string line = error_in(output);
  if (line.empty() || is_error_of_postgres(line))
    return line;
  // A script can fail without a word, and then its last line is about something else.
  return "it ended with an error, and its last output was: " + line;
}

std::vector<std::string> as_postgres(const Settings& s, std::vector<std::string> command) {
  if (::geteuid() == 0 && user_named(s.patroni_user))
    command.insert(command.begin(), {"setpriv", "--reuid=" + s.patroni_user,
                                     "--regid=" + s.patroni_user, "--init-groups"});
  return command;
}

std::string setup_fault(const Settings& s) {
  const std::string& database = s.database.empty() ? s.user : s.database;
  if (s.user == "replicator" || s.user == "rewind")
    return "POSTGRES_USER=" + s.user + " is not allowed, because replication uses this role";
  if (database == "template0" || database == "template1")
    return "POSTGRES_DB=" + database +
           " is not allowed, because PostgreSQL copies new databases from it";
  const bool own_role = !s.user.empty() && s.user != "postgres";
  return own_role && s.user_password.empty()
             ? "POSTGRES_PASSWORD is missing; it is the password of " + s.user
             : "";
}

void run_setup_step(const Context& context, const supervisor::RunSetupStep& step) {
  const Settings& s = context.settings;
  const auto end = [&context, name = step.name](const std::string& error) {
    context.feed(supervisor::SetupStepEnded{name, error});
  };
  const bool admits = step.name == supervisor::kAdmitClients;
  if (const std::string fault = setup_fault(s); !fault.empty() && !admits)
    return end(fault);
  std::vector<std::string> command = {s.setup_program};
  if (step.name != kRoleAndDatabase)
    command.push_back(admits ? "--open" : s.setup_dir + "/" + step.name);
  // The output of earlier steps stays, because it explains a failure.
  const std::string output = s.data_dir + "/setup.log";
  std::error_code missing;
  const std::uintmax_t size = std::filesystem::file_size(output, missing);
  const auto earlier = static_cast<std::streamoff>(missing ? 0 : size);
  const auto ended = [&context, end, output, earlier, before = setup_steps(s)](const Done& done) {
    const std::string said = done ? "" : setup_failure_in(end_of(output, earlier));
    const std::string error = done ? "" : said.empty() ? done.error() : said;
    if (setup_steps(context.settings) == before)
      return end(error);
    // A script may have filled in the next file. If the agent learnt of that only after the file
    // had failed, it would take the change for a correction, and run the file again.
    context.later(kAgentKnowsChangeAfter, [end, error] { end(error); });
  };
  run_child(context, {as_postgres(s, command), kTakesAtMost, environment(s), output}, ended);
}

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

}  // namespace fluxpg::daemon
