#include "supervisor/cli/doctor/doctor.hpp"

#include <fluxpg/contract.h>
#include <unistd.h>

#include <algorithm>
#include <condition_variable>
#include <list>
#include <mutex>
#include <nlohmann/json.hpp>
#include <thread>

#include "base/text.hpp"
#include "base/version.hpp"
#include "supervisor/cli/connection.hpp"
#include "supervisor/cli/doctor/checks.hpp"
#include "supervisor/cli/doctor/redaction.hpp"
#include "supervisor/cli/log_files.hpp"
#include "supervisor/cli/remote.hpp"
#include "supervisor/cli/terminal.hpp"
#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/report/text.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::doctor {

namespace {

constexpr Duration kAllChecksEndWithin = seconds(25);
constexpr std::size_t kLongestSentence = 2000;
// A report must fit into a comment of a bug tracker, which on GitHub has 65,536 characters.
constexpr std::size_t kLastEvents = 30;
constexpr std::size_t kLastLines = 30;
constexpr std::uintmax_t kBytesOfEachLog = 256 << 10;

// A part of `--report` that follows the findings. redaction.hpp says what it leaves out.
struct Section {
  std::string title;
  std::vector<std::string> lines;
};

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

// With `are_valid`, the daemon has accepted the variables.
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

struct Results {
  std::vector<Finding> findings;
  std::map<int, Section> sections;  // by their place in the report
  std::vector<std::string> kept_secrets;
};

// Runs tasks at the same time. One that hangs is left behind, so this object must live until the
// program ends.
class Examination {
 public:
  // `if_late` is the finding in case the task does not end.
  void start(std::optional<Finding> if_late, std::function<void()> task) {
    const std::lock_guard lock(mutex_);
    const auto entry = running_.insert(running_.end(), std::move(if_late));
    std::thread([this, entry, task = std::move(task)] {
      task();
      change([&](Results&) { running_.erase(entry); });
    }).detach();
  }

  void change(const std::function<void(Results&)>& edit) {
    const std::lock_guard lock(mutex_);
    edit(results_);
    changed_.notify_all();
  }

