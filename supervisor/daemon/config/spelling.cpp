#include "supervisor/daemon/config/spelling.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <string_view>

#include "base/endpoint.hpp"
#include "base/text.hpp"
#include "discovery/node_list.hpp"

namespace fluxpg::daemon::spelling {

namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
constexpr std::string_view kNoBreakSpace = "\xC2\xA0";
constexpr std::string_view kBlanks[] = {" ",           "\t",          "\r", "\n", kByteOrderMark,
                                        kNoBreakSpace, "\xE2\x80\x8B"};
constexpr std::pair<std::string_view, std::string_view> kQuotes[] = {
    {"\"", "\""}, {"'", "'"}, {"“", "”"}, {"‘", "’"}};
constexpr std::pair<const char*, double> kMilliseconds[] = {
    {"ms|msec|msecs|millisecond|milliseconds", 1},
    {"s|sec|secs|second|seconds", 1e3},
    {"m|min|mins|minute|minutes", 60e3},
    {"h|hr|hrs|hour|hours", 3600e3},
    {"d|day|days", 86400e3},
    {"w|week|weeks", 604800e3}};
constexpr double kMostMilliseconds = 1e12;  // fits into a Duration

// For values that cannot contain " #".
std::string bare(const std::string& text) {
  std::string value = unquoted(text);
  for (const char* comment : {" #", "\t#"})
    value.resize(std::min(value.find(comment), value.size()));
  return unquoted(value);
}

std::string choice(const Row& row, const std::string& text) {
  std::string word = lower_case(text);
  if (is_one_of(word, row.choices))
    return word;
  if (word == "warn" && is_one_of("warning", row.choices))
    return "warning";
  const auto on = flag(word);
  if (!on || !is_one_of("off", row.choices))
    return text;
  const auto choices = words_of(row.choices, "|");
  return *on ? choices[choices.front() == "off" ? 1 : 0] : "off";
}

std::string list(const Row& row, const std::string& text) {
  std::vector<std::string> items;
  for (const std::string& word : words_of(text, ",; \t\r\n[]")) {
    std::string item = unquoted(word);
    if (row.kind == Kind::kNetworks && is_ipv4(item))
      item += "/32";
    if (const std::size_t scheme = item.find("://"); scheme != std::string::npos)
      item.replace(0, scheme, lower_case(item.substr(0, scheme)));
    if (!item.empty())
      items.push_back(item);
  }
  return items.empty() ? text : joined(items, ",");
}

}  // namespace

bool is_one_of(const std::string& word, const char* choices) {
  return std::ranges::count(words_of(choices, "|"), word) != 0;
}

std::string trimmed(const std::string& text) {
  std::string_view rest = text;
  for (std::size_t before = 0; before != rest.size();) {
    before = rest.size();
    for (const std::string_view blank : kBlanks) {
      if (rest.starts_with(blank))
        rest.remove_prefix(blank.size());
      if (rest.ends_with(blank))
        rest.remove_suffix(blank.size());
    }
  }
  return std::string(rest);
}

std::string unquoted(const std::string& text) {
  std::string value = trimmed(text);
  for (const auto& [open, close] : kQuotes) {
    if (value.starts_with(open) && value.find(close, open.size()) == value.size() - close.size())
      return unquoted(value.substr(open.size(), value.size() - open.size() - close.size()));
  }
  return value;
}

std::string without_line_end(std::string text) {
  text.resize(text.find_last_not_of("\r\n") + 1);
  return text;
}

std::string without_byte_order_mark(const std::string& text) {
  return text.substr(text.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0);
}

std::optional<bool> flag(const std::string& text) {
  if (is_one_of(lower_case(text), "true|t|yes|y|on|1|enable|enabled"))
    return true;
  if (is_one_of(lower_case(text), "false|f|no|n|off|0|disable|disabled"))
    return false;
  return std::nullopt;
}

std::optional<Duration> duration(const std::string& text) {
  double sum = 0;
  std::string rest = lower_case(text);
  do {
    const std::size_t digits = std::min(rest.find_first_not_of("0123456789."), rest.size());
    const std::size_t next = std::min(rest.find_first_of("0123456789", digits), rest.size());
    const std::string name = trimmed(rest.substr(digits, next - digits));
    const auto* unit = std::ranges::find_if(
        kMilliseconds, [&](const auto& each) { return is_one_of(name, each.first); });
    double number = 0;
    const auto read = std::from_chars(rest.data(), rest.data() + digits, number);
    const bool may_group_thousands = digits > 4 && rest[digits - 4] == '.' && number >= 1;
    if (read.ec != std::errc() || read.ptr != rest.data() + digits || may_group_thousands ||
        unit == std::end(kMilliseconds))
      return std::nullopt;
    sum += number * unit->second;
    rest.erase(0, next);
  } while (!rest.empty());
  if (sum > kMostMilliseconds)
    return std::nullopt;
  return milliseconds(std::llround(sum));
}

bool is_verbatim(const Row& row) {
  if (is_one_of(row.env, "IMPORT_FROM|ALERT_WEBHOOK"))
    return false;  // only a part of it is a secret
  return is_secret(row) || is_one_of(row.name, "postgres.database|postgres.user");
}

std::string clean(const Row& row, const std::string& text) {
  if (is_verbatim(row))
    return without_line_end(text);
  std::string value = bare(text);
  if (std::string_view(row.env) == "METRICS_PORT" && !flag(value).value_or(true))
    return "0";
  switch (row.kind) {
    case Kind::kName:
    case Kind::kPort:
    case Kind::kNumber:
    case Kind::kAddress:
      return value;
    case Kind::kDuration:
      if (const auto read = duration(value))
        return to_text(*read);
      return value;
    case Kind::kFlag:
      if (const auto on = flag(value))
        return *on ? "true" : "false";
      return value;
    case Kind::kChoice:
      return choice(row, value);
    case Kind::kUrl:
    case Kind::kNetworks:
      return list(row, value);
    case Kind::kNodes:
      return discovery::parse_nodes(text).transform(discovery::nodes_text).value_or(unquoted(text));
    case Kind::kPlaces:
      if (const auto on = flag(value))
        return *on ? supervisor::kOnClients : supervisor::kOnAnyNode;
      return joined(words_of(lower_case(value), "[], \t"), ",");
    // A valid path stays even with a blank at its end, because data may lie there.
    case Kind::kPath:
      return text.starts_with('/') && !has_control(text) ? text : unquoted(text);
    case Kind::kDay:
    case Kind::kText:
    case Kind::kPassword:
    case Kind::kSecrets:
      break;
  }
  return unquoted(text);
}

std::string ambiguity(const Row& row, const std::string& text) {
  if (row.kind == Kind::kChoice && flag(text))
    return "this setting is not a switch";
  if (row.kind != Kind::kDuration || duration(text))
    return "";
  if (duration(text + "s"))
    return "it has no unit";
  std::string plain = text;
  std::erase_if(plain, [](char c) { return c == ',' || c == '.'; });
  return duration(plain) ? "its number could have a fraction or thousands" : "";
}

}  // namespace fluxpg::daemon::spelling
