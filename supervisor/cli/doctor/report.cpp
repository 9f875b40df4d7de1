#include "supervisor/cli/doctor/report.hpp"

#include <fluxpg/contract.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "base/version.hpp"
#include "supervisor/cli/connection.hpp"
#include "supervisor/cli/doctor/machine.hpp"
#include "supervisor/cli/doctor/redaction.hpp"
#include "supervisor/cli/log_files.hpp"
#include "supervisor/cli/remote.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/output/report/text.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::doctor {

namespace {

// A report must fit into a comment of a bug tracker, which on GitHub has 65,536 characters.
constexpr std::size_t kLastEvents = 30;
constexpr std::size_t kLastLines = 30;
constexpr std::uintmax_t kBytesOfEachLog = 256 << 10;

void keep_last(std::vector<std::string>& lines, std::size_t count) {
  if (lines.size() > count)
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(count));
}

// Such as "health=healthy voters=3".
std::string fields_of(const nlohmann::json& object, const char* names) {
  std::string text;
  for (const std::string& name : words_of(names, " ")) {
    const nlohmann::json value =
        object.is_object() ? object.value(name, nlohmann::json()) : nlohmann::json();
    if (value.is_primitive() && !value.is_null())
      text += " " + name + "=" + (value.is_string() ? value.get<std::string>() : value.dump());
  }
  return text;
}

}  // namespace

Section versions() {
  const Output output = output_of(
      "uname -srm; echo \"$(nproc) cores\"; grep MemTotal /proc/meminfo; cat "
      "/sys/fs/cgroup/cpu.max /sys/fs/cgroup/memory.max 2> /dev/null;"
      "for server in /usr/lib/postgresql/*/bin/postgres; do $server --version; done; pgbouncer "
      "--version | head -n 1;"
      "dpkg-query -W -f '${Package} ${Version}\\n' patroni etcd-server haproxy pgbackrest");
  Section section{"Versions", words_of(output.text, "\n")};
  section.lines.insert(section.lines.begin(), std::string("fluxpg ") + version());
  return section;
}

Section names_of_variables(const daemon::Variables& variables, bool are_valid) {
  Section section{"Variables", {}};
  for (const auto& [name, value] : variables) {
    const bool is_ours =
        std::ranges::count(daemon::variable_names(), name) != 0 || name.starts_with("BACKUP_");
    if (!is_ours || value.empty())
      continue;
    section.lines.push_back(daemon::shown_variable(name) +
                            (are_valid && is_harmless_variable(name) ? "=" + value : " is set"));
  }
  return section;
}

Section outline_of_status(const std::string& socket) {
  const cli::Reply reply = cli::ask(socket, cli::status_as_json());
  const nlohmann::json status = nlohmann::json::parse(reply ? reply->body : "", nullptr, false);
  if (!status.is_object())
    return {"Status", {"fluxpgd does not answer"}};
  Section section{
      "Status",
      {fields_of(status,
                 "health voters voters_live commits writable evictions epoch postgres_version")
           .substr(1)}};
  for (const nlohmann::json& member : status.value("members", nlohmann::json::array())) {
    const bool is_self = daemon::text_at(member, "node_id") == daemon::text_at(status, "self");
    section.lines.push_back(daemon::text_at(member, "name") + (is_self ? " (this node)" : "") +
                            fields_of(member, "address version gossip postgres listed standing") +
                            fields_of(member.value("etcd", nlohmann::json()), "role leader") +
                            fields_of(member.value("vitals", nlohmann::json()),
                                      "answers commits streams lag_bytes free_bytes"));
  }
  return section;
}

Section outline_of_events(const std::string& socket) {
  daemon::timeline::Timeline journal;
  if (const cli::Reply reply = cli::ask(socket, journal.request()))
    journal.take(*reply, unix_ms(cli::wall_now()));
  Section section{"Events of this node", {}};
  for (const daemon::timeline::Happening& happening : journal.happenings()) {
    const daemon::timeline::Event& event = happening.event;
    // The others may begin with the sentence of a problem.
    constexpr std::string_view kInOwnWords[] = {"start",   "dead",     "alive",      "replica",
                                                "primary", "failover", "switchover", "join",
                                                "removal", "cluster"};
    const bool is_shown = std::ranges::count(kInOwnWords, event.kind) != 0;
    const std::string details =
        fields_of(nlohmann::json::parse(event.details, nullptr, false), "health code rule seconds");
    section.lines.push_back(report::iso_date(event.at_ms) + " " + event.level + " " + event.kind +
                            " " + (is_shown ? own_words(event.text) : event.node) + details);
  }
  keep_last(section.lines, kLastEvents);
  return section;
}

Section outline_of_log(const std::string& program) {
  Section section{"Log of " + program, {}};
  std::string previous;
  for (const cli::LogLine& line :
       cli::ProgramLog(program, FLUXPG_LOGS, cli::data_directory_in_use()).read(kBytesOfEachLog)) {
    const std::string outline = program == "postgres" ? outline_of_postgres_line(line.text)
                                                      : outline_of_line(program, line.text);
    if (outline.empty())
      continue;
    // Patroni's heartbeats would displace all else.
    const std::string message = outline.substr(outline.find(' '));
    if (message != previous)
      section.lines.push_back(outline);
    previous = message;
  }
  keep_last(section.lines, kLastLines);
  return section;
}

}  // namespace fluxpg::doctor
