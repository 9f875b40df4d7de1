#include "supervisor/daemon/output/status/round_trips.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/report/text.hpp"
#include "supervisor/daemon/output/status/event.hpp"

namespace fluxpg::daemon {

namespace {

// The router sends 300 bytes, and an invalid byte becomes three.
constexpr std::size_t kLongestCrossingField = 900;
constexpr std::size_t kTripsColumn = 8;
constexpr std::size_t kStatementIndent = kTripsColumn + 2;
constexpr std::size_t kNarrowestTerminal = 40;

std::optional<Crossing> crossing_from(const std::string& line) {
  Crossing row;
  std::istringstream fields(line + '\t');
  if (!(fields >> row.count) || fields.get() != '\t')
    return std::nullopt;
  for (std::string* field : {&row.code, &row.reason, &row.database, &row.statement}) {
    if (!std::getline(fields, *field, '\t'))
      return std::nullopt;
    // Clients choose these texts, in any encoding.
    *field = plain_text(*field, kLongestCrossingField);
  }
  return row;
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

std::string in_trips_column(std::uint64_t count) {
  const std::string digits = std::to_string(count);
  return std::string(kTripsColumn - std::min(kTripsColumn, digits.size()), ' ') + digits;
}

// Both a statement and its reason can be long, so a table with a column for each would not fit.
std::string crossing_as_text(const Crossing& row, const report::TextOptions& options) {
  const auto wrap = [&options](const std::string& text) {
    return report::wrapped(text, options.width - kStatementIndent, kStatementIndent);
  };
  const std::string place = row.database.empty() ? "" : "in " + row.database + ", ";
  const std::string reason =
      report::paint(wrap(place + "because " + row.reason), report::Color::kFaint, options);
  return in_trips_column(row.count) + "  " + wrap(row.statement) + "\n" +
         std::string(kStatementIndent, ' ') + reason + "\n";
}

}  // namespace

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

std::string render_crossings(const Crossings& crossings, const StatusRequest& request) {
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
  return text + in_trips_column(crossings.total) + "  in all\n";
}

}  // namespace fluxpg::daemon
