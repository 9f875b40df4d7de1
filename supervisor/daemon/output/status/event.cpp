#include "supervisor/daemon/output/status/event.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/input.hpp"

namespace fluxpg::daemon::timeline {

namespace {
constexpr std::int64_t kLatestMs = std::int64_t{1} << 43;  // in the year 2248
constexpr std::ptrdiff_t kMaxBrackets = 1000;  // the library writes nested values by recursion
}  // namespace

std::string event_line(const Event& event) {
  nlohmann::json json{{"at_ms", event.at_ms},
                      {"kind", event.kind},
                      {"level", event.level},
                      {"text", event.text},
                      {"key", event.key}};
  if (!event.node.empty())
    json["node"] = event.node;
  if (event.details != "{}")
    json["details"] = nlohmann::json::parse(event.details);
  if (event.unique)
    json["unique"] = true;
  if (event.hearsay)
    json["hearsay"] = true;
  if (event.draft)
    json["draft"] = true;
  return json.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
}

std::optional<Event> event_from(std::string_view line) {
  if (std::ranges::count_if(line, [](char c) { return c == '[' || c == '{'; }) > kMaxBrackets)
    return std::nullopt;
  const auto json = nlohmann::json::parse(line, nullptr, false);
  if (!json.is_object())
    return std::nullopt;
  try {
    const auto text = [&json](const char* field) { return json.at(field).get<std::string>(); };
    Event event{whole_number<std::int64_t>(json, "at_ms"),
                text("kind"),
                text("level"),
                json.value("node", ""),
                text("text"),
                text("key")};
    if (json.contains("details") && json.at("details").is_object())
      event.details = json.at("details").dump();
    event.unique = json.value("unique", false);
    event.hearsay = json.value("hearsay", false);
    event.draft = json.value("draft", false);
    if (event.at_ms < 0 || event.at_ms > kLatestMs)
      return std::nullopt;
    return event;
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

}  // namespace fluxpg::daemon::timeline
