// Switchovers, restarts and repairs in the simulated replication, and the invariants about them.
#include "simulation/sim/replication.hpp"
#include "supervisor/core/postgres/variables/secret_change.hpp"

namespace fluxpg::simulation {

namespace {

using Outcome = supervisor::PatroniAnswered::Outcome;

// After that, a node that is not back has failed.
constexpr Duration kStillDownByPlan = seconds(20);
constexpr Duration kLossIsNoticed = seconds(20);  // wal_sender_timeout, and one round of the agent
constexpr Duration kMoveIsWantedFor = seconds(3);
constexpr Duration kDrainTakes = seconds(2);  // at most
constexpr Duration kPatroniPolls = milliseconds(500);

}  // namespace

// Call it when an agent decides to take this node down. A repair is not `planned`: its node is of
// no use anyway.
void Replication::check_work(std::size_t host, bool planned) {
  const std::string& name = seen_.host(host).name;
  const auto lately = [this](TimePoint at, Duration time) {
    return at != TimePoint{} && sim_.now() - at < time;
  };
  bool streams = false, has_streamed = false;
  for (std::size_t i = 0; i < nodes_.size() && !sim_.over(); ++i) {
    const Node& other = nodes_[i];
    if (i == host)
      continue;
    const bool is_down =
        other.run != other.taken_down_run || lately(other.taken_down_at, seconds(1));
    if (is_down && lately(other.taken_down_at, kStillDownByPlan)) {
      if (sim_.now() + seen_.host(i).boot_offset >= other.repair_waits_until) {
        sim_.excuse("clock-leapt-in-repair");
      } else {
        sim_.violate("one-node-down", "planned work takes " + name + " down before " +
                                          seen_.host(i).name + " is back");
      }
    }
    streams = streams || other.receives;
    has_streamed = has_streamed || lately(other.confirmed_at, kLossIsNoticed);
  }
  Node& node = nodes_[host];
  node.taken_down_at = sim_.now();
  node.taken_down_run = node.run;
  node.repair_waits_until = kNever;
  const bool confirms = node.receives && nodes_[*node.upstream].needed > 0 &&
                        nodes_[*node.upstream].senders.contains(host);
  if (!planned || !confirms || streams || seen_.options().instances < 3 || sim_.over())
    return;
  if (has_streamed)
    return sim_.excuse("standby-just-failed");
  if (node.secret_steps == 2 && sim_.now() - secret_changed_at_ >= supervisor::kPatienceWithUnwell)
    return sim_.excuse("first-step-to-secret");
  sim_.violate("last-standby-stays", "planned work takes " + name + " down");
}

void Replication::is_back(std::size_t host) {
  if (nodes_[host].run != nodes_[host].taken_down_run)
    nodes_[host].taken_down_at = {};
}

void Replication::check_removal(std::size_t host, const std::string& how) {
  std::vector<Wal> others;
  for (const Node& node : nodes_) {
    others.insert(others.end(), node.kept.begin(), node.kept.end());
    if (&node != &nodes_[host])
      others.push_back(node.wal);
  }
  const std::size_t lost = check_.only_in(nodes_[host].wal, others);
  if (lost > 0)
    sim_.violate("only-copy-stays", seen_.host(host).name + " " + how + " the only copy of " +
                                        std::to_string(lost) + " commits");
}

std::map<std::string, bool> Replication::standbys_of(std::size_t host) const {
  const Node& node = nodes_[host];
  std::map<std::string, bool> standbys;
  for (const auto& [i, sender] : node.senders)
    standbys[seen_.host(i).name] = node.names.empty() ? node.needed > 0 : node.names.contains(i);
  return standbys;
}

void Replication::order_switchover(std::size_t asker, std::size_t primary, std::size_t successor,
                                   const Answer& answer) {
  check_work(primary, true);
  sim_.at(soon(), [=, this] {
    if (nodes_[asker].patroni && store_.read().leader == primary && switch_over(successor)) {
      tell_agent(primary, Duration::zero(), supervisor::PrimaryWillStop{kDrainTakes});
      if (sim_.now() - nodes_[primary].wanted_to_move_at < kMoveIsWantedFor)
        sim_.count("happened: a switchover while the primary wanted to move");
      return await_switchover(successor, sim_.now() + seconds(10), answer);
    }
    nodes_[primary].taken_down_at = {};
    answer({Outcome::kFailed, "Patroni refuses"});
  });
}

// Like Patroni's REST API, which in the end says that the status is unknown.
void Replication::await_switchover(std::size_t successor, TimePoint until, const Answer& answer) {
  sim_.at(kPatroniPolls, [=, this] {
    if (store_.read().leader == successor || sim_.now() >= until)
      return answer({Outcome::kAgreed});
    store_.read().candidate ? await_switchover(successor, until, answer)
                            : answer({Outcome::kFailed, "Switchover failed"});
  });
}

void Replication::order_restart(std::size_t asker, std::size_t host, bool if_pending,
                                const Answer& answer) {
  const bool answered = answers(asker, host) && !nodes_[host].busy;
  if (!answered || (if_pending && !nodes_[host].needs_restart))
    return sim_.at(soon(), [=] {
      answer({answered ? Outcome::kNotNeeded : Outcome::kFailed, "Patroni refuses"});
    });
  check_work(host, true);
  sim_.count("happened: a planned restart");
  sim_.trace(host, "restarts PostgreSQL");
  kill_postgres(host);
  nodes_[host].starts_from = sim_.now() + std::exchange(nodes_[host].restart_takes, {});
  plan_loop(host, soon());
  await_start(host, nodes_[host].life, answer);
}

void Replication::await_start(std::size_t host, std::uint64_t life, const Answer& answer) {
  sim_.at(kPatroniPolls, [=, this] {
    if (nodes_[host].life != life)
      return answer({Outcome::kFailed, "Patroni did not answer"});
    if (nodes_[host].role == Role::kDown)
      return await_start(host, life, answer);
    answer({nodes_[host].refuses_setting ? Outcome::kFailed : Outcome::kAgreed,
            "PostgreSQL did not start with the new settings"});
  });
}

// It never comes back, so no other node waits for that.
void Replication::stop_after_leave(std::size_t host) {
  check_work(host, seen_.voters() > 1);  // the second of two nodes may leave
  nodes_[host].taken_down_at = {};
}

void Replication::set_aside(std::size_t host, bool for_good) {
  check_repair(host);
  check_work(host, nodes_[host].damage_id != 0 && !nodes_[host].lacks_wal &&
                       !seen_.host(host).persistent.clones_postgres);
  nodes_[host].repair_waits_until = sim_.now() + seen_.host(host).boot_offset + kStillDownByPlan;
  sim_.count("happened: a database was set aside");
  stop(host);
  for_good ? nodes_[host].kept.push_back(nodes_[host].wal) : check_removal(host, "deletes");
  if (!for_good)
    nodes_[host].old_copy = seen_.clocks(host).wall;
  drop_data(host);
  nodes_[host].on_trial = true;
}

}  // namespace fluxpg::simulation
