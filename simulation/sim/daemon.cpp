// The daemon's event loop on virtual time: inputs, ticks, polls of the Flux API, process states.
#include "simulation/sim/invariants.hpp"
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
constexpr std::size_t kInboxBound = 2000;
// A timer that ended while the process was stopped runs so soon after it continues.
constexpr Duration kLateTimer = milliseconds(100);
constexpr Duration kPortsAreTriedEvery = seconds(5);
constexpr std::uint64_t kTicksASecond = 500;  // more than this is a busy loop
}  // namespace

supervisor::AgentConfig Simulation::config(std::size_t index) const {
  const Host& host = hosts_[index];
  supervisor::AgentConfig config;
  config.app = host.persistent.app;
  config.version = "simulated";
  config.name = host.name;
  config.address = host.address;
  config.local_address = host.address;
  config.shadow = host.shadow;
  config.runs_patroni = options_.runs_patroni;
  config.on_flux_host = options_.on_flux_hosts;
  config.was_down_for = true_time() - host.daemon_ended_at.value_or(true_time());
  config.strict_commit = options_.strict;
  config.first_database = options_.first_database;
  config.rules = options_.rules;
  config.placement = options_.placement;
  if (replication_) {
    config.upgrade = replication_->upgrade_settings(index);
    config.dumps = replication_->dump_settings();
  }
  if (options_.setup_steps)
    config.setup = options_.setup_steps();
  config.gossip = options_.gossip;
  config.listing = options_.listing;
  config.listing.from_nodes = has_own_list();
  return config;
}

void Simulation::boot_daemon(std::size_t index) {
  ++version_;
  Host& host = hosts_[index];
  supervisor::AgentConfig wanted = config(index);
  wanted.seed = random_.next();
  host.daemon = std::make_unique<Daemon>(std::move(wanted), *host.signing, host.persistent,
                                         clocks(index), random_.next());
  if (options_.policy != "ours")
    host.daemon->policy = policy::make_policy(options_.policy, {host.name, host.address});
  const std::uint64_t life = ++host.life;
  queue_.in(random_.below(milliseconds(50)),
            [this, index, life] { feed(index, life, supervisor::Tick{}); });
  queue_.in(random_.below(seconds(1)), [this, index, life] { see_processes(index, life); });
  queue_.in(kPortsAreTriedEvery, [this, index, life] { try_ports(index, life); });
  has_own_list() ? open_lookup(index, life) : plan_poll(index, life);
}

void Simulation::feed(std::size_t index, std::uint64_t life, const supervisor::Input& input) {
  Host& host = hosts_[index];
  if (!lives(index, life))
    return;
  if (daemon_stands_still(index)) {
    if (host.daemon->inbox.size() < kInboxBound)
      host.daemon->inbox.push_back(input);
    return;
  }
  handle(index, input);
}

void Simulation::handle(std::size_t index, const supervisor::Input& input) {
  Daemon& daemon = *hosts_[index].daemon;
  daemon.has_run = true;
  hash_ = (hash_ ^ (index * 16 + input.index())) * 1099511628211ULL;
  hash_ = (hash_ ^ static_cast<std::uint64_t>(now().time_since_epoch().count())) * 1099511628211ULL;
  if (std::holds_alternative<supervisor::Tick>(input)) {
    if (now() - daemon.second_began >= seconds(1)) {
      daemon.second_began = now();
      daemon.ticks_this_second = 0;
    }
    if (++daemon.ticks_this_second == kTicksASecond)
      violate("no-spinning", hosts_[index].name + " asks to be called without a pause");
  }
  const std::uint64_t life = hosts_[index].life;
  invariants_->saw(index, input);
  supervisor::Actions actions = daemon.handle(clocks(index), input);
  invariants_->saw_signed(index, actions);
  perform(index, std::move(actions));
  if (lives(index, life) && replication_)
    note_upgrade_stage(index);
  if (!lives(index, life))
    return;
  plan_tick(index);
  if (daemon.policy || daemon.lookup || daemon.urgent == daemon.agent.awaits_list())
    return;
  daemon.urgent = !daemon.urgent;
  daemon.poll.set_urgent(daemon.urgent);
  if (daemon.poll.next() != kNever)
    plan_poll(index, life);
}

void Simulation::plan_tick(std::size_t index) {
  const TimePoint due = hosts_[index].daemon->next_deadline();
  // The event loop waits for whole milliseconds.
  queue_.set_timer(index, due == kNever
                              ? kNever
                              : std::max(due - hosts_[index].boot_offset, now() + milliseconds(1)));
}

void Simulation::tick(std::size_t index) {
  if (hosts_[index].daemon && !daemon_stands_still(index))
    handle(index, supervisor::Tick{});
}

