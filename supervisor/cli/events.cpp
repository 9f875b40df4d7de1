#include "supervisor/cli/events.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "supervisor/cli/terminal.hpp"
#include "supervisor/daemon/os/plain_text.hpp"

namespace fluxpg::cli {

std::optional<Duration> age_from_text(std::string_view text) {
  const std::map<std::string_view, std::uint64_t> units{{"s", 1},    {"m", 60},     {"min", 60},
                                                        {"h", 3600}, {"d", 86'400}, {"w", 604'800}};
  const auto longest = static_cast<std::uint64_t>(to_ms(daemon::timeline::kAllEvents) / 1000);
  std::uint64_t sum = 0;
  do {
    const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
    text.remove_prefix(digits.size());
    const auto unit = units.find(text.substr(0, text.find_first_of("0123456789")));
    const auto count = number_from_decimal(digits);
    if (!count || unit == units.end())
      return std::nullopt;
    text.remove_prefix(unit->first.size());
    sum = std::min(sum + std::min(*count, longest) * unit->second, longest);
  } while (!text.empty());
  return seconds(static_cast<std::int64_t>(sum));
}

int show_events(const Target& target, const std::string& since, bool json) {
  const auto age = since.empty() ? daemon::timeline::kAllEvents : age_from_text(since);
  if (!age)
    return fail(
        {kExitUsage, "--since needs a whole number with a unit, such as 90s, 30m, 12h or 7d."});
  auto nodes = AllNodes::open(target);
  if (!nodes)
    return fail(nodes.error());
  daemon::timeline::Timeline merged(*age);
  std::string missing;
  bool any = false;
  for (const NodeAnswer& answer : nodes->ask(merged.request())) {
    const bool taken = answer.reply && merged.take(*answer.reply, answer.arrived_ms());
    if (!taken)
      missing += daemon::plain_text("The journal of " + answer.name + " is missing. " +
                                        (answer.reply ? answer.reply->body : answer.reply.error()),
                                    500) +
                 "\n";
    any = any || taken;
  }
  for (const std::string& name : nodes->roster().without_address())
    missing += "The journal of " + daemon::plain_text(name, 64) +
               " is missing. No node that answers hears it.\n";
  const std::string text = json ? merged.json() : merged.text();
  if (any)
    print(stdout, text.empty() ? "No event in that time." : text);
  print(stderr, missing);
  return any ? 0 : kExitUnreachable;
}

std::vector<std::string> JournalNews::fetch(const Ask& ask) {
  static const std::set<std::string> kInViews{"alive",   "dead",    "replica",   "primary", "join",
                                              "removal", "cluster", "evictions", "health"};
  if (began_ms_ == 0)
    began_ms_ = unix_ms(wall_now());
  const Reply reply = ask(timeline_.request());
  if (!reply || !timeline_.take(*reply, unix_ms(wall_now())))
    return {};
  std::vector<std::string> texts;
  std::vector<daemon::timeline::Event> current;
  for (const daemon::timeline::Happening& happening : timeline_.happenings()) {
    const daemon::timeline::Event& event = happening.event;
    if (event.draft || event.at_ms < began_ms_ || kInViews.contains(event.kind))
      continue;
    const auto is_same = [&event](const daemon::timeline::Event& old) {
      return old.key == event.key &&
             (event.unique || std::abs(old.at_ms - event.at_ms) <= daemon::timeline::kSameWithinMs);
    };
    if (std::ranges::none_of(shown_, is_same))
      texts.push_back(daemon::plain_text(event.text, 1000));
    current.push_back(event);
  }
  shown_ = std::move(current);
  return texts;
}

}  // namespace fluxpg::cli
