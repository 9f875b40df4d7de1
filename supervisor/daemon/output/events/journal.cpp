#include "supervisor/daemon/output/events/journal.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "base/search.hpp"

namespace fluxpg::daemon::events {

namespace {
constexpr int kJournalFormat = 1;  // new fields and kinds need no new format
}  // namespace

Journal::Entry Journal::entry(const timeline::Event& event) {
  return {event.at_ms, event.kind, event.unique ? event.key : "", timeline::event_line(event),
          event.draft, true};
}

bool Journal::add(const timeline::Event& event) {
  return insert(entry(event));
}

bool Journal::insert(Entry added) {
  Entry* known = find_where(entries_, [&added](const Entry& old) {
    return !old.unique_key.empty() && old.unique_key == added.unique_key;
  });
  if (known != nullptr && (!known->draft || known->line == added.line))
    return false;
  if (known == nullptr)
    known = &entries_.emplace_back();
  bytes_ = bytes_ + added.line.size() - known->line.size();
  *known = std::move(added);
  // The kind that takes most room gives way, so that a flapping link does not push out last month's
  // failover.
  while (bytes_ > kMaxBytes) {
    std::map<std::string_view, std::size_t> room;
    for (const Entry& one : entries_)
      room[one.kind] += one.line.size();
    const std::string kind(
        std::ranges::max_element(room, {}, [](const auto& taken) { return taken.second; })->first);
    const auto oldest = std::ranges::find(entries_, kind, &Entry::kind);
    bytes_ -= oldest->line.size();
    entries_.erase(oldest);
  }
  return true;
}

void Journal::shift(std::int64_t ms) {
  for (Entry& one : entries_) {
    auto event = one.of_this_run ? timeline::event_from(one.line) : std::nullopt;
    if (!event)
      continue;
    event->at_ms += ms;
    bytes_ -= one.line.size();
    one = entry(*event);
    bytes_ += one.line.size();
  }
}

std::string Journal::lines_since(std::int64_t at_ms) const {
  std::string text;
  for (const Entry& one : entries_) {
    if (one.at_ms >= at_ms)
      text.append(one.line).append("\n");
  }
  return text;
}

std::string Journal::stored() const {
  return nlohmann::json{{"format", kJournalFormat}}.dump() + "\n" + lines_since(0);
}

Journal::Loaded Journal::load(const std::string& stored) {
  const auto head = nlohmann::json::parse(
      stored.substr(0, std::min<std::size_t>(stored.find('\n'), 1000)), nullptr, false);
  const bool has_head = head.contains("format") && head.at("format").is_number();
  if (has_head && head.at("format").get<double>() > kJournalFormat)
    return {true};
  std::vector<Entry> recent = std::exchange(entries_, {});
  bytes_ = 0;
  Loaded loaded;
  std::istringstream lines(stored);
  std::string line;
  if (has_head)
    std::getline(lines, line);
  while (std::getline(lines, line)) {
    const auto event = timeline::event_from(line);
    if (event)
      insert({event->at_ms, event->kind, event->unique ? event->key : "", line});
    if (!event)
      ++loaded.damaged_lines;
  }
  for (Entry& one : recent)
    insert(std::move(one));
  return loaded;
}

}  // namespace fluxpg::daemon::events
