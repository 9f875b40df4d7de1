#include "supervisor/cli/verbs.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <format>
#include <set>
#include <thread>

#include "base/day.hpp"
#include "base/text.hpp"
#include "supervisor/cli/terminal.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::cli {

namespace {

using daemon::StatusRequest;

void tell(const std::string& event) {
  print(stdout, utc_text(wall_now(), "%FT%TZ") + "  " + event);
}

// The events that `watch` cannot tell from two views. It tells the others itself.
class JournalNews {
 public:
  // The texts of those that are new since the first call.
  std::vector<std::string> fetch(const Ask& ask) {
    static const std::set<std::string> kInViews{
        "alive", "dead", "replica", "primary", "join", "removal", "cluster", "evictions", "health"};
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
        return old.key == event.key && (event.unique || std::abs(old.at_ms - event.at_ms) <=
                                                            daemon::timeline::kSameWithinMs);
      };
      if (std::ranges::none_of(shown_, is_same))
        texts.push_back(daemon::plain_text(event.text, 1000));
      current.push_back(event);
    }
    shown_ = std::move(current);
    return texts;
  }

 private:
  daemon::timeline::Timeline timeline_{minutes(10)};
  std::vector<daemon::timeline::Event> shown_;
  std::int64_t began_ms_ = 0;
};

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
    const auto view =
        view_in(reply, "fluxpgd's status is not understood: its version is another one.");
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

int compare_all(const Target& target, bool json) {
  auto nodes = AllNodes::open(target);
  if (!nodes || nodes->no_keys())
    return fail(nodes ? *nodes->no_keys() : nodes.error());
  std::vector<View> views;
  std::vector<std::string> as_sent;
  std::string silent;
  int exit = kExitUnreachable;  // that of the healthiest view
  for (const Answer& answer : nodes->ask_each_address(status_as_json())) {
    if (!answer.reply && nodes->roster().should_answer(answer.from))
      silent += answer.reply.error() + "\n";
    const auto view = view_in(answer.reply);
    if (!view || std::ranges::contains(views, view->self, &View::self))
      continue;
    views.push_back(*view);
    as_sent.push_back(answer.reply->body);
    exit = std::min(exit, answer.reply->exit);
  }
  if (json) {
    print(stdout, "[" + joined(as_sent, ",\n") + "]");
  } else if (!views.empty()) {
    const char* verdict = agree(views) ? "all nodes that answer agree" : "THE NODES DISAGREE";
    print(stdout, std::format("{}: {}\n\n{}", views.front().app, verdict, compare(views)));
  }
  print(stderr, silent);
  return agree(views) && silent.empty() ? exit : std::max(exit, 1);
}

std::optional<int> confirm(AllNodes& nodes, const StatusRequest& change, bool yes) {
  const Answer status = nodes.ask_one(status_as_json());
  const std::string address = to_text(status.from);
  const auto view = view_in(status.reply, "The status of " + address + " is not understood.");
  if (!view)
    return fail({kExitUnreachable, view.error()});
  std::string what = change.verb;
  for (const std::string& word : change.args)
    what += " " + word;
  const std::string where =
      std::format("`{}` on {} ({}) of {}", what, view->self, address, view->app);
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