void Simulation::see_processes(std::size_t index, std::uint64_t life) {
  if (!lives(index, life))
    return;
  using From = etcd_model::ProcessState::State;
  using To = supervisor::Process::State;
  const bool stopped = hosts_[index].stopped;
  if (!stopped) {
    const etcd_model::ProcessState& etcd = etcd_.process(index);
    supervisor::HostStatus seen;
    switch (etcd.state) {
      case From::kStopped:
        seen.etcd.state = To::kStopped;
        break;
      case From::kStarting:
        seen.etcd.state = To::kStarting;
        break;
      case From::kRunning:
        seen.etcd.state = To::kRunning;
        break;
      case From::kExited:
        seen.etcd = {To::kExited, etcd.exit_code};
        break;
    }
    seen.patroni.state = hosts_[index].patroni ? To::kRunning : To::kStopped;
    seen.etcd_data = etcd_.has_data(index);
    seen.is_half_rewound = replication_ && replication_->rewinds(index);
    seen.postgres_data = !hosts_[index].system_id.empty() && !seen.is_half_rewound;
    feed(index, life, seen);
    supervisor::PostgresSeen postgres{hosts_[index].postgres_role, hosts_[index].system_id};
    if (!hosts_[index].patroni)
      postgres.timeline = hosts_[index].timeline, postgres.lsn = hosts_[index].lsn;
    if (replication_) {
      const supervisor::PostgresPlace place = replication_->place(index);
      postgres = {
          {place.role, place.system_id},
          place.system_id.empty() ? std::nullopt : replication_->lineage(index).predecessor};
      if (!hosts_[index].patroni)
        postgres.timeline = place.timeline, postgres.lsn = place.lsn;
    }
    if (lives(index, life))
      feed(index, life, postgres);
  }
  queue_.in(stopped ? kLateTimer : seconds(1), [this, index, life] { see_processes(index, life); });
}

// Like the daemon's probe: a member reports the live nodes whose ports have failed twice in a
// row.
void Simulation::try_ports(std::size_t index, std::uint64_t life) {
  if (!lives(index, life))
    return;
  queue_.in(kPortsAreTriedEvery, [this, index, life] { try_ports(index, life); });
  Daemon& daemon = *hosts_[index].daemon;
  const supervisor::PortsSeen before = std::exchange(daemon.failed_ports, {});
  supervisor::PortsSeen seen;
  for (std::size_t other = 0; other < hosts_.size() && is_member(index); ++other) {
    if (other == index || !hosts_[other].daemon || hosts_[other].is_twin ||
        !network_.passes(other, index, Service::kGossip))
      continue;
    const NodeId& node = hosts_[other].signing->id();
    const auto fails = [&](Service service) { return !network_.connects(index, other, service); };
    if (fails(Service::kGossip) || fails(Service::kPatroni) || fails(Service::kPostgres)) {
      daemon.failed_ports.closed.insert(node);
      if (before.closed.contains(node))
        seen.closed.insert(node);
    }
    if (is_member(other) && (fails(Service::kEtcd) || !etcd_.running(other))) {
      daemon.failed_ports.etcd_closed.insert(node);
      if (before.etcd_closed.contains(node))
        seen.etcd_closed.insert(node);
    }
  }
  if (std::exchange(daemon.closed_ports, seen) != seen)
    feed(index, life, seen);
}

void Simulation::plan_poll(std::size_t index, std::uint64_t life) {
  if (hosts_[index].daemon->policy) {  // every 60 seconds, like the shell updater, and at the start
    const bool first = !std::exchange(hosts_[index].daemon->policy_polled, true);
    return queue_.in(first ? random_.below(seconds(2)) : seconds(60), [this, index, life] {
      if (lives(index, life))
        poll(index, life);
    });
  }
  const TimePoint due = hosts_[index].daemon->poll.next();
  const TimePoint soonest = now() + milliseconds(100);
  const bool at_once = due < TimePoint(now().time_since_epoch() + hosts_[index].boot_offset);
  const std::uint64_t generation = ++hosts_[index].daemon->poll_generation;
  queue_.at(at_once ? soonest : std::max(due - hosts_[index].boot_offset, soonest),
            [this, index, life, generation] {
              if (lives(index, life) && hosts_[index].daemon->poll_generation == generation)
                poll(index, life);
            });
}

void Simulation::poll(std::size_t index, std::uint64_t life) {
  if (daemon_stands_still(index)) {
    const std::uint64_t generation = hosts_[index].daemon->poll_generation;
    queue_.in(kLateTimer, [this, index, life, generation] {
      if (lives(index, life) && hosts_[index].daemon->poll_generation == generation)
        poll(index, life);
    });
    return;
  }
  if (!hosts_[index].daemon->policy)
    hosts_[index].daemon->poll.start(clocks(index).boot);
  const Duration wait = milliseconds(50) + random_.below(milliseconds(500)) + flux_.slowness();
  const discovery::Answer no_route = discovery::Bad{"", discovery::Fault::kUnreachable, "no route"};
  queue_.in(wait,
            [this, index, life, answer = hosts_[index].lacks_api ? no_route : flux_.ask(random_)] {
              if (!lives(index, life))
                return;
              if (!hosts_[index].daemon->policy)
                hosts_[index].daemon->poll.answered(answer);
              plan_poll(index, life);
              feed(index, life, supervisor::ListingAnswered{answer});
              if (hosts_[index].lacks_api)
                return;
              const std::string backend = flux_.backend_of_specification(answer);
              if (const auto instances = flux_.instances(options_.instances, backend)) {
                feed(index, life, supervisor::InstancesKnown{*instances, backend});
                feed(index, life, app_as_flux_tells(index));
              }
            });
}

}  // namespace fluxpg::simulation
