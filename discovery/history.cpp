#include "discovery/history.hpp"

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>

namespace fluxpg::discovery {

namespace {

using nlohmann::json;

constexpr std::uint64_t kLatestTimestamp = 7'000'000'000'000;  // later ones would overflow

// Null if it is missing.
const json& field_of(const json& object, const char* name) {
  static const json kNull;
  const auto found = object.find(name);
  return found == object.end() ? kNull : *found;
}

std::string string_of(const json& value) {
  return value.is_string() ? value.get<std::string>() : "";
}

void add_variables(const json& specification, std::vector<std::string>& variables) {
  const auto add = [&variables](const json& list) {
    for (const json& variable : list)
      variables.push_back(string_of(variable));
  };
  add(field_of(specification, "enviromentParameters"));  // so spelt before there were components
  for (const json& component : field_of(specification, "compose"))
    add(field_of(component, "environmentParameters"));
}

// An app that has expired can be registered again. Its name may also go to another owner, whose app
// is a new one.
std::optional<WallPoint> first_registration(const json& messages) {
  std::map<std::uint64_t, std::string> owners;  // by the time of the registration
  for (const json& message : messages) {
    const json& timestamp = field_of(message, "timestamp");
    const bool has_time = timestamp.is_number_unsigned() && timestamp <= kLatestTimestamp;
    if (has_time && string_of(field_of(message, "type")).ends_with("appregister"))
      owners[timestamp] = string_of(field_of(field_of(message, "appSpecifications"), "owner"));
  }
  for (const auto& [timestamp, owner] : owners) {
    if (owner == owners.rbegin()->second)
      return wall_from_unix_ms(static_cast<std::int64_t>(timestamp));
  }
  return std::nullopt;
}

}  // namespace

Specification read_specification(const std::string& answer) {
  const json parsed = json::parse(answer, nullptr, false);
  const json& data = field_of(parsed, "data");
  Specification result;
  if (field_of(parsed, "status") == "success")
    result.name = string_of(field_of(data, "name"));
  add_variables(data, result.variables);
  return result;
}

History read_history(const std::string& answer) {
  const json parsed = json::parse(answer, nullptr, false);
  const json& messages = field_of(parsed, "data");
  History result{first_registration(messages), {}};
  for (const json& message : messages)
    add_variables(field_of(message, "appSpecifications"), result.variables);
  return result;
}

}  // namespace fluxpg::discovery
