// What the daemon's probes find in the simulated PostgreSQL. They only measure: the judgement is
// the real code.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace health = supervisor::health;

namespace {
constexpr std::uint64_t kRecordSize = 100;
constexpr Duration kDoubtHasLasted = minutes(10);  // longer than any patience
}  // namespace

void Replication::examine(std::size_t host) {
  Node& node = nodes_[host];
  health::Findings& found = node.findings;
  const TimePoint now = sim_.now() + seen_.host(host).boot_offset;
  const bool hangs = sim_.now() < node.sick_until && node.role != Role::kDown;
  found.login_waits.set(hangs, now);
  found.is_sampled = node.role != Role::kDown;
  found.sample.streams = node.receives;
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
  sample.streams = node.receives;
  sample.replay_is_held = sim_.now() < node.replays_from;
  sample.needed = node.needed;
  for (const auto& [standby, sender] : node.senders)
    sample.replies[static_cast<int>(standby)];
  found.take(now, std::move(sample));
}

supervisor::ServerExamined Replication::examined(std::size_t host) const {
  const Node& node = nodes_[host];
  health::Findings found = node.findings;
  if (sim_.now() < node.starts_from)
    found.progress.marks["recovery"] = ticks_;
  if (node.copy_needs)
    found.progress.marks["copy"] = ticks_;
  if (node.is_frozen && node.role != Role::kDown)
    found.stopped[1000] = "background writer";
  if (node.refuses_setting)
    found.refused_settings = "an error";
  if (sim_.now() < node.doubted_until) {
    found.awake_since = sim_.now() + seen_.host(host).boot_offset - kDoubtHasLasted;
    found.upkeep_is_stopped.set(true, found.awake_since);
  }
  return {std::move(found)};
}

// Only a Patroni whose postmaster hangs has something to add to the node's report.
void Replication::perform(std::size_t host, const supervisor::AskOpinion& ask) {
  const std::size_t asked = seen_.host_called(ask.name);
  if (asked == nodes_.size() || !connects(host, asked, Service::kPatroni))
    return;
  const Node& node = nodes_[asked];
  if (node.role != Role::kPrimary || sim_.now() >= node.sick_until)
    return;
  const auto ms = static_cast<std::uint32_t>(to_ms(sim_.now() - node.sick_since));
  tell_agent(host, seen_.network().delay(asked, host, sim_.random()),
             supervisor::OpinionHeard{ask.node, {ask.name, true, "", 0, ms}});
}

// A daemon that has restarted meanwhile gets nothing.
void Replication::tell_agent(std::size_t host, Duration after, supervisor::Input input) {
  sim_.at(after, [this, host, life = seen_.host(host).life, input = std::move(input)] {
    if (seen_.host(host).life == life)
      sim_.input(host, input);
  });
}

void Replication::meet_new_daemon(std::size_t host) {
  Node& node = nodes_[host];
  node.agent_life = seen_.host(host).life;
  node.wants_sound_copy = 0;
  node.room.frees_wal = false;
  node.route = {};
  tell_of_server(host);
  tell_of_variables(host);
}

// Once a second. Each input may be the one at which a fault lets the daemon crash.
void Replication::look_around(std::size_t host) {
  Node& node = nodes_[host];
  const Host& machine = seen_.host(host);
  if (!machine.daemon || machine.daemon_hangs || machine.daemon->writes) {
    node.daemon_life = 0;
    return;
  }
  if (node.daemon_life != machine.life) {
    node.daemon_life = machine.life;
    node.findings = {};
    node.findings.awake_since = sim_.now() + machine.boot_offset;
  }
  if (node.agent_life != machine.life)
    meet_new_daemon(host);
  examine(host);
  measure_disk(host);
  search_pages(host);
  sim_.input(host, examined(host));
  note_request_for_sound_copy(host);
  tell_of_data(host);
  measure_clients(host);
  tell_of_upgrade(host);
}

}  // namespace fluxpg::simulation
