// Converts a setting from text and back, and says which values are allowed.
#include <algorithm>
#include <cctype>
#include <functional>
#include <ranges>
#include <utility>

#include "base/endpoint.hpp"
#include "base/ids.hpp"
#include "base/text.hpp"
#include "discovery/node_list.hpp"
#include "discovery/parse.hpp"
#include "supervisor/daemon/config/config_table.hpp"
#include "supervisor/daemon/config/spelling.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kShortestSecret = 16;

// Unlike words_of(), it keeps the empty ones.
std::vector<std::string> items_of(const std::string& list) {
  return list | std::views::split(',') | std::ranges::to<std::vector<std::string>>();
}

bool has_only_alphanumerics_or(std::string_view others, std::string_view text) {
  return std::ranges::all_of(text, [others](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || others.contains(c);
  });
}

bool is_name(const std::string& text) {
  return !text.empty() && text.size() <= 64 && has_only_alphanumerics_or("_-", text);
}

bool is_url(const std::string& text) {
  if (!opens_with(text, {"http://", "https://"}) || text.size() > 400)
    return false;
  const std::string rest = text.substr(text.find("//") + 2);
  return !rest.empty() && !opens_with(rest, {"/", ":"}) &&
         has_only_alphanumerics_or("-._~:/%", rest);
}

// True for a text such as "198.18.0.0/15".
bool is_network(const std::string& text) {
  const auto [address, size] = cut_at(text, '/');
  const auto bits = number_from_decimal(size);
  return is_ipv4(address) && bits && *bits <= 32;
}

bool is_places(const std::string& text) {
  const auto is_node = [](const std::string& entry) {
    return is_ipv4(entry) || (is_name(entry) && entry.starts_with("node-"));
  };
  return text == supervisor::kOnClients || text == supervisor::kOnAnyNode ||
         std::ranges::all_of(items_of(text), is_node);
}

// What a setting needs, in words and as a test. Numbers, durations and flags have no test of their
// text, because Setter reads them.
struct Demand {
  std::string words;
  std::function<bool(const std::string&)> is_met = {};
};

Demand demand_of(const Row& row) {
  using Text = const std::string&;
  const auto is_line = [](Text text) { return !has_control(text); };
  const auto is_lines = [](Text text) {
    return std::ranges::none_of(words_of(text, "\t\r\n"), has_control);
  };
  const bool has_lines = std::string_view(row.name) == "postgres.settings";
  switch (row.kind) {
    case Kind::kName:
      return {"1 to 64 letters, digits, '-' or '_' are needed", is_name};
    case Kind::kPort:
      return {"a port from 1 to 65535 is needed"};
    case Kind::kNumber:
      return {"a whole number from " + std::to_string(row.least) + " to " +
              std::to_string(row.most) + " is needed"};
    case Kind::kDuration:
      return {"a duration from " + to_text(Duration(row.least)) + " to " +
              to_text(Duration(row.most)) + ", such as 500ms, 15s, 10m or 2h, is needed"};
    case Kind::kFlag:
      return {"true or false is needed"};
    case Kind::kChoice:
      return {joined(words_of(row.choices, "|"), " or ") + " is needed",
              [&row](Text text) { return spelling::is_one_of(text, row.choices); }};
    case Kind::kAddress:
      return {"an IPv4 address such as 198.18.0.11 is needed",
              [](Text text) { return is_ipv4(text) && text != "0.0.0.0"; }};
    case Kind::kDay:
      return {"a day such as 2026-12-24 is needed",
              [](Text text) { return end_of_day(text).has_value(); }};
    case Kind::kPath:
      return {"an absolute path is needed",
              [](Text text) { return text.starts_with('/') && !has_control(text); }};
    case Kind::kUrl:
      return {"http:// or https:// URLs without a query are needed", is_url};
    case Kind::kText:
    case Kind::kPassword:
      return {"printable characters are needed", has_lines ? +is_lines : +is_line};
    case Kind::kSecrets:
      return {"at least " + std::to_string(kShortestSecret) + " printable characters are needed",
              is_line};
    case Kind::kNetworks:
      return {"networks such as 198.18.0.0/15 are needed, with commas between them", is_network};
    case Kind::kNodes:
      return {"IPv4 addresses or host names are needed",
              [](Text text) { return discovery::parse_nodes(text).has_value(); }};
    case Kind::kPlaces:
      return {
          "clients, off, or nodes such as node-198-18-0-11 or 198.18.0.11 with commas between "
          "them are needed",
          is_places};
  }
  std::unreachable();
}

