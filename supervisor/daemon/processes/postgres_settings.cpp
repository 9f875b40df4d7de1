#include "supervisor/daemon/processes/postgres_settings.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <vector>

#include "base/input.hpp"
#include "supervisor/daemon/platform/files.hpp"

namespace fluxpg::runtime {

namespace {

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
      return unexpected("\"" + as_one_line(line) + "\" is not valid: write NAME=VALUE, with single quotes around a value that has a comma");
    if (std::find(kNotForUsers.begin(), kNotForUsers.end(), name) != kNotForUsers.end())
      return unexpected(name + " is not allowed, because fluxpg sets it itself");
    result[name] = value;
  }
  return result;
}

}  // namespace fluxpg::runtime
