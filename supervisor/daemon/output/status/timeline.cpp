#include "supervisor/daemon/output/status/timeline.hpp"

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <sstream>
#include <tuple>

#include "base/input.hpp"
#include "base/search.hpp"
#include "base/text.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::daemon::timeline {

namespace {

// A smaller difference of clocks may be the time that the reply took.
constexpr std::int64_t kTravelMs = 3000;
constexpr std::size_t kMaxSources = 128;
constexpr std::size_t kKindColumns = 12;

auto worth(const Event& event) {
  return std::tuple(!event.hearsay, !event.draft, event.details.size());
}

void join(Happening& known, const Event& event, const std::string& node) {
  const bool earlier =
      std::pair(event.hearsay, event.at_ms) < std::pair(known.event.hearsay, known.event.at_ms);
  const bool plausible = known.event.hearsay || known.event.at_ms - event.at_ms <= kSameWithinMs;
  const std::int64_t at_ms = earlier && plausible ? event.at_ms : known.event.at_ms;
  if (worth(event) > worth(known.event))
    known.event = event;
  known.event.at_ms = at_ms;
  known.seen_by.insert(std::ranges::upper_bound(known.seen_by, node), node);
}

// Adds one node's events to the happenings with the same key. The closest pairs go first, because a
// node may have missed a repetition.
void merge(std::vector<Happening>& known, const std::vector<Event>& events, const std::string& node,
           std::int64_t ahead_ms) {
  std::vector<std::tuple<std::int64_t, std::size_t, std::size_t, std::int64_t>> pairs;
  for (std::size_t e = 0; e < events.size(); ++e) {
    for (std::size_t h = 0; h < known.size(); ++h) {
      // The node's clock may still have been right at that time.
      for (const std::int64_t at_ms : {events[e].at_ms - ahead_ms, events[e].at_ms}) {
        const std::int64_t apart = std::abs(at_ms - known[h].event.at_ms);
        const std::int64_t doubt = at_ms == events[e].at_ms - ahead_ms ? 0 : kSameWithinMs;
        if (events[e].unique || apart <= kSameWithinMs)
          pairs.emplace_back(apart + doubt, e, h, at_ms);
      }
    }
  }
  std::ranges::sort(pairs);
  std::vector<bool> joined(events.size());
  for (const auto& [apart, e, h, at_ms] : pairs) {
    if (joined[e] || contains(known[h].seen_by, node))
      continue;
    joined[e] = true;
    Event event = events[e];
    event.at_ms = at_ms;
    join(known[h], event, node);
  }
  for (std::size_t e = 0; e < events.size(); ++e) {
    if (joined[e])
      continue;
    known.push_back({events[e], {node}});
    known.back().event.at_ms -= ahead_ms;
  }
}

}  // namespace

std::string reply_head(const std::string& node, const std::string& revision, std::int64_t now_ms) {
  return nlohmann::json{{"node", node}, {"revision", revision}, {"now_ms", now_ms}}.dump() + "\n";
}

daemon::StatusRequest Timeline::request() const {
  daemon::StatusRequest request{"events", {std::to_string(to_ms(since_) / 1000)}};
  for (const auto& [node, source] : sources_)
    request.args.push_back(source.revision);
  return request;
}

bool Timeline::take(const daemon::StatusReply& reply, std::int64_t now_ms) {
  std::istringstream lines(reply.body);
  std::string line, node, revision;
  std::int64_t ahead_ms = 0;
  if (reply.exit != 0 || !std::getline(lines, line))
    return false;
  try {
    const auto head = nlohmann::json::parse(line);
    node = plain_text(head.at("node").get<std::string>(), 64);
    revision = plain_text(head.at("revision").get<std::string>(), 16);
    ahead_ms = std::clamp<std::int64_t>(whole_number<std::int64_t>(head, "now_ms"), 0,
                                        to_ms(Duration::max())) -
               now_ms;
  } catch (const std::exception&) {
    return false;
  }
  if (sources_.size() >= kMaxSources && !sources_.contains(node))
    sources_.erase(std::ranges::min_element(
        sources_, {}, [](const auto& entry) { return entry.second.heard_ms; }));
  Source& source = sources_[node];
  source.heard_ms = now_ms;
  if (std::abs(ahead_ms - source.ahead_ms) > kTravelMs)
    source.ahead_ms = ahead_ms;
  if (std::abs(ahead_ms) <= kTravelMs)
    source.ahead_ms = 0;
  if (source.revision == revision)
    return true;
  source.revision = revision;
  source.events.clear();
  while (std::getline(lines, line)) {
    if (auto event = event_from(line))
      source.events.push_back(std::move(*event));
  }
  return true;
}

std::vector<Happening> Timeline::happenings() const {
  std::vector<std::pair<std::int64_t, std::string>> best_clock_first;
  std::int64_t now_ms = 0;
  for (const auto& [node, source] : sources_) {
    best_clock_first.emplace_back(std::abs(source.ahead_ms), node);
    now_ms = std::max(now_ms, source.heard_ms);
  }
  std::ranges::sort(best_clock_first);
  std::map<std::string, std::vector<Happening>> known;
  for (const auto& [skew, node] : best_clock_first) {
    const Source& source = sources_.at(node);
    std::map<std::string, std::vector<Event>> by_key;
    for (const Event& event : source.events)
      by_key[event.key].push_back(event);
    for (const auto& [key, events] : by_key)
      merge(known[key], events, node, source.ahead_ms);
  }
  std::vector<Happening> all;
  for (auto& [key, some] : known)
    std::ranges::move(some, std::back_inserter(all));
  std::erase_if(all,
                [&](const Happening& one) { return now_ms - one.event.at_ms > to_ms(since_); });
  std::ranges::stable_sort(all, {}, [](const Happening& one) { return one.event.at_ms; });
  return all;
}

std::string Timeline::json() const {
  auto events = nlohmann::json::array();
  for (const auto& [event, seen_by] : happenings()) {
    events.push_back({{"at", report::iso_date(event.at_ms)},
                      {"at_ms", event.at_ms},
                      {"kind", event.kind},
                      {"level", event.level},
                      {"node", event.node.empty() ? nlohmann::json() : nlohmann::json(event.node)},
                      {"text", event.text},
                      {"seen_by", seen_by},
                      {"details", nlohmann::json::parse(event.details)}});
  }
  auto journals = nlohmann::json::array();
  for (const auto& [node, source] : sources_)
    journals.push_back({{"node", node}, {"clock_ahead_seconds", source.ahead_ms / 1000}});
  return nlohmann::json{{"events", events}, {"journals", journals}}.dump(2, ' ', true) + "\n";
}

std::string Timeline::text() const {
  std::string text;
  for (const auto& [event, seen_by] : happenings()) {
    std::string kind = event.kind + "  ";
    kind.resize(std::max(kind.size(), kKindColumns), ' ');
    // In a partition, each side has its own truth.
    const bool one_sided =
        !event.unique && 2 * seen_by.size() <= sources_.size() && !contains(seen_by, event.node);
    const std::string side = one_sided ? " (seen by " + supervisor::enumerated(seen_by) + ")" : "";
    text += report::iso_date(event.at_ms).substr(0, 19) + "Z  " +
            printable(kind + event.text + side) + "\n";
  }
  return text;
}

}  // namespace fluxpg::daemon::timeline
