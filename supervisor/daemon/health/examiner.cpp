#include "supervisor/daemon/health/examiner.hpp"

#include <fluxpg/contract.h>
#include <unistd.h>

#include <utility>

#include "supervisor/core/postgres/health/room.hpp"
#include "supervisor/daemon/health/host_checks.hpp"
#include "supervisor/daemon/health/processors.hpp"
#include "supervisor/daemon/health/symptom.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/process_title.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"

namespace fluxpg::daemon::health {

using supervisor::health::kMb;
using supervisor::health::Login;
using supervisor::health::login_from;
using supervisor::health::report_of;
using supervisor::health::Sample;

namespace {

// Between two looks: the whole machine may have stood still.
constexpr Duration kHeldUp = seconds(4);
// A login that is given up stays behind while it waits for a lock, and uses up a session.
constexpr Duration kLoginDeadline = minutes(2);
// After authentication_timeout, PostgreSQL closes the connection without an error.
constexpr Duration kShortestLoginTimeout = seconds(1);
// In looks. A new session is the most expensive check.
constexpr std::uint64_t kPrimaryLoginEvery = 3;
constexpr std::uint64_t kStandbyLoginEvery = 4;
constexpr std::uint64_t kHostEvery = 2;

// A replay that tries the same record again and again sleeps in between, so it never works for so
// long at a stretch.
constexpr Duration kReplayIsAtWork = seconds(10);
constexpr Duration kLongestRecord = minutes(60);  // after that, it probably spins or hangs

constexpr const char* kSession = "backend";

std::string kind_of_process(const std::string& title) {
  for (const char* kind : {"checkpointer", "io worker", "walwriter", "walreceiver", "startup",
                           "archiver", "background writer"}) {
    if (background_work(title).starts_with(kind))
      return kind;
  }
  // Only the name in `status` depends on this.
  return title.find(": walsender ") == std::string::npos ? kSession : "walsender";
}

bool replay_works(const std::vector<ProcessState>& processes, int postmaster) {
  return std::ranges::any_of(processes, [postmaster](const ProcessState& process) {
    return process.works && postmaster != 0 && process.parent == postmaster &&
           kind_of_process(title_of(process.pid)) == "startup";
  });
}

bool has_kind(const std::map<int, std::string>& processes, const char* kind) {
  return std::ranges::any_of(processes,
                             [kind](const auto& process) { return process.second == kind; });
}

}  // namespace

Examiner::Examiner(const Surroundings& around, std::function<void()> sampled)
    : around_(around),
      sampled_(std::move(sampled)),
      newcomer_(around.context, own_postgres(around.context.settings)),
      disk_(around.context.timers),
      inspection_(around.context.timers),
      postmaster_(around.context.timers),
      proxy_(around.context.timers),
      copying_(around.context.timers) {
  around.server.when_sampled([this](const Sample& sample) {
    if (!std::exchange(wants_sample_, false))
      return;
    findings_.cores = processor_limit();
    findings_.take(now(), sample);
    sampled_();
  });
}

void Examiner::look(const supervisor::NodeStatus& status, bool restart_is_planned) {
  if (now() - std::exchange(looked_at_, now()) > kHeldUp)
    findings_.awake_since = now();
  follow_role(status);
  knock_where_silent();
  wants_sample_ = true;
  findings_.restart_is_planned = restart_is_planned;
  if (!around_.server.answers() ||
      looks_ % (findings_.primary ? kPrimaryLoginEvery : kStandbyLoginEvery) == 0)
    log_in();
  if (looks_ % kHostEvery == 0)
    check_host();
  ++looks_;
}

// While PostgreSQL does not tell its role, Patroni's last word counts.
void Examiner::follow_role(const supervisor::NodeStatus& status) {
  if (around_.server.answers())
    return;
  bool succeeded = false;
  for (const supervisor::MemberRow& member : status.members) {
    const bool leads = member.postgres == supervisor::PostgresRole::kPrimary;
    if (member.node != status.self) {
      succeeded =
          succeeded ||
          (member.vitals ? member.vitals->primary || (leads && member.vitals->answers) : leads);
    } else if (member.postgres != supervisor::PostgresRole::kUnknown) {
      findings_.primary = leads;
    }
  }
  if (succeeded && findings_.login == Login::kDown)
    findings_.primary = false;
}

void Examiner::log_in() {
  if (newcomer_.busy())
    return;
  findings_.login_waits.set(true, now());
  newcomer_.run({"", {}, kLoginDeadline}, [this, began = now()](const SqlResult& result) {
    newcomer_.close();
    // One side has given up, so the wait goes on with the next login. A server that is down refuses
    // that one at once.
    if (!result && result.error().state.empty() && now() - began >= kShortestLoginTimeout)
      return;
    const Login login = result ? Login::kAccepted : login_from(result.error().state);
    if (std::exchange(findings_.login, login) != login)
      findings_.login_fails = {};
    findings_.login_fails.set(!result, now());
    findings_.login_error = result                         ? ""
                            : result.error().state.empty() ? "it does not run"
                                                           : result.error().text.substr(0, 300);
    findings_.login_waits = {};
    findings_.postmaster_answers = false;
  });
}

// Tells a frozen postmaster from a lock, and a frozen HAProxy, through which all others connect,
// from absent standbys.
void Examiner::knock_where_silent() {
  const Settings& settings = around_.context.settings;
  const std::uint16_t port = settings.ports.postgres;
  if (findings_.login_waits.holds()) {
    postmaster_.run([port] { return knock(FLUXPG_POSTGRES_RUN, port); },
                    [this](bool answered) {
                      findings_.postmaster_answers |= answered && findings_.login_waits.holds();
                    });
  }
  const bool in_doubt = findings_.hears_no_standby() || findings_.proxy_is_silent.holds();
  if (!in_doubt || !around_.server.answers())
    return findings_.proxy_is_silent.set(false, now());
  proxy_.run([host = around_.self.listen, port] { return knock(host, port); },
             [this, began = now()](bool answered) {
               findings_.proxy_is_silent.set(
                   !answered && (findings_.hears_no_standby() || findings_.sample.replies.empty()),
                   began);
             });
}

Examiner::Host Examiner::inspect(const std::string& data_dir, bool is_primary) {
  Host host;
  host.sectors = sectors_written(data_dir);
  host.refused_settings = refusal_in(FLUXPG_POSTGRES_RUN "/" FLUXPG_REFUSED_SETTINGS);
  const int postmaster = postmaster_of(data_dir).value_or(0);
  const std::vector<ProcessState> processes = all_processes();
  if (!is_primary)
    host.replay_works = replay_works(processes, postmaster);
  for (const ProcessState& process : processes) {
    if (!process.stopped)
      continue;
    const bool is_proxy = process.program == "haproxy" || process.program == "pgbouncer";
    if (is_proxy && process.parent == ::getppid())
      host.stopped_proxy = process.program;
    if (process.pid == postmaster)
      host.stopped[process.pid] = "postmaster";
    if (postmaster != 0 && process.parent == postmaster)
      host.stopped[process.pid] = kind_of_process(title_of(process.pid));
  }
  return host;
}

void Examiner::check_host() {
  const std::string& directory = around_.context.settings.postgres_data_dir;
  const auto written = [this](const std::string& error) {
    findings_.disk_error = error;
    findings_.disk_waits.set(!error.empty(), now());
  };
  if (disk_.run([directory] { return write_through(directory); }, written))
    findings_.disk_waits.set(true, now());
  inspection_.run(
      [directory, is_primary = findings_.primary] { return inspect(directory, is_primary); },
      [this](const Host& host) {
        // The writes came at some time after the last inspection.
        if (host.sectors != host_.sectors)
          findings_.device_wrote_at = now() - seconds(kHostEvery) / 2;
        findings_.device_counts = host.sectors != 0;
        findings_.stopped = host.stopped;
        findings_.upkeep_is_stopped.set(
            has_kind(host.stopped, "checkpointer") || has_kind(host.stopped, "walwriter"), now());
        replay_works_.set(host.replay_works, now());
        host_ = host;
      });
  if (findings_.login == Login::kDown)
    copying_.run([directory] { return progress_in(directory); },
                 [this](const Progress& progress) { progress_ = progress; });
}

Report Examiner::report() {
  const Sample& sample = findings_.sample;
  const bool down = findings_.login == Login::kDown;
  if (!down)
    progress_ = {};
  Report out = report_of(findings_, now(), around_.context.settings.sick_after);
  out.streams =
      around_.server.answers() && sample.streams && !has_kind(host_.stopped, "walreceiver");
  if (!host_.stopped_proxy.empty())
    out.stopped = "program " + host_.stopped_proxy;
  for (const auto& [process, kind] : host_.stopped) {
    if (!out.stopped.empty() && (kind == kSession || !out.only_session_stopped))
      continue;
    out.stopped = kind + " process " + std::to_string(process);
    out.only_session_stopped = kind == kSession;
  }
  if (!down && !host_.refused_settings.empty())
    out.refused_settings =
        for_publication(host_.refused_settings, all_secrets(around_.context.settings));
  out.work = progress_.work;
  out.marks = progress_.marks;
  // One record can take minutes to arrive, or to be replayed. The position of the replay stays
  // meanwhile.
  if (!down && sample.replay_awaits_wal)
    out.marks["received"] = sample.flushed;
  const Duration at_work = replay_works_.length(now());
  if (at_work >= kReplayIsAtWork && at_work < kLongestRecord)
    out.marks["replay"] = static_cast<std::uint64_t>(to_ms(at_work));
  out.done_mb = progress_.done_bytes / kMb;
  out.total_mb = (down ? progress_.total_bytes : sample.clone_bytes) / kMb;
  return out;
}

}  // namespace fluxpg::daemon::health
