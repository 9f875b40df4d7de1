#include "supervisor/cli/events.hpp"

#include <algorithm>
#include <map>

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

}  // namespace fluxpg::cli
