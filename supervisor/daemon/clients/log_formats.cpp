// The formats in which the programs of a node write their logs.
#include "supervisor/daemon/clients/log_formats.hpp"

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

namespace fluxpg::daemon::logs {

namespace {

constexpr std::size_t kTimeLength = 23;
constexpr std::size_t kLongestPrefix = 400;  // that log_line_prefix may produce

std::string leading_time(std::string_view line) {
  std::string result = "0000-00-00T00:00:00.000";
  if (line.size() < kTimeLength)
    return "";
  for (std::size_t i = 0; i < kTimeLength; ++i) {
    const bool digit = std::isdigit(static_cast<unsigned char>(line[i])) != 0;
    if (digit != (result[i] == '0'))
      return "";
    if (digit)
      result[i] = line[i];
  }
  return result;
}

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) != 0;
}

std::optional<Level> level_called(std::string word) {
  for (char& c : word)
    c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  if (is_one_of(word, {"LOG", "INFO", "NOTICE", "DEBUG", "DETAIL", "HINT", "CONTEXT", "STATEMENT",
                       "QUERY", "LOCATION"}))
    return Level::kInfo;
  if (is_one_of(word, {"WARN", "WARNING"}))
    return Level::kWarning;
  if (is_one_of(word, {"ERROR", "ERRO", "FATAL", "PANIC", "DPANIC", "ALERT", "CRIT", "CRITICAL"}))
    return Level::kError;
  return std::nullopt;
}

// The level begins at `from`, and `separator` stands between it and the text.
std::optional<Entry> read_from_level(const std::string& program, const std::string& line,
                                     std::size_t from, std::string_view separator) {
  const std::size_t end = line.find(separator, from);
  const auto level =
      end == std::string::npos ? std::nullopt : level_called(line.substr(from, end - from));
  if (!level)
    return std::nullopt;
  const std::string text = line.substr(end + separator.size());
  return Entry{program, *level, text, leading_time(line), {}, line.substr(from, end - from), text};
}

std::optional<Entry> read_etcd(const std::string& line) {
  if (line.starts_with(R"({"level":"info")"))
    return Entry{"etcd"};
  if (!line.starts_with(R"({"level":")"))
    return std::nullopt;
  const auto fields = nlohmann::json::parse(line, nullptr, false);
  const auto field = [&fields](const std::string& name) {
    return !fields.contains(name)     ? ""
           : fields[name].is_string() ? fields[name].get<std::string>()
                                      : fields[name].dump();
  };
  if (!fields.is_object())
    return Entry{"etcd", Level::kWarning, "a message is damaged or very long: see etcd.out.log"};
  Entry entry{"etcd", level_called(field("level")).value_or(Level::kWarning), field("msg"),
              leading_time(field("ts"))};
  entry.severity = field("level");
  entry.message = entry.text + (field("error").empty() ? "" : ": " + field("error"));
  for (const auto& item : fields.items()) {
    const std::string& name = item.key();
    const bool may_be_data = name.starts_with("request") || name.starts_with("response");
    if (may_be_data || is_one_of(name, {"level", "ts", "msg", "caller", "logger", "stacktrace",
                                        "local-member-id"}))
      continue;
    if (!field(name).empty())
      entry.text += "; " + name + "=" + field(name);
  }
  return entry;
}

// PostgreSQL reports much of what concerns the operator at the level LOG.
bool reports_fault(std::string_view text) {
  const bool quotes_statement = opens_with(
      text, {"LOG: statement", "LOG: duration", "LOG: execute", "LOG: AUDIT", "LOG: parameter"});
  return text.starts_with("LOG: ") && !quotes_statement &&
         mentions(text, {"was terminated by", "exited with exit code", " failed", "could not ",
                         "invalid value", "contains errors", "syntax error", "unrecognized ",
                         "not properly shut down", "too frequently", "invalidating obsolete",
                         "was not reloaded", "out of ", "due to replication timeout", "incorrect ",
                         "forked off", "abnormal"});
}

// Works with any log_line_prefix.
std::optional<Entry> read_postgres(const std::string& line) {
  const std::string_view prefix = std::string_view(line).substr(0, kLongestPrefix);
  for (std::size_t end = prefix.find(":  "); end != std::string::npos;
       end = prefix.find(":  ", end + 1)) {
    const std::size_t from =
        prefix.substr(0, end).find_last_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") + 1;
    auto entry = read_from_level("postgres", line, from, ":  ");
    if (!entry)
      continue;
    entry->text = entry->severity + ": " + entry->text;
    if (reports_fault(entry->text))
      entry->level = Level::kWarning;
    return entry;
  }
  return std::nullopt;
}

// Such as "pg_rewind: error: ...".
std::optional<Entry> read_tool(const std::string& line) {
  const std::size_t end = line.find_first_not_of("abcdefghijklmnopqrstuvwxyz_");
  if (end == 0 || end == std::string::npos || line.compare(end, 2, ": ") != 0)
    return std::nullopt;
  auto entry = read_from_level(line.substr(0, end), line, end + 2, ": ");
  if (entry && entry->level == Level::kInfo)
    entry->text = line.substr(end + 2);
  return entry;
}

std::optional<Entry> read_pgbackrest(const std::string& line) {
  const std::size_t from = line.starts_with("P0") ? line.find_first_not_of(' ', 3) : 0;
  auto entry = read_from_level("pgbackrest", line, from, ": ");
  return entry && !entry->text.starts_with(' ') &&
                 std::isupper(static_cast<unsigned char>(line[from + 1])) != 0
             ? entry
             : std::nullopt;
}

// Such as "[WARNING]  (22) : ...".
std::optional<Entry> read_haproxy(const std::string& line) {
  auto entry = read_from_level("haproxy", line, 1, "] ");
  if (entry && mentions(entry->text, {" : "}))
    entry->text.erase(0, entry->text.find(" : ") + 3);
  return entry;
}

}  // namespace

std::optional<Entry> read_head(const std::string& owner, const std::string& line) {
  if (line.starts_with('\t'))
    return std::nullopt;
  if (owner == "etcd")
    return read_etcd(line);
  if (owner == "haproxy")
    return read_haproxy(line);
  if (owner == "pgbouncer")
    return read_from_level(owner, line, line.find("] ") + 2, " ");
  if (owner == "supervisord")
    return read_from_level(owner, line, kTimeLength + 1, " ");
  if (auto entry = read_from_level(owner, line, kTimeLength + 1, ": ");
      entry && !entry->time.empty() && line[19] == ',')
    return entry;
  if (auto entry = read_tool(line))
    return entry;
  if (auto entry = read_pgbackrest(line))
    return entry;
  return read_postgres(line);
}

Entry read_plain(const std::string& owner, const std::string& line) {
  if (opens_with(line, {"Traceback ", "panic: ", "fatal error: "}))
    return {owner, Level::kError, line};
  // Also when all is well.
  const bool talks = owner == "patroni" || owner == "postgres" || owner == "haproxy";
  const bool complains =
      mentions(line, {"fail", "Fail", "error", "Error", "ERROR", "FATAL", "cannot", "Cannot",
                      "could not", "denied", "not found", "reached", "discarded", "leaves out",
                      "INCOMPLETE", "waits for the repository"});
  return {owner, !talks || complains ? Level::kWarning : Level::kInfo, line};
}

}  // namespace fluxpg::daemon::logs
