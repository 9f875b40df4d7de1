#include "supervisor/daemon/config/postgres_settings.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <string_view>

#include "base/text.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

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
                                  "wal_log_hints"};

constexpr int kMostIncludeDepth = 10;  // as in PostgreSQL
constexpr const char* kNameCharacters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.";

// Reads the entries of one line. In a file, the rules of postgresql.conf hold: '=' is optional, '#'
// begins a comment, and a backslash between quotes is an escape. In both forms a comma separates
// entries.
class EntryScanner {
 public:
  EntryScanner(std::string_view line, bool of_file) : rest_(line), of_file_(of_file) {}

  // Moves to the next entry. False at the end of the line.
  bool more() {
    skip(" \t,");
    while (rest_.starts_with('#') && !of_file_) {
      take(rest_.find_first_of(",="));
      skip("= \t");
      if (rest_.starts_with('\''))
        quoted_value();
      take(rest_.find(','));
      skip(" \t,");
    }
    return !rest_.empty() && !rest_.starts_with('#');
  }

  Expected<std::pair<std::string, std::string>, std::string> entry() {
    const std::string shown =
        printable(std::string(rest_.substr(0, std::min<std::size_t>(rest_.find(','), 80))));
    const std::string name = lower_case(take(rest_.find_first_not_of(kNameCharacters)));
    const bool apart = !skip(" \t").empty() || rest_.starts_with('\'');
    const bool equals = !take(rest_.starts_with('=') ? 1 : 0).empty();
    skip(" \t");
    const bool has_value = equals || (of_file_ && apart && !at_end());
    const auto value = rest_.starts_with('\'')
                           ? quoted_value()
                           : spelling::trimmed(take(rest_.find_first_of(of_file_ ? ",'#" : ",'")));
    skip(" \t");
    if (name.empty() || !has_value || !value || !at_end())
      return unexpected(
          "\"" + shown +
          "\" is not valid: write NAME=VALUE, with single quotes around a value that has a comma");
    return std::pair(name, *value);
  }

 private:
  bool at_end() const { return rest_.empty() || rest_.starts_with(',') || rest_.starts_with('#'); }
  std::string skip(const char* characters) { return take(rest_.find_first_not_of(characters)); }
  std::string take(std::size_t size) {
    std::string taken(rest_.substr(0, size));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::optional<std::string> quoted_value() {
    std::string value;
    for (take(1); !rest_.empty();) {
      const std::string c = take(1);
      if (c == "'" && !rest_.starts_with('\''))
        return value;
      value += c == "'" ? take(1) : c == "\\" && of_file_ ? escaped() : c;
    }
    return std::nullopt;
  }

  std::string escaped() {
    const std::string octal =
        take(std::min<std::size_t>(rest_.substr(0, 3).find_first_not_of("01234567"), 3));
    if (!octal.empty())
      return {static_cast<char>(std::stoi(octal, nullptr, 8))};
    const std::string c = take(1);
    const std::size_t named = std::string_view("bfnrt").find_first_of(c);
    return named == std::string::npos ? c : std::string(1, "\b\f\n\r\t"[named]);
  }

  std::string_view rest_;
  bool of_file_;
};

Done add_setting(const std::string& name, std::string value, PostgresSettings& settings) {
  if (std::find(kNotForUsers.begin(), kNotForUsers.end(), name) != kNotForUsers.end())
    return unexpected(name + " is not allowed, because fluxpg sets it itself");
  if (name == "wal_level") {
    value = lower_case(value);
    if (value != "replica" && value != "logical")
      return unexpected(name + " must be replica or logical, because the standbys need that");
  }
  // Patroni would write it into a file that PostgreSQL cannot read.
  if (!is_utf8(value) || value.find_first_of("\r\n") != std::string::npos)
    return unexpected("the value of " + name + " must be one line of text in UTF-8");
  settings[name] = value;
  return {};
}

Done add_file(const std::filesystem::path& path, int depth, PostgresSettings& settings);

Done add_included(const std::string& directive, const std::filesystem::path& path, int depth,
                  PostgresSettings& settings) {
  std::error_code error;
  if (directive == "include_if_exists" && !std::filesystem::exists(path, error))
    return {};
  if (directive != "include_dir")
    return add_file(path, depth, settings);
  std::set<std::filesystem::path> files;
  error = try_each_entry(path, [&files](const DirectoryEntry& each) {
    std::error_code unreadable;  // add_file() names such a file
    if (each.path().extension() == ".conf" && !each.path().filename().string().starts_with('.') &&
        !each.is_directory(unreadable))
      files.insert(each.path());
  });
  if (error)
    return unexpected(path.string() + " cannot be read: " + error.message());
  for (const auto& file : files) {
    if (Done added = add_file(file, depth, settings); !added)
      return added;
  }
  return {};
}

// `path` is empty for the text of the variable.
Done add_lines(const std::string& text, const std::filesystem::path& path, int depth,
               PostgresSettings& settings) {
  const auto lines = words_of(text, "\r\n");
  for (const std::string& typed : lines) {
    const std::string line = spelling::trimmed(typed);
    for (EntryScanner scanner(line, !path.empty() || lines.size() > 1); scanner.more();) {
      const auto entry = scanner.entry();
      if (!entry)
        return unexpected((path.empty() ? "" : "in " + path.string() + ", ") + entry.error());
      const auto& [name, value] = *entry;
      const bool includes = !path.empty() && (name == "include" || name == "include_if_exists" ||
                                              name == "include_dir");
      Done added = includes ? add_included(name, path.parent_path() / value, depth + 1, settings)
                            : add_setting(name, value, settings);
      if (!added)
        return added;
    }
  }
  return {};
}

Done add_file(const std::filesystem::path& path, int depth, PostgresSettings& settings) {
  if (depth > kMostIncludeDepth)
    return unexpected(path.string() + " includes itself, or is included through too many files");
  const auto content = read_file(path.string());
  if (!content)
    return unexpected(content.error());
  if (content->find('\0') != std::string::npos)
    return unexpected(path.string() + " is not text in UTF-8");
  return add_lines(*content, path, depth, settings);
}

}  // namespace

Expected<PostgresSettings, std::string> postgres_settings(const std::string& text) {
  PostgresSettings settings;
  const Done read =
      text.starts_with('/') ? add_file(text, 0, settings) : add_lines(text, {}, 0, settings);
  if (!read)
    return unexpected(printable(read.error()));
  return settings;
}

}  // namespace fluxpg::daemon
