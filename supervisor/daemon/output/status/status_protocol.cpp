#include "supervisor/daemon/output/status/status_protocol.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "base/input.hpp"

namespace fluxpg::daemon {

namespace {

using nlohmann::json;

// Writes plain ASCII, because gossip messages must not contain control characters. An operator may
// have typed invalid UTF-8. It is replaced, because it would throw otherwise.
std::string line(const json& value) {
  return value.dump(-1, ' ', true, json::error_handler_t::replace) + "\n";
}

template <class T, class Read>
std::optional<T> parsed(const std::string& text, Read read) {
  const json value = json::parse(text, nullptr, false);
  if (!value.is_object())
    return std::nullopt;
  try {
    return read(value);
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

}  // namespace

bool only_reads(const StatusRequest& request) {
  static const std::set<std::string> kReads = {
      "status", "members", "matrix", "decisions", "metrics", "explain", "ca", "watch", "events"};
  return kReads.count(request.verb) > 0 || (request.verb == "recover" && request.args.empty());
}

std::string to_line(const StatusRequest& r) {
  return line({{"verb", r.verb},
               {"args", r.args},
               {"format", r.json ? "json" : "text"},
               {"width", r.width},
               {"color", r.color}});
}
std::string to_line(const StatusReply& r) {
  return line({{"exit", r.exit}, {"body", r.body}});
}

std::optional<StatusRequest> request_from_line(const std::string& text) {
  return parsed<StatusRequest>(text, [](const json& value) {
    StatusRequest r;
    r.verb = value.at("verb").get<std::string>();
    if (value.contains("args"))
      r.args = value.at("args").get<std::vector<std::string>>();
    r.json = value.value("format", "text") == "json";
    if (value.contains("width"))
      r.width = std::clamp<std::size_t>(whole_number<std::size_t>(value, "width"), 40, 400);
    r.color = value.value("color", false);
    return r;
  });
}

std::optional<StatusReply> reply_from_line(const std::string& text) {
  return parsed<StatusReply>(text, [](const json& value) {
    return StatusReply{whole_number<int>(value, "exit"), value.at("body").get<std::string>()};
  });
}

}  // namespace fluxpg::daemon
