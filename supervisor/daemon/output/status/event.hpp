// One entry of a node's journal, as it is stored and sent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace fluxpg::daemon::timeline {

// Kinds and levels are texts, so that those of a newer release pass through.
// docs/reference/monitoring.md lists them.
struct Event {
  std::int64_t at_ms = 0;  // unix time
  std::string kind;
  std::string level;  // "info", "warning" or "critical"
  std::string node;   // the name of the node that it is about; empty: the cluster
  std::string text;
  std::string key;             // equal on all nodes that see this happening
  std::string details = "{}";  // a JSON object
  bool unique = false;   // no other happening has this key; otherwise the time tells them apart
  bool hearsay = false;  // the node learned of it afterwards, so a witness knows better
  bool draft = false;    // the node still waits for details
  bool operator==(const Event&) const = default;
};

// One line of JSON in ASCII, without a line break.
std::string event_line(const Event& event);
// Ignores unknown fields. nullopt: the line is damaged.
std::optional<Event> event_from(std::string_view line);

}  // namespace fluxpg::daemon::timeline
