// Merges the journals of several nodes, so that one happening is one line.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "supervisor/daemon/output/status/event.hpp"
#include "supervisor/daemon/output/status/status_protocol.hpp"

namespace fluxpg::daemon::timeline {

// The nodes notice one happening within this time.
constexpr std::int64_t kSameWithinMs = 20'000;
constexpr Duration kAllEvents = std::chrono::hours(24 * 36'500);

struct Happening {
  Event event;                       // the best account, with its time on the reader's clock
  std::vector<std::string> seen_by;  // sorted
};

// Send request() to all nodes, and take() each reply. That can be repeated: a journal travels again
// only if it has changed, and that of a node that has died stays.
class Timeline {
 public:
  explicit Timeline(Duration since = kAllEvents) : since_(since) {}

  // The arguments are the greatest age in seconds, and the revisions of the journals that are
  // known.
  daemon::StatusRequest request() const;
  // `now_ms` is the reader's unix time when the reply came. False if it has no journal: the node
  // starts.
  bool take(const daemon::StatusReply& reply, std::int64_t now_ms);

  // The lead of the first journal's clock over the reader's. There must be a journal.
  seconds clock_ahead() const { return seconds(sources_.begin()->second.ahead_ms / 1000); }
  std::vector<Happening> happenings() const;  // oldest first
  // {"events": [{"at", "at_ms", "kind", "level", "node", "text", "seen_by", "details"}],
  // "journals": [{"node", "clock_ahead_seconds"}]}
  std::string json() const;
  std::string text() const;

 private:
  struct Source {
    std::string revision;
    std::int64_t ahead_ms = 0;  // of the reader's clock
    std::int64_t heard_ms = 0;
    std::vector<Event> events;
  };

  Duration since_;
  std::map<std::string, Source> sources_;  // by the node's name
};

// The first line of a node's reply. Each further line is an event.
std::string reply_head(const std::string& node, const std::string& revision, std::int64_t now_ms);

}  // namespace fluxpg::daemon::timeline
