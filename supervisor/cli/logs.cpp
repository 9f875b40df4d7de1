#include "supervisor/cli/logs.hpp"

#include <fluxpg/contract.h>
#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <thread>

#include "base/text.hpp"
#include "supervisor/cli/events.hpp"
#include "supervisor/cli/log_files.hpp"
#include "supervisor/cli/terminal.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::cli {

namespace {

constexpr std::size_t kLastLogLines = 200;
constexpr std::uintmax_t kBytesForLastLines = 1 << 20;
constexpr std::uintmax_t kBytesOfAllFiles = 32 << 20;  // supervisord keeps three files of 10 MB
constexpr std::size_t kLongestPrintedLine = 1 << 20;
constexpr std::size_t kProgramColumn = 13;

std::string program_called(const std::string& typed) {
  const std::string name = lower_case(typed);
  if (name == "updater")
    return "fluxpgd";
  if (name == "pool")
    return "pgbouncer";
  return name == "postgresql" ? "postgres" : name;
}

std::vector<LogLine> new_lines(std::vector<ProgramLog>& logs, std::uintmax_t most) {
  std::vector<LogLine> lines;
  for (ProgramLog& log : logs)
    std::ranges::move(log.read(most), std::back_inserter(lines));
  // One program's own order is right even if its clock has jumped.
  if (logs.size() > 1)
    std::ranges::stable_sort(lines, {}, &LogLine::at_ms);
  return lines;
}

void print_log_line(const LogLine& line, const LogsRequest& request) {
  if (request.json) {
    const nlohmann::json time =
        line.at_ms == 0 ? nlohmann::json() : nlohmann::json(report::iso_date(line.at_ms));
    const nlohmann::ordered_json fields = {
        {"at", time}, {"program", line.program}, {"text", line.text}};
    return print(stdout, fields.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace));
  }
  std::string text = line.text;
  std::ranges::replace(text, '\t', ' ');
  const std::string name =
      request.program.empty()
          ? line.program + std::string(kProgramColumn - line.program.size(), ' ')
          : "";
  // Any client can put text into a log.
  print(stdout, name + daemon::plain_text(text, kLongestPrintedLine) + "\n");
}

}  // namespace

int show_logs(const LogsRequest& request) {
  const auto age =
      request.since.empty() ? daemon::timeline::kAllEvents : age_from_text(request.since);
  if (!age)
    return fail(
        {kExitUsage, "--since needs a whole number with a unit, such as 90s, 30m, 12h or 7d."});
  const std::string data_dir = data_directory_in_use();
  std::vector<ProgramLog> logs;
  for (const std::string& program : logging_programs()) {
    if (request.program.empty() || program == program_called(request.program))
      logs.emplace_back(program, FLUXPG_LOGS, data_dir);
  }
  if (logs.empty())
    return fail(
        {kExitUsage, "`logs` knows these programs: " + joined(logging_programs(), ", ") + "."});
  if (::access(FLUXPG_LOGS "/supervisord.log", R_OK) != 0)
    return fail(
        {kExitUnreachable,
         "No program has started here. In a node's container, `fluxpgctl doctor` says why."});

  std::vector<LogLine> lines =
      new_lines(logs, request.since.empty() ? kBytesForLastLines : kBytesOfAllFiles);
  const std::int64_t from_ms = unix_ms(wall_now()) - to_ms(*age);
  std::erase_if(lines, [from_ms](const LogLine& line) { return line.at_ms < from_ms; });
  if (request.since.empty() && lines.size() > kLastLogLines)
    lines.erase(lines.begin(), lines.end() - kLastLogLines);
  while (true) {
    for (const LogLine& line : lines)
      print_log_line(line, request);
    if (std::fflush(stdout) != 0 || !request.follows)
      return 0;
    std::this_thread::sleep_for(milliseconds(200));
    lines = new_lines(logs, kBytesOfAllFiles);
  }
}

}  // namespace fluxpg::cli
