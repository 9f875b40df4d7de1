#include "supervisor/cli/verbs.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <thread>

#include "base/day.hpp"
#include "base/text.hpp"
#include "supervisor/cli/events.hpp"
#include "supervisor/cli/terminal.hpp"

namespace fluxpg::cli {

namespace {

using daemon::StatusRequest;

void tell(const std::string& event) {
  print(stdout, utc_text(wall_now(), "%FT%TZ") + "  " + event);
}

}  // namespace

void look_at_terminal(StatusRequest& request) {
  if (::isatty(STDOUT_FILENO) == 0)
    return;
  winsize size{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
    request.width = size.ws_col;
  request.color = std::getenv("NO_COLOR") == nullptr;
}

int once(const Ask& ask, const StatusRequest& request) {
  const Reply reply = ask(request);
  if (!reply)
    return fail({kExitUnreachable, reply.error()});
  print(reply->exit >= 4 ? stderr : stdout, reply->body);
  return reply->exit;
}

int follow(const Ask& ask, StatusRequest request) {
  constexpr int kMostMissedAnswers = 5;
  const bool leaves = request.verb == "leave";
  const char* goes_on = leaves ? " The leave goes on; ask again with `fluxpgctl leave`."
                               : " See `fluxpgctl status` for the result.";
  bool began = false;
  std::string before;
  int silent = 0;
  while (true) {
    const Reply reply = ask(request);
    if (!reply && !began)
      return fail({kExitUnreachable, reply.error()});
    silent = reply ? 0 : silent + 1;
    if (silent >= kMostMissedAnswers)
      return fail({kExitUnreachable, reply.error() + goes_on});
    if (reply) {
      const bool over = reply->exit != daemon::kUnderWay;
      // As JSON, only the result is printed, so that the output is one object.
      if (over || (!request.json && reply->body != before))
        print(over && reply->exit != 0 && !request.json ? stderr : stdout, reply->body);
      if (over)
        return reply->exit;
      before = reply->body;
      began = true;
      request.args = {leaves ? "progress" : "--progress"};
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(300));
  }
}

int watch(const Ask& ask, bool json) {
  std::optional<View> before;
  JournalNews journal;
  bool silent = false;
  while (true) {
    const Reply reply = ask(status_as_json());
    const auto view = view_in(
        reply, before ? "" : "fluxpgd's status is not understood: its version is another one.");
    if (!view) {
      if (!before)  // no request has worked so far
        return fail({kExitUnreachable, view.error()});
      if (!silent && json)
        print(stderr, view.error());
      if (!silent && !json)
        tell(view.error());
      silent = true;
    } else {
      std::vector<std::string> events =
          before ? changes(*before, *view) : std::vector<std::string>{summary(*view)};
      if (!before || silent || before->self != view->self)
        events.push_back("as seen by " + view->self);
      if (json && !events.empty())
        print(stdout, reply->body);
      if (!json) {
        std::ranges::for_each(events, tell);
        std::ranges::for_each(journal.fetch(ask), tell);
      }
      if (std::ferror(stdout) != 0)
        return 0;  // the reader of the pipe has ended
      before = *view;
      silent = false;
    }
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
}

int compare_all(const Survey& survey, bool json) {
  if (json) {
    print(stdout, "[" + joined(survey.json, ",\n") + "]");
  } else if (!survey.views.empty()) {
    print(stdout, survey.views.front().app + ": " +
                      (agree(survey.views) ? "all nodes that answer agree" : "THE NODES DISAGREE") +
                      "\n\n" + compare(survey.views));
  }
  for (const std::string& why : survey.silent)
    print(stderr, why);
  return agree(survey.views) && survey.silent.empty() ? survey.exit : std::max(survey.exit, 1);
}

std::optional<int> confirm(Remote& remote, const StatusRequest& change, bool yes) {
  const Reply reply = remote.ask(status_as_json());
  const auto view =
      view_in(reply, "The status of " + to_text(remote.asked()) + " is not understood.");
  if (!view)
    return fail({kExitUnreachable, view.error()});
  remote.stay();
  std::string what = change.verb;
  for (const std::string& word : change.args)
    what += " " + word;
  const std::string where =
      "`" + what + "` on " + view->self + " (" + to_text(remote.asked()) + ") of " + view->app;
  if (yes) {
    print(stderr, where);
    return std::nullopt;
  }
  const auto answer = ask_yes(where + "? [y/N] ");
  if (answer == true)
    return std::nullopt;
  print(stderr, answer ? "Nothing was done."
                       : "Nothing was done: without a terminal, " + where + " needs --yes.");
  return answer ? 1 : kExitUsage;
}

}  // namespace fluxpg::cli
