#include "supervisor/daemon/processes/settings_check.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>

#include "supervisor/daemon/platform/child.hpp"
#include "supervisor/daemon/processes/database_setup.hpp"

namespace fluxpg::runtime {

namespace {

constexpr Duration kCheckTakes = minutes(2);

// fluxpg and Patroni set these. Another value would cut this node off from the others or from its
// own Patroni.
constexpr std::array kNotForUsers{"archive_cleanup_command",
                                  "cluster_name",
                                  "config_file",
                                  "data_directory",
                                  "external_pid_file",
                                  "hba_file",
                                  "hot_standby",
                                  "ident_file",
                                  "listen_addresses",
                                  "port",
                                  "primary_conninfo",
                                  "primary_slot_name",
                                  "recovery_target_timeline",
                                  "restore_command",
                                  "synchronous_standby_names",
                                  "unix_socket_directories",
                                  "wal_level",
                                  "wal_log_hints"};

std::string trimmed(const std::string& text) {
  const auto first = text.find_first_not_of(" \t\r");
  return first == std::string::npos ? "" : text.substr(first, text.find_last_not_of(" \t\r") - first + 1);
}

// Splits at commas and line ends, but not inside single quotes.
std::vector<std::string> entries(const std::string& text) {
  std::vector<std::string> result(1);
  bool quoted = false;
  for (const char c : text) {
    if (c == '\'') quoted = !quoted;
    if (!quoted && (c == ',' || c == '\n')) {
      result.emplace_back();
    } else {
      result.back() += c;
    }
  }
  return result;
}

}  // namespace

Expected<PostgresSettings, std::string> postgres_settings(const std::string& text) {
  if (!text.empty() && text.front() == '/') {
    const auto content = read_file(text);
    if (!content) return unexpected(content.error());
    return postgres_settings("\n" + *content);
  }
  PostgresSettings result;
  for (const std::string& entry : entries(text)) {
    const std::string line = trimmed(entry);
    if (line.empty() || line.front() == '#') continue;
    const std::size_t equals = line.find('=');
    std::string name = trimmed(line.substr(0, equals));
    std::transform(name.begin(), name.end(), name.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    std::string value = equals == std::string::npos ? "" : trimmed(line.substr(equals + 1));
    if (value.size() > 1 && value.front() == '\'' && value.back() == '\'') value = value.substr(1, value.size() - 2);
    const bool named = !name.empty() && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_.") == std::string::npos;
    if (!named || equals == std::string::npos || value.find('\'') != std::string::npos)
      return unexpected("\"" + line + "\" is not valid: write NAME=VALUE, with single quotes around a value that has a comma");
    if (std::find(kNotForUsers.begin(), kNotForUsers.end(), name) != kNotForUsers.end())
      return unexpected(name + " is not allowed, because fluxpg sets it itself");
    result[name] = value;
  }
  return result;
}

void SettingsCheck::start() {
  const Settings& s = context_.settings;
  const auto wanted = postgres_settings(s.postgres_settings);
  if (!wanted) return end(wanted.error());
  if (wanted->empty()) return end("");
  std::vector<std::string> command = as_postgres(s, {s.postgres_check_program, s.postgres_bin_dir});
  for (const auto& [name, value] : *wanted) command.push_back(name + "=" + value);
  const std::string output = s.data_dir + "/settings-check.log";
  std::error_code ignored;
  std::filesystem::remove(output, ignored);
  run_child(context_, {command, output, kCheckTakes, {"LANG=C.UTF-8"}}, [this, output](const Done& done) {
    if (done) return end("");
    const std::string error = error_in(read_file(output).value_or(""));
    end(error.empty() ? done.error() : error);
  });
}

void SettingsCheck::end(const std::string& error) { context_.feed(supervisor::PostgresSettingsChecked{error}); }

}  // namespace fluxpg::runtime
