#include "supervisor/daemon/probes/server/examiner.hpp"

#include <fluxpg/contract.h>
#include <unistd.h>

#include <utility>

#include "supervisor/daemon/os/cgroup.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/process_title.hpp"
#include "supervisor/daemon/probes/diagnosis/symptom.hpp"
#include "supervisor/daemon/probes/server/host_checks.hpp"

namespace fluxpg::daemon {

using supervisor::PostgresRole;
using supervisor::health::kSessionProcess;
using supervisor::health::Login;
using supervisor::health::login_from;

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

std::string kind_of_process(const std::string& title) {
  for (const char* kind : {"checkpointer", "io worker", "walwriter", "walreceiver", "startup",
                           "archiver", "background writer"}) {
    if (background_work(title).starts_with(kind))
      return kind;
  }
  // Only the name in `status` depends on this.
  return title.find(": walsender ") == std::string::npos ? kSessionProcess : "walsender";
}

bool replay_works(const std::vector<ProcessState>& processes, int postmaster) {
  return std::ranges::any_of(processes, [postmaster](const ProcessState& process) {
    return process.works && postmaster != 0 && process.parent == postmaster &&
           kind_of_process(title_of(process.pid)) == "startup";
  });
}

}  // namespace

Examiner::Examiner(const ProbeContext& around)
    : around_(around),
      newcomer_(around.context, own_postgres(around.context.settings)),
      disk_(around.context.timers),
      inspection_(around.context.timers),
      postmaster_(around.context.timers),
      proxy_(around.context.timers),
      copying_(around.context.timers) {}

void Examiner::take_sample() {
  if (!wants_sample_)
    return;
  wants_sample_ = false;
  supervisor::health::Sample sample = around_.server.sample();
  sample.lacks_module = sample.lacks_module && image_has_module_;
  findings_.cores = processor_limit();
  findings_.take(now(), std::move(sample));
  tell_agent();
}

void Examiner::look() {
  if (now() - looked_at_ > kHeldUp)
    findings_.awake_since = now();
  looked_at_ = now();
  follow_role();
  find_what_is_silent();
  wants_sample_ = true;
  if (!around_.server.answers() ||
      looks_ % (findings_.primary ? kPrimaryLoginEvery : kStandbyLoginEvery) == 0)
    log_in();
  if (looks_ % kHostEvery == 0)
    check_host();
  ++looks_;
  ports_.look();
  tell_agent();
}

// While PostgreSQL does not tell its role, Patroni's last word counts.
void Examiner::follow_role() {
  if (around_.server.answers())
    return;
  if (around_.own_role() != PostgresRole::kUnknown)
    findings_.primary = around_.own_role() == PostgresRole::kPrimary;
  const supervisor::ClusterView& view = around_.view;
  const auto is_successor = [&view](const supervisor::NodeView& node) {
    const supervisor::health::Report* report = view.report_of(node.id);
    const bool leads =
        node.patroni_role == PostgresRole::kPrimary && (report == nullptr || report->answers);
    return node.id != view.self() && (leads || node.id == view.primary());
  };
  if (findings_.login == Login::kDown && std::ranges::any_of(view.nodes(), is_successor))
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
    if (login != findings_.login)
      findings_.login_fails = {};
    findings_.login = login;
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
void Examiner::find_what_is_silent() {
  const Settings& settings = around_.context.settings;
  const std::uint16_t port = settings.ports.postgres;
  if (findings_.login_waits.holds()) {
    postmaster_.run([port] { return answers_tls_request(FLUXPG_POSTGRES_RUN, port); },
                    [this](bool answered) {
                      findings_.postmaster_answers |= answered && findings_.login_waits.holds();
                    });
  }
  const bool in_doubt = findings_.hears_no_standby() || findings_.proxy_is_silent.holds();
  if (!in_doubt || !around_.server.answers())
    return findings_.proxy_is_silent.set(false, now());
  proxy_.run([host = around_.self.listen, port] { return answers_tls_request(host, port); },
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
        if (host.sectors != sectors_)
          findings_.device_wrote_at = now() - seconds(kHostEvery) / 2;
        findings_.device_counts = host.sectors != 0;
        findings_.stopped = host.stopped;
        findings_.upkeep_is_stopped.set(
            findings_.has_stopped("checkpointer") || findings_.has_stopped("walwriter"), now());
        findings_.replay_works.set(host.replay_works, now());
        findings_.stopped_proxy = host.stopped_proxy;
        findings_.refused_settings =
            for_publication(host.refused_settings, all_secrets(around_.context.settings));
        sectors_ = host.sectors;
      });
  if (findings_.login == Login::kDown)
    copying_.run([directory] { return progress_in(directory); },
                 [this](const Progress& progress) { findings_.progress = progress; });
}

void Examiner::tell_agent() {
  if (findings_.login != Login::kDown)
    findings_.progress = {};
  findings_.is_sampled = around_.server.answers();
  ports_.fill(findings_);
  around_.context.feed(supervisor::ServerExamined{findings_});
}

}  // namespace fluxpg::daemon