  Results finish() {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, kAllChecksEndWithin, [this] { return running_.empty(); });
    Results results = results_;
    for (const auto& if_late : running_) {
      if (if_late)
        results.findings.push_back(*if_late);
    }
    return results;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::list<std::optional<Finding>> running_;
  Results results_;
};

Finding lateness(Check check, const std::string& what, const char* cure) {
  return {check, Outcome::kFailed, what + " within " + whole_seconds(kAllChecksEndWithin), cure};
}

void start_checks(Examination& all, const Request& request,
                  const std::optional<daemon::Settings>& settings, const Tell& tell) {
  all.start(lateness(Check::kVolumes, "A volume does not answer", "Check the host's disk"),
            [&tell] { check_volumes(tell); });
  all.start(std::nullopt, [&] { check_daemon(request.socket, tell); });
  if (!settings)
    return;
  all.start(
      lateness(Check::kBackups, "The backup repository does not answer", "Let this host reach it"),
      [&tell] { check_backups(tell); });
  all.start(lateness(Check::kPorts, "The other nodes could not be tried",
                     "Check this host's name server, and the volumes above"),
            [&] { check_network(*settings, tell); });
}

void start_report(Examination& all, const Request& request, const daemon::Variables& variables,
                  const std::optional<daemon::Settings>& settings) {
  int places = 0;
  const auto add = [&](std::function<Section()> make) {
    all.start(std::nullopt, [&all, place = places++, make = std::move(make)] {
      Section section = make();
      all.change([&](Results& results) { results.sections[place] = std::move(section); });
    });
  };
  add(versions);
  add([&] { return names_of_variables(variables, settings.has_value()); });
  add([&request] { return outline_of_status(request.socket); });
  add([&request] { return outline_of_events(request.socket); });
  for (const std::string& program : cli::logging_programs())
    add([&program] { return outline_of_log(program); });
  all.start(std::nullopt, [&] {
    daemon::Settings own = settings.value_or(daemon::Settings{});
    continue_with(read_kept_secrets(own), own);
    all.change([&own](Results& results) { results.kept_secrets = all_secrets(own); });
  });
}

// Each check has at least one line, so that a reader sees what was not tried.
void complete(std::vector<Finding>& findings, bool has_variables) {
  for (const Check check : {Check::kAddress, Check::kList, Check::kPorts, Check::kSecret,
                            Check::kClock, Check::kBackups}) {
    if (std::ranges::count(findings, check, &Finding::check) != 0)
      continue;
    findings.push_back(
        {check, Outcome::kSkipped,
         has_variables ? "This needs another node that answers" : "This needs valid variables"});
  }
  std::ranges::stable_sort(findings, {}, &Finding::check);
}

// The daemon's remedies assume sound variables. With one address for all nodes, for example, it
// would advise to remove a node.
void withhold_remedies_of_consequences(std::vector<Finding>& findings) {
  const auto is_cause = [](const Finding& each) {
    return each.check <= Check::kSecret && each.outcome == Outcome::kFailed;
  };
  if (std::ranges::none_of(findings, is_cause))
    return;
  std::erase_if(findings, [](const Finding& each) {
    return each.check == Check::kCluster && each.cure.empty() && each.outcome != Outcome::kOk;
  });
  for (Finding& finding : findings) {
    if (finding.check == Check::kCluster && finding.outcome == Outcome::kFailed)
      finding.cure = "Mend the failures above first. If this lasts, `fluxpgctl status` says more";
  }
}

// Other hosts and programs choose parts of these texts.
std::string as_sentence(const std::string& text) {
  const std::string plain = daemon::plain_text(text, kLongestSentence);
  return plain.empty() || std::string_view(".?]").find(plain.back()) != std::string_view::npos
             ? plain
             : plain + ".";
}

void redact(Results& results, const SecretFilter& filter) {
  for (Finding& finding : results.findings) {
    finding.text = filter(finding.for_report.empty() ? finding.text : finding.for_report);
    finding.cure = filter(finding.cure);
  }
  for (auto& [place, section] : results.sections) {
    for (std::string& line : section.lines)
      line = daemon::plain_text(filter(line), kLongestSentence);
  }
}

std::string results_as_text(const Results& results, const Request& request, std::size_t failures) {
  constexpr std::size_t kOutcomeColumn = 9, kIndent = 20;
  std::string text = request.reports ? "Report of `fluxpgctl doctor`. It leaves out secrets, "
                                       "statements and rows, and has the nodes' addresses.\n\n"
                                     : "";
  const auto wrap = [&request](const std::string& sentence) {
    return report::wrapped(as_sentence(sentence), request.width - kIndent, kIndent) + "\n";
  };
  for (const Finding& finding : results.findings) {
    std::string head = finding.outcome == Outcome::kFailed ? "FAILED" : to_text(finding.outcome);
    head.resize(kOutcomeColumn, ' ');
    head += to_text(finding.check);
    head.resize(kIndent, ' ');
    text += head + wrap(finding.text);
    if (!finding.cure.empty())
      text += std::string(kIndent, ' ') + wrap("Cure: " + finding.cure);
  }
  text += failures == 0
              ? "\nNo check has failed.\n"
              : "\nBegin with the first failure, because later ones often follow from it.\n";
  for (const auto& [place, section] : results.sections) {
    if (!section.lines.empty())
      text += "\n" + section.title + "\n";
    for (const std::string& line : section.lines)
      text += "  " + line + "\n";
  }
  return text;
}

std::string results_as_json(const Results& results, std::size_t failures) {
  nlohmann::ordered_json all = {{"failed", failures}, {"checks", nlohmann::ordered_json::array()}};
  for (const Finding& finding : results.findings) {
    const nlohmann::ordered_json cure = finding.cure.empty()
                                            ? nlohmann::ordered_json()
                                            : nlohmann::ordered_json(as_sentence(finding.cure));
    all["checks"].push_back({{"check", to_text(finding.check)},
                             {"outcome", to_text(finding.outcome)},
                             {"text", as_sentence(finding.text)},
                             {"cure", cure}});
  }
  for (const auto& [place, section] : results.sections)
    all["report"].push_back({{"title", section.title}, {"lines", section.lines}});
  return all.dump(2, ' ', true);
}

}  // namespace

void run(const Request& request) {
  if (::access(FLUXPG_DAEMON_CONFIG, F_OK) != 0 || ::geteuid() != 0)
    std::_Exit(
        cli::fail({cli::kExitUsage, "Run `fluxpgctl doctor` as root in the container of a node."}));
  const daemon::Variables variables = daemon::clean_own_environment();
  cli::shorten_name_lookups();
  Examination all;
  const Tell tell = [&all](Finding finding) {
    all.change([&finding](Results& results) { results.findings.push_back(std::move(finding)); });
  };
  const std::optional<daemon::Settings> settings = check_variables(variables, tell);
  start_checks(all, request, settings, tell);
  if (request.reports)
    start_report(all, request, variables, settings);

  Results results = all.finish();
  complete(results.findings, settings.has_value());
  withhold_remedies_of_consequences(results.findings);
  if (request.reports)
    redact(results, SecretFilter(variables, settings.has_value(), results.kept_secrets));
  const auto failures = static_cast<std::size_t>(
      std::ranges::count(results.findings, Outcome::kFailed, &Finding::outcome));
  cli::print(stdout, request.json ? results_as_json(results, failures)
                                  : results_as_text(results, request, failures));
  std::fflush(stdout);
  std::_Exit(failures == 0 ? 0 : 1);
}

}  // namespace fluxpg::doctor
