// What the daemon's services do beside the simulated replication. They only measure: the judgement
// is the real code.
#include "simulation/sim/replication.hpp"
#include "supervisor/core/interface/bulletin_pace.hpp"

namespace fluxpg::simulation {

namespace health = supervisor::health;

namespace {
constexpr std::uint64_t kRecordSize = 100;
}  // namespace

void Replication::examine(std::size_t host) {
  Node& node = nodes_[host];
  health::Findings& found = node.findings;
  const TimePoint now = sim_.now() + seen_.host(host).boot_offset;
  const bool hangs = sim_.now() < node.sick_until && node.role != Role::kDown;
  found.login_waits.set(hangs, now);
  found.restart_is_planned = false;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (seen_.host(i).daemon && seen_.host(i).daemon->announced == supervisor::Work::kRestart &&
        connects(host, i, Service::kGossip))
      found.restart_is_planned = true;
  }
  if (hangs)
    return;
  found.login = node.role == Role::kDown ? health::Login::kDown : health::Login::kAccepted;
  found.login_error = "it does not run";
  found.login_fails.set(node.role == Role::kDown, now);
  if (node.role == Role::kDown) {
    found.primary = found.primary && (node.crashed_as_primary || node.upgrading.work);
    return;
  }
  health::Sample sample;
  sample.timeline = node.role == Role::kPrimary ? node.wal.timeline() : 0;
  sample.flushed = node.flushed * kRecordSize;
  sample.replayed = node.replayed * kRecordSize;
  sample.replay_is_held = sim_.now() < node.replays_from;
  sample.needed = node.needed;
  for (const auto& [standby, sender] : node.senders)
    sample.replies[static_cast<int>(standby)];
  found.take(now, std::move(sample));
}

// Until a reader's turn has come, its bulletin board gives the agent the last report again.
void Replication::ration(std::size_t host, std::size_t reader, std::int64_t nodes,
                         supervisor::VitalsHeard& heard) {
  if (!seen_.host(host).daemon)
    return;  // a fault has just let it crash
  const auto decides = [&](std::size_t each) {
    const auto& voters = seen_.host(host).persistent.voters();
    const bool votes = std::ranges::count(voters, seen_.host(each).signing->id(),
                                          &supervisor::KnownVoter::node) != 0;
    return votes || nodes_[each].role == Role::kPrimary;
  };
  const TimePoint now = sim_.now();
  const auto turn = static_cast<std::int64_t>((reader + nodes_.size() - host) % nodes_.size());
  supervisor::PaceFacts facts{nodes, turn, decides(host) && decides(reader)};
  auto& all_told = seen_.host(host).daemon->told_vitals;
  if (supervisor::bulletin_pace(now, facts).is_full()) {
    all_told.erase(reader);
    return;
  }
  Daemon::ToldVitals& told = all_told[reader];
  const std::uint64_t life = seen_.host(reader).life;
  if (told.life != life || gist_of(told.report) != gist_of(heard.report))
    told.news_at = told.due_at = now;
  facts.calm_for = now - told.news_at;
  if (now >= told.due_at)
    told = {heard.report, now, told.news_at, now + supervisor::bulletin_pace(now, facts).pause,
            life};
  heard.report = told.report;
  heard.age = now - told.at;
}

void Replication::tell_others(std::size_t host, const supervisor::Input& input, Service service) {
  std::int64_t nodes = 0;
  for (std::size_t i = 0; i < nodes_.size(); ++i)
    nodes += seen_.host(i).daemon ? 1 : 0;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (i == host || !seen_.host(i).daemon || !seen_.network().passes(host, i, service) ||
        seen_.network().loses(host, i, sim_.random()))
      continue;
    supervisor::Input told = input;
    if (auto* heard = std::get_if<supervisor::VitalsHeard>(&told))
      ration(host, i, nodes, *heard);
    sim_.at(seen_.network().delay(host, i, sim_.random()),
            [this, i, copy = std::move(told)]() mutable {
              if (seen_.network().is_closed(i, Service::kGossip))
                return;
              if (auto* heard = std::get_if<supervisor::VitalsHeard>(&copy))
                heard->at = sim_.now() + seen_.host(i).boot_offset;
              if (auto* heard = std::get_if<supervisor::PlacementHeard>(&copy))
                heard->at = sim_.now() + seen_.host(i).boot_offset;
              if (auto* heard = std::get_if<supervisor::UpgradeHeard>(&copy))
                heard->at = sim_.now() + seen_.host(i).boot_offset;
              sim_.input(i, copy);
            });
  }
}

// Once a second.
void Replication::look_around(std::size_t host) {
  Node& node = nodes_[host];
  const Host& machine = seen_.host(host);
  if (!machine.daemon || machine.daemon_hangs || machine.daemon->writes) {
    node.daemon_life = 0;
    if (node.role != Role::kPrimary || sim_.now() >= node.sick_until)
      return;
    const auto ms = static_cast<std::uint32_t>(to_ms(sim_.now() - node.sick_since));
    return tell_others(
        host, supervisor::OpinionHeard{machine.signing->id(), {machine.name, true, "", 0, ms}},
        Service::kPatroni);
  }
  const TimePoint now = sim_.now() + machine.boot_offset;
  if (std::exchange(node.daemon_life, machine.life) != machine.life)
    node.findings = {}, node.findings.awake_since = now;
  if (std::exchange(node.agent_life, machine.life) != machine.life)
    node.wants_sound_copy = 0, node.room.frees_wal = false;
  examine(host);
  health::Report report =
      health::report_of(node.findings, now, supervisor::AgentConfig{}.sick_after);
  report.streams = node.receives;
  if (sim_.now() < node.starts_from)
    report.marks["recovery"] = ticks_;
  if (node.copy_needs)
    report.marks["copy"] = ticks_;
  report_room(host, report);
  if (!machine.daemon)
    return;  // each input may be the one at which a fault lets the daemon crash
  report_pages(host, report);
  if (node.is_frozen && node.role != Role::kDown)
    report.stopped = "backend process";
  if (node.refuses_setting)
    report.refused_settings = "an error";
  report.refuses = report.lacks_mb != 0 ||
                   (report.primary && machine.daemon->agent.vitals().too_many_are_full());
  if (sim_.now() < node.doubted_until && report.primary)
    report.sick = "no new session can commit";
  const bool is_news = std::tie(report.primary, report.answers, report.sick) !=
                       std::tie(node.report.primary, node.report.answers, node.report.sick);
  node.report = report;
  const supervisor::VitalsHeard heard{machine.signing->id(), now, std::move(report)};
  if (is_news || ticks_ % 8 < 4)
    tell_others(host, heard, Service::kGossip);
  sim_.input(host, heard);
  ask_for_work(host);
  measure_clients(host);
  tell_of_upgrade(host);
}

void Replication::ask_for_work(std::size_t host) {
  const Node& node = nodes_[host];
  tell_of_data(host);
  const auto needs_restart = [](const Node& each) {
    return each.needs_restart && each.role != Role::kDown;
  };
  const bool is_pending = std::ranges::any_of(nodes_, needs_restart);
  if (node.role == Role::kPrimary && (is_pending || ticks_ % 60 < 4))
    sim_.input(host,
               supervisor::WorkWanted{.work = supervisor::Work::kRestart, .is_over = !is_pending});
  // The real nodes ask in an order. Here all ask at once, so that only the maintenance lock keeps
  // them apart.
  if (node.secret_steps > 0)
    sim_.input(host, supervisor::WorkWanted{supervisor::Work::kSecret});
}

}  // namespace fluxpg::simulation
