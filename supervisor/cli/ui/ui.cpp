#include "supervisor/cli/ui/ui.hpp"

#include "supervisor/cli/terminal.hpp"
#include "supervisor/cli/ui/site.hpp"

namespace fluxpg::cli::ui {

namespace {

// A daemon answers 50 questions a second, and an open page takes five of them.
constexpr Duration kWatchedPeriod = milliseconds(500);
// Below the age at which the page calls an answer old.
constexpr Duration kUnwatchedPeriod = seconds(2);
constexpr Duration kWatchedFor = seconds(5);
constexpr Duration kServeSlice = milliseconds(25);  // an answer of a daemon waits at most this long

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