// Writes the text to the field. There is one function for each type of field.
struct Setter {
  const Row& row;
  const std::string& text;

  bool operator()(std::string& field) const {
    if (!demand_of(row).is_met(text))
      return false;
    field = text;
    return true;
  }
  bool operator()(std::vector<std::string>& field) const {
    auto parts = items_of(text);
    for (auto& part : parts) {
      while (row.kind == Kind::kUrl && !part.empty() && part.back() == '/')
        part.pop_back();
      if (part.empty() || !demand_of(row).is_met(part))
        return false;
    }
    // One long secret is enough. While an operator replaces a short secret, both are in the list.
    const auto is_long = [](const std::string& part) { return part.size() >= kShortestSecret; };
    if (row.kind == Kind::kSecrets && std::none_of(parts.begin(), parts.end(), is_long))
      return false;
    field = std::move(parts);
    return true;
  }
  bool operator()(bool& field) const {
    if (text != "true" && text != "false")
      return false;
    field = text == "true";
    return true;
  }
  bool operator()(Duration& field) const {
    const auto value = spelling::duration(text);
    if (!value || value->count() < row.least || value->count() > row.most)
      return false;
    field = *value;
    return true;
  }
  template <class Number>
  bool operator()(Number& field) const {
    const auto value = number_from_decimal(text);
    if (!value || *value > static_cast<std::uint64_t>(row.most) ||
        *value < static_cast<std::uint64_t>(row.least))
      return false;
    field = static_cast<Number>(*value);
    return true;
  }
};

struct Getter {
  std::string operator()(const std::string& field) const { return field; }
  std::string operator()(const std::vector<std::string>& field) const { return joined(field, ","); }
  std::string operator()(bool field) const { return field ? "true" : "false"; }
  std::string operator()(const Duration& field) const { return to_text(field); }
  template <class Number>
  std::string operator()(Number field) const {
    return std::to_string(field);
  }
};

struct Unit {
  const char* name;
  std::int64_t size;
};
constexpr Unit kUnits[] = {
    {"h", 3'600'000'000'000}, {"m", 60'000'000'000}, {"s", 1'000'000'000}, {"ms", 1'000'000}};

}  // namespace

std::string to_text(Duration duration) {
  if (duration.count() == 0)
    return "0s";
  for (const Unit& unit : kUnits) {
    if (duration.count() % unit.size == 0)
      return std::to_string(duration.count() / unit.size) + unit.name;
  }
  return std::to_string(to_ms(duration)) + "ms";
}

std::optional<WallPoint> end_of_day(const std::string& day) {
  const auto begin = discovery::date_from_text(day + "T00:00:00Z");
  return begin ? std::optional(*begin + std::chrono::hours(24)) : std::nullopt;
}

std::string allowed(const Row& row) {
  return demand_of(row).words;
}

bool set(Settings& settings, const Row& row, const std::string& text) {
  if (text.empty())
    return false;
  return std::visit([&](auto at) { return Setter{row, text}(at(settings)); }, row.field);
}

std::string get(const Settings& settings, const Row& row) {
  Settings copy = settings;  // the functions in the table need a mutable object
  return std::visit([&](auto at) { return Getter{}(at(copy)); }, row.field);
}

}  // namespace fluxpg::daemon
