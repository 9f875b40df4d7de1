#include "supervisor/cli/round_trips.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <format>
#include <nlohmann/json.hpp>
#include <sstream>

#include "supervisor/cli/connection.hpp"
#include "supervisor/cli/events.hpp"
#include "supervisor/cli/terminal.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::cli {

namespace {

constexpr Duration kLongestCount = minutes(4);  // the router forgets its counts after five minutes
// The router sends 300 bytes, and an invalid byte becomes three.
constexpr std::size_t kLongestCrossingField = 900;
constexpr std::size_t kTripsColumn = 8;
constexpr std::size_t kStatementIndent = kTripsColumn + 2;
constexpr std::size_t kNarrowestTerminal = 40;

struct Crossing {
  std::uint64_t count = 0;
  std::string code;
  std::string reason;
  std::string database;
  std::string statement;
};

struct Crossings {
  std::string node;
  std::vector<Crossing> rows;
  std::string note;         // why there are no rows
  std::uint64_t total = 0;  // also of the statements that the rows leave out
  std::string period = {};
};

std::optional<Crossing> crossing_from(const std::string& line) {
  Crossing row;
  std::istringstream fields(line + '\t');
  if (!(fields >> row.count) || fields.get() != '\t')
    return std::nullopt;
  for (std::string* field : {&row.code, &row.reason, &row.database, &row.statement}) {
    if (!std::getline(fields, *field, '\t'))
      return std::nullopt;
    // Clients choose these texts, in any encoding.
    *field = daemon::plain_text(*field, kLongestCrossingField);
  }
  return row;
}

// The first line of `answer` has the total. Each further one has the fields of a Crossing, with
// tabs between them. nullopt: a line is malformed or cut off.
std::optional<Crossings> crossings_from(const std::string& node, const std::string& answer,
                                        const std::string& period) {
  Crossings crossings{node, {}, "", 0, period};
  std::istringstream lines(answer);
  if (!answer.ends_with('\n') || !(lines >> crossings.total) || lines.get() != '\n')
    return std::nullopt;
  if (crossings.total == 0)
    crossings.note =
        "No client at the pool of " + node + " has waited for the primary in " + period + ".";
  for (std::string line; std::getline(lines, line);) {
    const auto row = crossing_from(line);
    if (!row)
      return std::nullopt;
    crossings.rows.push_back(*row);
  }
  return crossings;
}

std::string crossings_as_json(const Crossings& crossings) {
  auto rows = nlohmann::json::array();
  for (const Crossing& row : crossings.rows)
    rows.push_back({{"count", row.count},
                    {"code", row.code},
                    {"reason", row.reason},
                    {"database", row.database},
                    {"statement", row.statement}});
  return nlohmann::json{{"node", crossings.node},
                        {"note", crossings.note},
                        {"total", crossings.total},
                        {"round_trips", rows}}
             .dump(2) +
         "\n";
}

// Both a statement and its reason can be long, so a table with a column for each would not fit.
std::string crossing_as_text(const Crossing& row, const report::TextOptions& options) {
  const auto wrap = [&options](const std::string& text) {
    return report::wrapped(text, options.width - kStatementIndent, kStatementIndent);
  };
  const std::string place = row.database.empty() ? "" : "in " + row.database + ", ";
  const std::string reason =
      report::paint(wrap(place + "because " + row.reason), report::Color::kFaint, options);
  return std::format("{:>{}}  {}\n{:{}}{}\n", row.count, kTripsColumn, wrap(row.statement), "",
                     kStatementIndent, reason);
}

std::string render_crossings(const Crossings& crossings, const daemon::StatusRequest& request) {
  if (request.json)
    return crossings_as_json(crossings);
  if (crossings.rows.empty())
    return crossings.note + "\n";
  const report::TextOptions options{std::max(request.width, kNarrowestTerminal), request.color};
  std::string text = report::wrapped(
      "Round trips from " + crossings.node + " to the primary in " + crossings.period,
      options.width, 0);
  text += "\n\n" + report::paint("   TRIPS  STATEMENT", report::Color::kFaint, options) + "\n";
  for (const Crossing& row : crossings.rows)
    text += crossing_as_text(row, options);
  return text + std::format("{:>{}}  in all\n", crossings.total, kTripsColumn);
}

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
    return render_crossings({view->self, {}, note}, request);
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
  std::string period = "the last five minutes";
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
  const auto crossings = crossings_from(view->self, *answer, period);
  if (!crossings)
    return unexpected(
        Failure{kExitUnreachable, "The router's answer is cut off or not understood; try again."});
  return render_crossings(*crossings, request);
}

}  // namespace fluxpg::cli
