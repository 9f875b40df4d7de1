#include "supervisor/cli/ui/ui.hpp"

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "supervisor/cli/terminal.hpp"
#include "supervisor/cli/ui/page_files.hpp"
#include "supervisor/daemon/os/json.hpp"

namespace fluxpg::cli::ui {

namespace {

// A daemon answers 50 questions a second, and an open page takes five of them.
constexpr Duration kWatchedPeriod = milliseconds(500);
// Below the age at which the page calls an answer old.
constexpr Duration kUnwatchedPeriod = seconds(2);
constexpr Duration kWatchedFor = seconds(5);
constexpr Duration kServeSlice = milliseconds(25);  // an answer of a daemon waits at most this long

// The browser then loads nothing from elsewhere, runs no inline script but that of index.html, and
// refuses to read a string as markup.
constexpr const char* kContentPolicy =
    "default-src 'none'; script-src 'self' 'sha256-SeYyNs4mUkrMNjeRo00rP284zUct4HN3cndOXE9hGcA='; "
    "style-src 'self'; img-src 'self'; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'";

nlohmann::json object_or_null(const std::string& text) {
  nlohmann::json value = nlohmann::json::parse(text, nullptr, false);
  if (!value.is_object())
    value = nullptr;
  return value;
}

const char* media_type(const std::string& path) {
  if (path.ends_with(".html"))
    return "text/html; charset=utf-8";
  if (path.ends_with(".css"))
    return "text/css; charset=utf-8";
  return path.ends_with(".svg") ? "image/svg+xml" : "text/javascript; charset=utf-8";
}

http::Page content(const http::Visit& visit, const ClusterState& state, const Now& now) {
  if (!is_loopback_host(visit.host))
    return {403,
            "Open this page as 127.0.0.1 or localhost, from another machine through `ssh -L`.\n"};
  if (visit.path == "/state.json")
    return {200, state.json(now), "application/json"};
  if (visit.path == "/events.json")
    return {200, state.events().json(), "application/json"};
  const std::string path = visit.path == "/" ? "/index.html" : visit.path;
  const std::string_view file = page_file(path);
  if (file.empty())
    return {404, "There is only one page: /\n"};
  return {200, std::string(file), media_type(path)};
}

Now read_clocks() {
  return {boot_now(), {}, wall_now()};
}

void announce(const Endpoint& where) {
  if (!is_loopback_host(where.address)) {
    print(stderr, "The page has no login, and " + to_text(where) +
                      " is not loopback: publish this port only on 127.0.0.1.");
  }
  const Endpoint shown{is_loopback_host(where.address) ? where.address : "127.0.0.1", where.port};
  print(stdout, "Open http://" + to_text(shown) + "/ in a browser. Ctrl-C ends this command.");
}

}  // namespace

void ClusterState::take(const NodeAnswer& answer, const Now& now) {
  Report& report = reports_[answer.from];
  report.name = answer.name;
  if (answer.request.verb == "events") {
    if (answer.reply)
      events_.take(*answer.reply, unix_ms(now.wall));
  } else if (answer.request.verb == "matrix") {
    if (answer.reply)
      report.matrix = answer.reply->body;
  } else if (const auto view =
                 view_in(answer.reply, "The status of " + answer.name + " is not understood.")) {
    report.status = answer.reply->body;
    report.heard = now.boot;
    report.error.clear();
  } else {
    report.error = view.error();
  }
}

void ClusterState::keep_only(const Roster& roster) {
  // A node with two addresses keeps its last status when the other address begins to count.
  for (const auto& [at, report] : reports_) {
    if (roster.counts(at))
      continue;
    for (const Endpoint& other : roster.to_ask()) {
      if (roster.name(other) == report.name && roster.counts(other))
        reports_.try_emplace(other, report);
    }
  }
  std::erase_if(reports_, [&roster](const auto& entry) { return !roster.counts(entry.first); });
}

std::string ClusterState::json(const Now& now) const {
  auto reports = nlohmann::json::array();
  for (const auto& [at, report] : reports_) {
    reports.push_back({{"name", report.name},
                       {"age_ms", report.status.empty() ? 0 : to_ms(now.boot - report.heard)},
                       {"error", report.error},
                       {"status", object_or_null(report.status)},
                       {"matrix", object_or_null(report.matrix)}});
  }
  std::string revision;
  for (const std::string& part : events_.request().args)
    revision += part + " ";
  const nlohmann::json state{{"now_ms", unix_ms(now.wall)},
                             {"events_revision", revision},
                             {"reports", std::move(reports)}};
  return daemon::ascii_json(state);
}

bool is_loopback_host(std::string host) {
  const std::size_t last = host.find_last_not_of("0123456789");
  if (last != std::string::npos && host[last] == ':')
    host.resize(last);
  host = lower_case(host);
  return host == "localhost" || host == "[::1]" || (is_ipv4(host) && host.starts_with("127."));
}

http::Page respond(const http::Visit& visit, const ClusterState& state, const Now& now) {
  http::Page page = content(visit, state, now);
  page.headers = {{"Content-Security-Policy", kContentPolicy},
                  {"X-Content-Type-Options", "nosniff"},
                  {"Cross-Origin-Resource-Policy", "same-origin"},
                  {"Cache-Control", "no-store"}};
  return page;
}

Failure serve_page(const Target& target, const std::string& listen) {
  const auto where = http::listen_endpoint(listen);
  if (!where)
    return {kExitUsage, where.error()};
  ClusterState state;
  TimePoint visited;
  const auto server = http::Server::open(*where, [&](const http::Visit& visit) {
    visited = boot_now();
    return respond(visit, state, read_clocks());
  });
  if (!server)
    return {kExitUsage, "The page cannot be served on " + to_text(*where) + " (" + server.error() +
                            "): change --listen."};
  auto opened = AllNodes::open(target);
  if (!opened)
    return opened.error();
  AllNodes& nodes = *opened;
  exit_on_signals();  // there is nothing to save
  // A wrong secret or address belongs on the terminal.
  const Answer first = nodes.ask_one(status_as_json());
  if (!first.reply)
    return {kExitUnreachable, first.reply.error()};
  state.take({first, nodes.roster().name(first.from)}, read_clocks());
  announce({where->address, (*server)->port()});

  for (bool with_links = true;; with_links = !with_links) {
    const TimePoint asked = boot_now();
    nodes.send(status_as_json());
    if (with_links)
      nodes.send({"matrix", {}, true});
    nodes.send(state.events().request());
    while (boot_now() - asked <
           (asked - visited < kWatchedFor ? kWatchedPeriod : kUnwatchedPeriod)) {
      const std::vector<NodeAnswer> answers = nodes.collect({});
      if (!answers.empty())
        state.keep_only(nodes.roster());
      for (const NodeAnswer& answer : answers)
        state.take(answer, read_clocks());
      (*server)->serve(kServeSlice);
    }
  }
}

}  // namespace fluxpg::cli::ui
