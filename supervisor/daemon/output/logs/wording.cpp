// Makes a message fit for a log that more people read than the files in the container.
#include <cctype>

#include "base/text.hpp"
#include "supervisor/daemon/output/logs/entry.hpp"

namespace fluxpg::daemon::logs {

namespace {

constexpr std::size_t kLongestShownLine = 1000;
constexpr std::size_t kNowhere = std::string::npos;

// The end of a password depends on the quoting of each language. So these two find only a
// beginning, and all after it is dropped.
std::size_t start_of_password(const std::string& line) {
  const std::string text = lower_case(line);
  std::size_t first = text.find("scram-sha-256$");
  for (const std::string_view name :
       {"password", "secret", "-pass", "authorization", "credential", "security-token"}) {
    for (std::size_t at = text.find(name); at < first; at = text.find(name, at + 1)) {
      const std::size_t next = text.find_first_not_of(" \"", at + name.size());
      if (next != kNowhere && mentions("=:'$", {text.substr(next, 1)}))
        first = at + name.size();
    }
  }
  const std::size_t url = text.find("://");
  return url != kNowhere && text.find('@', url) != kNowhere ? std::min(first, url + 3) : first;
}

std::size_t start_of_sql_value(const std::string& line) {
  constexpr std::string_view kWord = "password";
  std::size_t at = line.find_first_of("'$");
  while (at != kNowhere && line[at] == '$' &&
         std::isdigit(static_cast<unsigned char>(line[at + 1])) != 0)
    at = line.find_first_of("'$", at + 1);
  const std::size_t word = lower_case(line).find(kWord);
  return word < at ? word + kWord.size() : at;
}

// Where a syntax error repeats a part of its statement.
std::size_t start_of_quoted_token(const Entry& entry) {
  constexpr std::string_view kNear = " at or near";
  const std::size_t at = entry.text.find(kNear);
  const auto delicate = [](const std::string& line) {
    return mentions(lower_case(line), {"passw", " role ", " user "});
  };
  if (at == kNowhere ||
      (start_of_sql_value(entry.text) == kNowhere && std::ranges::none_of(entry.further, delicate)))
    return kNowhere;
  return at + kNear.size();
}

void make_printable(std::string& line) {
  if (line.size() > kLongestShownLine) {
    std::size_t end = kLongestShownLine;
    while (end > 0 && (line[end] & 0xC0) == 0x80)
      --end;  // not inside a character
    line.replace(end, kNowhere, " ...");
  }
  std::ranges::replace_if(
      line, [](char c) { return std::iscntrl(static_cast<unsigned char>(c)) != 0; }, ' ');
}

}  // namespace

Entry censored(Entry entry, const std::vector<std::string>& secrets) {
  bool cut = false;
  const auto clean = [&](std::string line, std::size_t from) {
    // Known secrets go first, because a cut inside one would leave its beginning.
    if (const std::string struck = without_secrets(line, secrets); struck != line) {
      if (from != kNowhere)
        from = std::min(from, struck.find("***"));
      line = struck;
    }
    from = std::min(from, start_of_password(line));
    cut = from != kNowhere;
    if (cut)
      line.replace(from, kNowhere, from > 0 && line[from - 1] == ' ' ? "***" : " ***");
    make_printable(line);
    return line;
  };
  entry.text = clean(entry.text, start_of_quoted_token(entry));
  std::vector<std::string> kept;
  bool sql = false;
  for (const std::string& line : entry.further) {
    const bool same_field = line.starts_with('\t');
    if (same_field && cut)
      continue;
    sql = (sql && same_field) || mentions(line, {"STATEMENT: ", "QUERY: ", "CONTEXT: ",
                                                 "was running: ", "DETAIL: Process ", "LINE "});
    kept.push_back(clean(line, sql ? start_of_sql_value(line) : kNowhere));
  }
  if (entry.text.empty() && !kept.empty())
    entry.text = kept.back();  // Patroni logs some exceptions without a word
  entry.further = std::move(kept);
  return entry;
}

std::vector<std::string> to_lines(const Entry& entry, const std::string& now) {
  const std::string prefix = (entry.time.empty() ? now : entry.time) +
                             (entry.level == Level::kError ? " error " : " warning ") +
                             entry.program + ": ";
  std::vector<std::string> lines = {prefix + entry.text};
  for (const std::string& line : entry.further)
    lines.push_back(prefix + "  " + line);
  return lines;
}

}  // namespace fluxpg::daemon::logs
