#include "supervisor/daemon/runtime/app_watch.hpp"

#include "base/text.hpp"
#include "discovery/history.hpp"
#include "discovery/poll.hpp"
#include "supervisor/daemon/config/public_secrets.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kHistoryTakes = seconds(30);
constexpr std::size_t kLargestHistory = 16 << 20;  // over a thousand changes of a large app

}  // namespace

void AppWatch::take_specification(const std::string& base_url, const http::Result& result) {
  const discovery::Specification present =
      discovery::read_specification(result && result->status == 200 ? result->body : "");
  if (!present.name.empty() || !present.variables.empty()) {
    shown_now_ = secrets_shown(present.variables);
    tell_agent();
  }
  if (seen_.registered || asks_)
    return;
  asks_ = true;
  // Unlike the other routes, this one finds a name only in its own letter case.
  const std::string& name = present.name.empty() ? context_.settings.app : present.name;
  http::Request request;
  request.url = discovery::history_url(base_url, name);
  request.deadline = kHistoryTakes;
  request.max_body = kLargestHistory;
  context_.http.start(std::move(request), [this, base_url](const http::Result& history) {
    take_history(base_url, history);
  });
}

void AppWatch::take_history(const std::string& base_url, const http::Result& result) {
  asks_ = false;
  if (!result)
    return;
  const discovery::History history = discovery::read_history(result->body);
  // FLUX_API_URL may name a server that only lists the nodes.
  const bool lacks_route = result->status == 404 && base_url != Settings().flux_urls.front();
  seen_.has_history = history.registered || lacks_route;
  seen_.registered = history.registered;
  shown_earlier_ = own_secrets_shown(context_.settings.secret_variables, history.variables);
  tell_agent();
}

std::set<std::string> AppWatch::public_secrets() const {
  std::set<std::string> names = shown_now_;
  names.insert(shown_earlier_.begin(), shown_earlier_.end());
  return names;
}

void AppWatch::tell_agent() {
  const std::set<std::string> names = public_secrets();
  seen_.public_secret = names.empty() ? "" : *names.begin();
  context_.feed(seen_);
}

void AppWatch::describe(supervisor::NodeStatus& status) const {
  const std::set<std::string> secrets = public_secrets();
  if (secrets.empty())
    return;
  const std::string names = joined({secrets.begin(), secrets.end()}, ", ");
  const bool shows_them_now = !shown_now_.empty();
  const std::string where =
      shows_them_now ? "the app's specification" : "an earlier specification, which stays public";
  // Without a database there is nothing to lose, and the agent names the cure.
  const char* cure = shows_them_now
                         ? ". Move to a second app with the option Enterprise and new secrets. "
                           "Turning that option on for an app with data can delete its volumes"
                         : ". Change each of them";
  const bool is_accepted = context_.settings.accepts_public_secrets;
  status.add(
      {"weak-secret", "",
       "everybody can read " + names + " in " + where + (status.system_id.empty() ? "" : cure),
       is_accepted ? supervisor::Severity::kWarning : supervisor::Severity::kError, "published"});
}

}  // namespace fluxpg::daemon
