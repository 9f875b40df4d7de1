// Commands that an operator runs on a node.
#include <future>

#include "simulation/harness/effects.hpp"

namespace fluxpg::harness {

namespace {

using scenario::ResolvedFault;
using Problem = std::optional<std::string>;

// The command has worked if it ends with exit code 0 on every node.
Effect type(Site& site, const std::vector<std::size_t>& on, const Words& command,
            const Words& undo = {}) {
  auto refused = std::make_shared<Problem>();
  const auto type_all = [&site, on, refused](const Words& words) {
    for (const std::size_t node : on) {
      const Output output = site.containers.exec(node, words, minutes(2));
      if (!output.ok())
        *refused = "`" + words[0] + " " + words[1] + "` on " + site.machines[node].name +
                   " said: " + output.err + output.out;
    }
  };
  Effect effect{[type_all, command] { type_all(command); }, [refused] { return *refused; },
                nullptr};
  if (!undo.empty())
    effect.end = [type_all, undo] { type_all(undo); };
  return effect;
}

Effect type_command(Site& site, const ResolvedFault& fault) {
  Words command = {"sh", "-ec", fault.with, "sh"};
  for (const std::size_t node : fault.to)
    command.push_back(site.machines[node].address());
  return type(site, fault.on, command);
}

Effect pause_evictions(Site& site, const ResolvedFault& fault) {
  return type(site, fault.on, {"fluxpgctl", "evictions", "pause"},
              {"fluxpgctl", "evictions", "resume"});
}

Effect pause_patroni(Site& site, const ResolvedFault&) {
  const Words ctl = {"patronictl", "-c", "/etc/patroni/patroni.yml"};
  Words pause = ctl;
  Words resume = ctl;
  pause.emplace_back("pause"), resume.emplace_back("resume");
  for (std::size_t node = 0; node < site.machines.size(); ++node) {
    if (site.machines[node].init != 0)
      return type(site, {node}, pause, resume);
  }
  return type(site, {0}, pause, resume);
}

// Runs in the background, because the command only returns after the node has left.
Effect leave(Site& site, const ResolvedFault& fault) {
  return {
      [&site, on = fault.on] {
        for (const std::size_t node : on)
          must_run({"docker", "exec", "-d", site.machines[node].container, "fluxpgctl", "leave"});
      },
      [&site, on = fault.on]() -> Problem {
        for (const std::size_t node : on) {
          const auto says = site.observer.view(node).says;
          if (!says || !says->leaves)
            return site.machines[node].name + " does not say that it leaves";
        }
        return std::nullopt;
      },
      [&site, on = fault.on] {
        for (const std::size_t node : on)
          site.containers.exec(node, {"fluxpgctl", "leave", "--cancel"});
      }};
}

Effect cancel_leave(Site& site, const ResolvedFault& fault) {
  return type(site, fault.on, {"fluxpgctl", "leave", "--cancel"});
}

// Runs the command with the id of the fault's member at the end, on the node whose etcd leads.
Effect type_at_leader(Site& site, const ResolvedFault& fault, Words command) {
  const auto identity = site.observer.view(fault.on.front()).identity;
  for (std::size_t node = 0; node < site.machines.size(); ++node) {
    const auto etcd = site.observer.view(node).etcd;
    if (!identity || !etcd || etcd->leader != etcd->self)
      continue;
    command.push_back(hex(identity->second));
    return type(site, {node}, command);
  }
  return {[] {}, [] { return Problem("etcd has no leader"); }, nullptr};
}

Effect remove_by_hand(Site& site, const ResolvedFault& fault) {
  return type_at_leader(site, fault, {"etcdctl", "member", "remove"});
}

Effect move_leader(Site& site, const ResolvedFault& fault) {
  Effect effect = type_at_leader(site, fault, {"etcdctl", "move-leader"});
  effect.problem = [&site, node = fault.on.front(), refused = effect.problem]() -> Problem {
    const auto etcd = site.observer.view(node).etcd;
    return etcd && etcd->leader == etcd->self ? Problem()
                                              : refused().value_or("the node's etcd does not lead");
  };
  return effect;
}

// After an earlier deletion the key may not be back yet, so the check itself deletes, until it has
// hit a key.
Effect delete_leader_key(Site& site, const ResolvedFault&) {
  const auto attempt = [&site]() -> Problem {
    for (std::size_t node = 0; node < site.machines.size(); ++node) {
      const auto etcd = site.observer.view(node).etcd;
      if (!etcd || etcd->leader != etcd->self)
        continue;
      const Output deleted = site.containers.exec(
          node, {"etcdctl", "del", "/service/" + std::string(kApp) + "/leader"});
      return deleted.out == "1\n" ? Problem() : "there is no leader key. " + deleted.err;
    }
    return "etcd has no leader";
  };
  return {[] {}, attempt, nullptr};
}

// Runs in the background, so that the scenario is judged meanwhile. A refusal is an answer, too.
Effect ask_for_switchover(Site& site, const ResolvedFault& fault) {
  constexpr int kNotCompleted = 1;
  constexpr Duration kUntilDaemonAnswers = seconds(3);  // fluxpgctl gives up sooner
  const std::size_t node = fault.on.front();
  const std::string name = site.observer.view(node).name;
  if (name.empty() || site.machines[node].init == 0)
    return {[] {}, [] { return Problem("the node does not run"); }, nullptr};
  const auto ask = [&site, node, name] {
    const Output output =
        site.containers.exec(node, {"fluxpgctl", "--yes", "switchover", name}, minutes(2));
    for (const std::string& line : lines_of(output.out + output.err))
      site.tell("switchover: " + line);
    return output.exit_code;
  };
  auto code = std::make_shared<std::shared_future<int>>();
  return {[code, ask] { *code = std::async(std::launch::async, ask); },
          [=]() -> Problem {
            if (code->wait_for(kUntilDaemonAnswers) != std::future_status::ready)
              return std::nullopt;
            return code->get() <= kNotCompleted
                       ? Problem()
                       : "fluxpgctl has ended with code " + std::to_string(code->get());
          },
          [code] { code->wait(); }};
}

}  // namespace

const Effects& effects_of_operators() {
  static const Effects kAll = {
      {"evictions-paused", pause_evictions},
      {"patroni-paused", pause_patroni},
      {"node-leaves", leave},
      {"leave-cancelled", cancel_leave},
      {"removed-by-hand", remove_by_hand},
      {"etcd-leads", move_leader},
      {"leader-key-deleted", delete_leader_key},
      {"switchover-asked", ask_for_switchover},
      {"command", type_command},
  };
  return kAll;
}

}  // namespace fluxpg::harness
