#include "supervisor/cli/round_trips.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "supervisor/cli/connection.hpp"
#include "supervisor/cli/events.hpp"
#include "supervisor/cli/terminal.hpp"
#include "supervisor/daemon/output/status/round_trips.hpp"

namespace fluxpg::cli {

namespace {

constexpr Duration kLongestCount = minutes(4);  // the router forgets its counts after five minutes

// Ctrl-C ends the wait, but not the program. Returns how long it has taken.
Duration wait_for_counts(Duration at_most) {
  sigset_t ends;
  sigemptyset(&ends);
  sigaddset(&ends, SIGINT);
  sigaddset(&ends, SIGTERM);
  sigprocmask(SIG_BLOCK, &ends, nullptr);
  print(stderr, "Counting for " + whole_seconds(at_most) + ", or until Ctrl-C. Load the page now.");
  const TimePoint began = boot_now();
  const timespec limit{at_most / seconds(1), 0};
  sigtimedwait(&ends, nullptr, &limit);
  return boot_now() - began;
}

bool runs_the_primary(const View& view) {
  return std::ranges::any_of(view.members, [&view](const Member& each) {
    return each.name == view.self && each.postgres == "primary";
  });
}

Failure router_failure(int error) {
  if (error == EACCES)
    return {kExitUnreachable, "Only root may list the statements, so run this command as root."};
  return {kExitUnreachable, "The router of local reads does not answer (" +
                                std::string(std::strerror(error)) +
                                "); see " FLUXPG_LOGS "/router.out.log."};
}

}  // namespace

Expected<std::string, Failure> list_round_trips(const Ask& ask,
                                                const daemon::StatusRequest& request,
                                                const RouterPaths& paths) {
  std::optional<Duration> counted_for;
  if (!request.args.empty()) {
    counted_for =
        request.args.front().empty() ? kLongestCount : age_from_text(request.args.front());
    if (!counted_for || *counted_for > kLongestCount)
      return unexpected(
          Failure{kExitUsage,
                  "--from-now takes a time of at most 4m, such as 30s, or counts until Ctrl-C."});
  }
  const auto view =
      view_in(ask(status_as_json()), "fluxpgd has no status yet; try again when it has started.");
  if (!view)
    return unexpected(Failure{kExitUnreachable, view.error()});

  const auto only_note = [&](const std::string& note) {
    return daemon::render_crossings({view->self, {}, note}, request);
  };
  const bool is_off = ::access(paths.mark.c_str(), F_OK) != 0 && errno == ENOENT;
  if (is_off)
    return only_note("LOCAL_READS is off on " + view->self +
                     ", so its pool sends every statement to the primary and lists none.");
  if (runs_the_primary(*view))
    return only_note(
        view->self +
        " runs the primary, so the statements of its clients do not cross the network.");

  std::string question = "round-trips";
  std::string period = daemon::Crossings{}.period;
  if (counted_for) {
    const auto mark = ask_console(paths.console, "mark\n");
    if (!mark)
      return unexpected(router_failure(mark.error()));
    question += " " + *mark;
    period = "the last " + whole_seconds(wait_for_counts(*counted_for));
  }
  const auto answer = ask_console(paths.console, question + "\n");
  if (!answer)
    return unexpected(router_failure(answer.error()));
  const auto crossings = daemon::crossings_from(view->self, *answer, period);
  if (!crossings)
    return unexpected(
        Failure{kExitUnreachable, "The router's answer is cut off or not understood; try again."});
  return daemon::render_crossings(*crossings, request);
}

}  // namespace fluxpg::cli
